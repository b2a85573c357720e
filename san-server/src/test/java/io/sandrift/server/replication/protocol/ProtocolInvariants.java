package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the replication protocol's invariants after every simulated event. */
final class ProtocolInvariants {

  /** A rule of the protocol was broken; the message says how. */
  static final class Violation extends RuntimeException {
    Violation(String message) {
      super(message, null, false, false);
    }
  }

  private final SimulatedWorld world;
  private final int grains;
  private final boolean hasLeases;
  private final List<PartitionId> partitions;
  private final List<List<GrainModel>> registers = new ArrayList<>();
  private final int[] sharedWrites;

  /** A register's last acknowledged value, and how many losses its partition had counted then. */
  private record Owed(int value, long losses) {}

  private final Map<GrainModel, Owed> owed = new HashMap<>();

  ProtocolInvariants(
      SimulatedWorld world, List<PartitionId> partitions, int grains, boolean hasLeases) {
    this.world = world;
    this.grains = grains;
    this.hasLeases = hasLeases;
    this.partitions = partitions;
    this.sharedWrites = new int[partitions.size()];
    while (registers.size() < partitions.size()) {
      List<GrainModel> all = new ArrayList<>();
      for (int i = 0; i < grains; i++) {
        all.add(new GrainModel());
      }
      registers.add(all);
    }
  }

  int grains() {
    return grains;
  }

  GrainModel register(PartitionId partition, int grain) {
    return registers.get(partition.number()).get(grain);
  }

  void fail(String format, Object... values) {
    throw new Violation(format.formatted(values));
  }

  /** A primary has answered, but the host hears of it only after a flush. */
  void written(PartitionId partition, int grain) {
    register(partition, grain).acknowledged(hasLeases);
  }

  void acknowledged(PartitionId partition, int grain) {
    GrainModel register = register(partition, grain);
    register.acknowledged(hasLeases);
    owed.put(register, new Owed(register.acknowledged(), world.entry(partition).losses()));
  }

  /**
   * A new primary has what was acknowledged, or the entry counts a loss that hosts will hear of.
   */
  void leads(SimulatedServer server, PartitionId partition) {
    PartitionState entry = world.entry(partition);
    for (int i = 0; i < grains && entry.primary().equals(server.id); i++) {
      Owed last = owed.get(register(partition, i));
      if (last != null
          && server.copy(partition).value(i) < last.value()
          && entry.losses() == last.losses()) {
        fail(
            "%s leads %d without %d at %d, and no loss is counted",
            server.id, partition.number(), last.value(), i);
      }
    }
  }

  int[] acknowledged(PartitionId partition) {
    return registers.get(partition.number()).stream().mapToInt(GrainModel::acknowledged).toArray();
  }

  void flushed(PartitionId partition, int[] acknowledged) {
    for (int i = 0; i < grains; i++) {
      register(partition, i).flushed(acknowledged[i]);
    }
  }

  void writesShared(PartitionId partition, int more) {
    sharedWrites[partition.number()] += more;
  }

  /** After a power cut, the loss of a disk, or a change of the set. */
  void lost() {
    partitions.forEach(this::lost);
  }

  /** Is there a member that has kept everything? */
  void lost(PartitionId partition) {
    for (ServerId id : world.entry(partition).inSync()) {
      if (MissingDisk.isPlaceholder(id)) {
        fail("the only copy in sync of %d was on a disk that was put back", partition.number());
      }
      if (keeps(world.server(id), partition)) {
        return;
      }
    }
    world.say(() -> "what wasn't flushed of " + partition.number() + " is lost");
    registers.get(partition.number()).forEach(GrainModel::lost);
  }

  private static boolean keeps(SimulatedServer server, PartitionId partition) {
    return server.copy(partition).keeps();
  }

  /** Members have what was acknowledged or read, their disks what was flushed. */
  void lookAtData() {
    if (world.restores.isInDoubt()) {
      return;
    }
    for (PartitionId partition : partitions) {
      if (world.takeTouch(partition)) {
        look(partition, registers.get(partition.number()));
      }
    }
  }

  void lookAtLeases() {
    for (PartitionId partition : partitions) {
      onlyThePrimaryAnswers(partition);
      onlyMembersHaveReadLeases(partition);
    }
  }

  private void look(PartitionId partition, List<GrainModel> all) {
    SimulatedServer first = null;
    for (ServerId id : world.entry(partition).inSync()) {
      SimulatedServer member = world.server(id);
      if (!keeps(member, partition)) {
        continue;
      }
      SimulatedCopy copy = member.copy(partition);
      for (int i = 0; i < grains - 1; i++) {
        if (!all.get(i).may(copy.value(i))) {
          fail(
              "%s is in the set of %d and has %d at %d, it may be %s",
              id, partition.number(), copy.value(i), i, all.get(i));
        }
        if (copy.valueOnDisk(i) < all.get(i).durable()) {
          fail(
              "%s is in the set of %d and its disk has %d at %d, though %d was flushed",
              id, partition.number(), copy.valueOnDisk(i), i, all.get(i).durable());
        }
      }
      if (first != null
          && sharedWrites[partition.number()] == 0
          && first.copy(partition).value(grains - 1) != copy.value(grains - 1)) {
        fail(
            "%s and %s are in the set of %d and differ at %d",
            first.id, id, partition.number(), grains - 1);
      }
      first = member;
    }
    unmarkedAreEqual(partition);
  }

  private void onlyThePrimaryAnswers(PartitionId partition) {
    ServerId primary = world.entry(partition).primary();
    for (SimulatedServer server : world.servers()) {
      PrimaryRole primaryRole = server.leading(partition);
      if (primaryRole != null && !server.id.equals(primary) && primaryRole.mayAnswer()) {
        fail("%s may answer reads of %d, which %s leads", server.id, partition.number(), primary);
      }
    }
  }

  private void onlyMembersHaveReadLeases(PartitionId partition) {
    for (SimulatedServer server : world.servers()) {
      if (server.isUp() && !world.entry(partition).inSync().contains(server.id)) {
        Replica replica = server.replicas().replica(partition);
        if (replica != null && replica.hasReadLease()) {
          fail("%s has a read lease of %d, and isn't in its set", server.id, partition.number());
        }
      }
    }
  }

  private void unmarkedAreEqual(PartitionId partition) {
    List<SimulatedServer> servers = world.servers();
    for (int a = 0; a < servers.size(); a++) {
      for (int b = a + 1; b < servers.size(); b++) {
        SimulatedCopy one = servers.get(a).copy(partition);
        SimulatedCopy other = servers.get(b).copy(partition);
        if (one.isComparable(other)) {
          int grain = one.differsUnmarked(other);
          if (grain >= 0) {
            fail(
                "%s and %s differ at %d of %d, and none has marked it",
                servers.get(a).id, servers.get(b).id, grain, partition.number());
          }
        }
      }
    }
  }
}
