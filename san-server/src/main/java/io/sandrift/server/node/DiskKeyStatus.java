package io.sandrift.server.node;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.node.member.DiskKeyRotation;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskKeyView;
import io.sandrift.volume.api.disks.DiskKeyView.Server;
import io.sandrift.volume.api.disks.DiskKeyView.State;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * Builds the status of the disk key, for the admin API and the alert {@code DiskKeyOld}. A server
 * can't read LUKS headers, so it relies on what {@code disk rotate-key} has reported from each
 * machine. The methods block on ZooKeeper, and may be called on any thread.
 */
record DiskKeyStatus(
    CuratorFramework zookeeper,
    Supplier<Map<String, DiskList>> disks,
    Predicate<ServerId> isRemoved) {

  static DiskKeyStatus of(StorageStage storage, VolumeStage volumes, Distribution distribution) {
    return new DiskKeyStatus(
        storage.zookeeper(),
        volumes.data().disks().service()::ofAllServers,
        distribution::isRemoved);
  }

  DiskKeyView read() {
    DiskKeys keys = DiskKeys.read(zookeeper);
    DiskKeyRotation rotation = keys.rotation();
    if (rotation == null) {
      boolean hasKey = !keys.keys().isEmpty();
      return new DiskKeyView(
          OpenEnum.of(hasKey ? State.ORIGINAL : State.NONE),
          hasKey ? "the disk key has never been changed" : "this cluster stores no disk key",
          null,
          null,
          List.of());
    }
    List<Machine> machines =
        new RosterZnodes(zookeeper)
            .read()
            .map(state -> state.roster().machines())
            .orElse(List.of());
    return view(rotation, encryptedDisks(machines, disks.get(), isRemoved));
  }

  Optional<Finding> finding() {
    return Optional.of(read())
        .filter(DiskKeyView::needsAction)
        .map(view -> new Finding(AlertType.DISK_KEY_OLD, view.summary()));
  }

  /**
   * The servers that a rotation waits for, each with the disks that were last seen encrypted. They
   * include servers whose machines have yet to join again after a loss of ZooKeeper.
   */
  static SortedMap<String, List<String>> encryptedDisks(
      List<Machine> machines, Map<String, DiskList> disks, Predicate<ServerId> isRemoved) {
    SortedMap<String, List<String>> servers = new TreeMap<>();
    machines.stream()
        .filter(machine -> !machine.witness() && !machine.leaving())
        .forEach(machine -> servers.put(machine.name(), List.of()));
    disks.forEach(
        (server, list) -> {
          if (servers.containsKey(server) || !isRemoved.test(new ServerId(server))) {
            servers.put(
                server,
                list.disks().stream()
                    .filter(disk -> Drive.areEncrypted(disk.drives()))
                    .map(DiskList.Entry::name)
                    .filter(name -> !name.equals(DiskList.DATA_DIRECTORY))
                    .toList());
          }
        });
    return servers;
  }

  static DiskKeyView view(DiskKeyRotation rotation, SortedMap<String, List<String>> encrypted) {
    List<String> waiting = rotation.waitingAmong(encrypted.keySet());
    List<Server> servers = new ArrayList<>();
    encrypted.forEach(
        (name, all) -> {
          Collection<String> old =
              waiting.contains(name)
                  ? rotation.reports().getOrDefault(name, Set.copyOf(all))
                  : Set.of();
          servers.add(new Server(name, !waiting.contains(name), old.stream().sorted().toList()));
        });
    State state = State.ROTATING;
    String summary;
    if (!rotation.saved()) {
      state = State.UNSAVED;
      summary =
          "the disks still have the old key; keep the output of 'sandrift disk key' outside the cluster, then run 'sandrift disk rotate-key' as root on each server's machine";
    } else if (!waiting.isEmpty()) {
      summary =
          "disks of %s may still accept an old key; run 'sandrift disk rotate-key' as root there"
              .formatted(Words.listed(waiting));
    } else if (rotation.finishedAt() == null) {
      summary =
          "all disks have the new key, but the cluster still stores the old one; run 'sandrift disk rotate-key' as root on any server's machine";
    } else {
      state = State.ROTATED;
      summary = "the disk key has been changed, and the old key is retired";
    }
    return new DiskKeyView(
        OpenEnum.of(state), summary, rotation.startedAt(), rotation.finishedAt(), servers);
  }
}
