package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.CopySize;
import java.util.List;
import java.util.Set;

/**
 * What a partition's primary knows about the partition when {@link ReplicaPolicy} decides the next
 * placement step.
 *
 * @param wanted how many replicas its volume asks for
 * @param overdue replicas that have been out of sync for too long, without catching up
 * @param isSteady whether the primary role may return to its preferred server: the entry has been
 *     the same for some seconds, and no repair needs the processor time
 * @param moves this partition's moves in a running plan, including finished moves
 * @param slow the servers whose copy is on a slow disk or server, or would be
 * @param withoutClass the servers that lack the volume's class of disk
 */
public record PartitionPlacementState(
    int partition,
    PartitionState entry,
    int wanted,
    Set<ServerId> overdue,
    boolean isSteady,
    List<Move> moves,
    Set<ServerId> slow,
    Set<ServerId> withoutClass,
    CopySize size) {

  /** Creates the situation of an empty partition, without slow disks or classes of disk. */
  public PartitionPlacementState(
      int partition,
      PartitionState entry,
      int wanted,
      Set<ServerId> overdue,
      boolean isSteady,
      List<Move> moves) {
    this(partition, entry, wanted, overdue, isSteady, moves, Set.of(), Set.of(), CopySize.EMPTY);
  }
}
