package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.text.Words;

/**
 * The progress of a replica's move, as the partition's primary sees it.
 *
 * @param isBegun whether a replacement is among the replicas
 * @param copiedBytes the bytes copied to the replacement
 * @param obstacle why the move waits, as text; empty if it doesn't
 */
public record MoveStatus(boolean isBegun, long copiedBytes, String obstacle) {

  private static final String SUPERSEDED = " has a replica of it by now, and no other can take one";

  /**
   * Whether the replicas have changed since the plan was made, so that waiting is unlikely to help.
   */
  public boolean isSuperseded() {
    return obstacle.endsWith(SUPERSEDED);
  }

  /**
   * @param hasNoSpace whether the partition needs a new replica that no candidate takes
   */
  static MoveStatus of(
      Move move,
      UnsettledPartition led,
      int wanted,
      PlacementTopology servers,
      boolean hasNoSpace) {
    if (led.abortReason().isPresent()) {
      return new MoveStatus(false, 0, led.abortReason().get());
    }
    PartitionState entry = led.entry();
    if (entry.replicas().indexOf(move.from()) < wanted) {
      return new MoveStatus(false, 0, obstacle(move, entry, servers, hasNoSpace));
    }
    long left = 0;
    for (ServerId server : entry.replicas().subList(0, wanted)) {
      if (led.isStuck(server, servers)) {
        String why = servers.isPresent(server) ? "is its disk full?" : "the server is not alive";
        return new MoveStatus(true, 0, "its replica at " + server + " doesn't get in sync; " + why);
      }
      if (!entry.inSync().contains(server)) {
        left = Math.max(left, led.bytesToCopy(server).orElse(move.bytes()));
      }
    }
    return new MoveStatus(true, Math.max(0, move.bytes() - left), "");
  }

  /** Adds that the old copy is kept, if copies differ or a repair waits for some server. */
  MoveStatus with(ReplicaStatus primary) {
    if (primary.hasDifferences() && obstacle.isEmpty()) {
      return new MoveStatus(
          isBegun,
          copiedBytes,
          "the old copy is kept, because the copies differ and it may be the right one; 'sandrift store scrub' lists the places");
    }
    if (primary.awaited().isEmpty() || !obstacle.isEmpty()) {
      return this;
    }
    return new MoveStatus(
        isBegun,
        copiedBytes,
        "the old copy is kept, because blocks are damaged and the copy at "
            + Words.listed(primary.awaited().stream().map(ServerId::value).sorted().toList())
            + " can't be read; bring that server or disk back, or remove it if it is gone for good");
  }

  private static String obstacle(
      Move move, PartitionState entry, PlacementTopology servers, boolean hasNoSpace) {
    if (entry.replicas().contains(move.to())) {
      boolean hasOther =
          servers.present().keySet().stream()
              .anyMatch(id -> servers.isAvailable(id) && !entry.replicas().contains(id));
      return hasOther && !hasNoSpace ? "" : "server " + move.to() + SUPERSEDED;
    }
    if (!servers.isPresent(move.to())) {
      return "server " + move.to() + " is not alive";
    }
    return hasNoSpace ? "server " + move.to() + " has no free space, or doesn't answer" : "";
  }
}
