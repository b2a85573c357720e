package io.sandrift.volume.balance;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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

  /** The same while a link is full, as the time that its share takes. */
  private static final double MAX_SECONDS = 20;

  private static final int MAX_MOVES = 512;

  private final Map<ServerId, Link> links;
  private final double maxSent;
  private final Map<ServerId, Long> sent = new HashMap<>();
  private final Map<ServerId, Long> received = new HashMap<>();
  private int moves;

  CopyBatch(Map<ServerId, Link> links) {
    this.links = links;
    // All senders get the same rate, so none may have more to send than the slowest link takes.
    this.maxSent =
        links.keySet().stream()
            .mapToDouble(server -> MAX_SECONDS * share(server, links))
            .reduce(MAX_BYTES, Math::min);
  }

  boolean isEmpty() {
    return moves == 0;
  }

  boolean hasSpaceFor(ServerId receiver) {
    return moves < MAX_MOVES
        && received.getOrDefault(receiver, 0L)
            < Math.min(MAX_BYTES, MAX_SECONDS * share(receiver, links));
  }

  boolean hasSpaceFrom(ServerId sender) {
    return moves < MAX_MOVES && sent.getOrDefault(sender, 0L) < maxSent;
  }

  void add(ServerId sender, ServerId receiver, long bytes) {
    sent.merge(sender, bytes, Long::sum);
    received.merge(receiver, bytes, Long::sum);
    moves++;
  }

  /**
   * The bytes per second at which each primary sends its copies of a batch, whatever hosts wait
   * for. It is 0 unless the batch follows sessions over a full link; the copies then yield to
   * hosts.
   */
  public static long rateOf(List<ReplicaMove> batch, Map<ServerId, Link> links) {
    CopyBatch sums = new CopyBatch(links);
    batch.stream()
        .filter(move -> move.goal() == ReplicaMove.Goal.LOCALITY)
        .forEach(
            move ->
                sums.add(
                    move.copy().replicas().get(0),
                    move.to().server(),
                    Math.max(1, move.copy().bytes())));
    double seconds = Math.max(secondsFor(sums.sent, links), secondsFor(sums.received, links));
    if (seconds == 0) {
      return 0;
    }
    // A full link that gets only a few bytes of the batch must still bound the other copies.
    return Math.round(
        Stream.concat(sums.sent.keySet().stream(), sums.received.keySet().stream())
            .mapToDouble(server -> share(server, links))
            .reduce(Collections.max(sums.sent.values()) / seconds, Math::min));
  }

  /** How long the busiest full link needs for its bytes; 0 if no link is full. */
  private static double secondsFor(Map<ServerId, Long> bytes, Map<ServerId, Link> links) {
    return bytes.entrySet().stream()
        .mapToDouble(each -> each.getValue() / share(each.getKey(), links))
        .reduce(0, Math::max);
  }

  /** In bytes per second; infinite unless the link is full. */
  private static double share(ServerId server, Map<ServerId, Link> links) {
    Link link = links.get(server);
    if (link == null || !link.isFull()) {
      return Double.POSITIVE_INFINITY;
    }
    return link.isSpeedSet()
        ? SHARE_OF_A_FULL_LINK * link.speed()
        : Math.max(MIN_RATE, SHARE_OF_A_FULL_LINK * link.traffic().busier());
  }
}
