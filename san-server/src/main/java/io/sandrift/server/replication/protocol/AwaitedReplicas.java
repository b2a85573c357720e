package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Times a primary's waits for replicas that may have the right version of an unverified block. Both
 * kinds of wait last for {@code replication.unsure-wait}, but they end differently. A silent
 * replica still has its block, so reads then fail. A block that stays unreadable is lost, so the
 * repair then continues without it.
 */
final class AwaitedReplicas {
  /** Beyond this number, the wait for the oldest unreadable block begins again. */
  static final int MAX_UNREADABLE = 4096;

  private record Place(ServerId server, long view, long offset) {}

  private final Replica replica;
  private final Map<ServerId, Long> silentSince = new HashMap<>();
  private final Map<Place, Long> unreadableSince = new LinkedHashMap<>();

  AwaitedReplicas(Replica replica) {
    this.replica = replica;
  }

  /** Notes that a server couldn't be asked. Returns whether hosts are still to retry. */
  boolean noteSilent(ServerId server) {
    if (silentSince.putIfAbsent(server, replica.now()) == null) {
      replica.environment().awaitsReplica(replica.partition(), server);
    }
    return isRecent(silentSince.getOrDefault(server, replica.now()));
  }

  /** Notes a server's answer, which ends the waits for it and for the blocks that it has read. */
  void noteAnswer(ServerId server, long view, Range range, SalvagedRange answer) {
    silentSince.remove(server);
    Set<Long> unreadable =
        answer.unreadableBlocks().mapToObj(at -> range.offset() + at).collect(Collectors.toSet());
    for (long at = range.offset(); at < range.end(); at += Range.BLOCK_BYTES) {
      if (unreadable.contains(at)) {
        unreadableSince.putIfAbsent(new Place(server, view, at), replica.now());
      } else {
        unreadableSince.remove(new Place(server, view, at));
      }
    }
    while (unreadableSince.size() > MAX_UNREADABLE) {
      unreadableSince.remove(unreadableSince.keySet().iterator().next());
    }
  }

  /** Whether the read error that a server has reported for a block may yet pass. */
  boolean mayBecomeReadable(ServerId server, long view, long offset) {
    return isRecent(unreadableSince.getOrDefault(new Place(server, view, offset), replica.now()));
  }

  /** Whether a server has reported a read error for a block, and that may yet pass. */
  boolean hasReadError(ServerId server, long view, long offset) {
    Long since = unreadableSince.get(new Place(server, view, offset));
    return since != null && isRecent(since);
  }

  void follow(PartitionState entry) {
    silentSince.keySet().removeIf(server -> !entry.isBehind(server));
  }

  private boolean isRecent(long since) {
    return replica.now() - since < replica.host().unsureWait();
  }
}
