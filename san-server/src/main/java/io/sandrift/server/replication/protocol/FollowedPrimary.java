package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** A secondary's state about the primary that it follows. */
final class FollowedPrimary {

  final ServerRun primary;
  final LinkId link;

  /** The epoch that the primary's marks reached back to when the link was opened. */
  final long cleared;

  /**
   * Whether the primary has said that this replica equals its own, except for unfinished writes.
   */
  boolean isWhole;

  private record Sent(long number, Range range) {}

  /** The writes that the primary has sent and not yet reported as finished, in order of arrival. */
  private final Queue<Sent> unfinished = new ArrayDeque<>(2);

  FollowedPrimary(ServerRun primary, LinkId link, long cleared) {
    this.cleared = cleared;
    this.primary = primary;
    this.link = link;
  }

  void received(Message.Write write) {
    // A write that finished out of order stays listed a little longer. At worst, a
    // takeover copies it needlessly.
    while (!unfinished.isEmpty() && unfinished.element().number() < write.finished()) {
      unfinished.remove();
    }
    if (write.number() >= write.finished()) {
      unfinished.add(new Sent(write.number(), write.range()));
    }
  }

  /** The ranges in which this replica may differ from another. */
  List<Range> unfinished() {
    return unfinished.stream().map(Sent::range).toList();
  }
}
