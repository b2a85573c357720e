package io.sandrift.volume.balance;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounds one batch of copies that follow their sessions, and sets its rate. Batches are short, so
 * that disks and links are measured again before more is copied. Used by one thread.
 */
public final class CopyBatch {

  /**
   * Copies get this share of a full link. If they yielded to the hosts, as other copies do, the
   * link would never be relieved.
   */
  private static final double SHARE_OF_A_FULL_LINK = 0.2;

  /** A link of unknown speed may seem full while it carries next to nothing. */
  private static final double MIN_RATE = 1 << 20;

  /** A server begins no further copy once it sends or receives this much. */
  private static final double MAX_BYTES = 1L << 30;

  /** The same for a full link, as the time that its share takes. */
  private static final double MAX_SECONDS = 20;

  private static final int MAX_MOVES = 512;

  private final Map<ServerId, Link> links;
  private final Map<ServerId, Long> sent = new HashMap<>();
  private final Map<ServerId, Long> received = new HashMap<>();
  private int moves;

  CopyBatch(Map<ServerId, Link> links) {
    this.links = links;
  }

  boolean isEmpty() {
    return moves == 0;
  }

  boolean hasSpaceFor(ServerId receiver) {
    return moves < MAX_MOVES && received.getOrDefault(receiver, 0L) < maxBytes(receiver);
  }

  boolean hasSpaceFrom(ServerId sender) {
    return moves < MAX_MOVES && sent.getOrDefault(sender, 0L) < maxBytes(sender);
  }

  void add(ServerId sender, ServerId receiver, long bytes) {
    sent.merge(sender, bytes, Long::sum);
    received.merge(receiver, bytes, Long::sum);
    moves++;
  }

  private double maxBytes(ServerId server) {
    return Math.min(MAX_BYTES, MAX_SECONDS * share(server, links));
  }

  /**
   * The bytes per second at which each primary sends its copies of a batch, whatever hosts wait
   * for. It is 0 unless the batch follows sessions over a full link; the copies then yield to
   * hosts.
   */
  public static long rateOf(List<ReplicaMove> batch, Map<ServerId, Link> links) {
    Map<ServerId, Set<ServerId>> senders = new HashMap<>();
    double rate = Double.POSITIVE_INFINITY;
    for (ReplicaMove move : batch) {
      if (move.goal() == ReplicaMove.Goal.LOCALITY) {
        ServerId primary = move.copy().replicas().get(0);
        Set<ServerId> its = senders.computeIfAbsent(move.to().server(), first -> new HashSet<>());
        its.add(primary);
        rate = Math.min(rate, share(primary, links));
        rate = Math.min(rate, share(move.to().server(), links) / its.size());
      }
    }
    return Double.isInfinite(rate) ? 0 : Math.round(rate);
  }

  /** In bytes per second; infinite unless the link is full. */
  private static double share(ServerId server, Map<ServerId, Link> links) {
    Link link = links.get(server);
    if (link == null || !link.isFull()) {
      return Double.POSITIVE_INFINITY;
    }
    double speed = link.isSpeedSet() ? link.speed() : link.traffic().busier();
    return Math.max(MIN_RATE, SHARE_OF_A_FULL_LINK * speed);
  }
}
