package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.ServerState;
import io.sandrift.server.recovery.rebuild.RecoveryPreview.VolumeState;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Lets an administrator waive the check, by servers that are switched off, that ZooKeeper wasn't
 * restored from a backup. This is what {@code sandrift cluster recover} does on a running server.
 * ZooKeeper needs no rebuild then. The command only ends the wait for absent servers that haven't
 * compared ZooKeeper with their disks.
 */
public final class CheckWaiver implements CatalogRecovery {
  private final CatalogGuard guard;
  private final Supplier<Set<ServerId>> registered;

  public CheckWaiver(CatalogGuard guard, Supplier<Set<ServerId>> registered) {
    this.guard = guard;
    this.registered = registered;
  }

  @Override
  public RecoveryPreview preview(Set<ServerId> off) {
    Set<ServerId> running = registered.get();
    Map<ServerId, ServerState> servers = new TreeMap<>();
    running.forEach(server -> servers.put(server, ServerState.ANSWERS));
    Set<ServerId> unchecked = guard.unchecked();
    if (unchecked.isEmpty()) {
      return new RecoveryPreview(RecoveryPreview.State.CURRENT, "", servers, Map.of(), "");
    }
    unchecked.forEach(
        server ->
            servers.put(server, off.contains(server) ? ServerState.OFF : ServerState.MISSING));
    Map<VolumeName, VolumeState> volumes = new TreeMap<>();
    guard.waitingVolumes().forEach(name -> volumes.put(name, VolumeState.WAITING));
    // An unknown name may be a witness's.
    List<ServerId> wrong =
        off.stream().filter(server -> servers.get(server) == ServerState.ANSWERS).sorted().toList();
    return new RecoveryPreview(
        RecoveryPreview.State.UNCONFIRMED,
        "only "
            + Words.listed(unchecked)
            + " could tell whether ZooKeeper was restored from a backup",
        servers,
        volumes,
        wrong.isEmpty() ? RecoveryPreview.missing(servers) : RecoveryPreview.notOff(wrong));
  }

  @Override
  public RecoveryPreview recover(Set<ServerId> off, Consumer<RecoveryPreview> approve) {
    RecoveryPreview outlook = preview(off);
    approve.accept(outlook);
    if (outlook.state() == RecoveryPreview.State.UNCONFIRMED) {
      guard.waive(off.stream().filter(outlook.servers()::containsKey).collect(Collectors.toSet()));
    }
    return outlook;
  }
}
