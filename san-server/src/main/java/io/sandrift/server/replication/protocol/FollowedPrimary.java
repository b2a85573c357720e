package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** What a secondary remembers of the primary that it follows. */
final class FollowedPrimary {

  final ServerRun primary;
  final LinkId link;

  /** The epoch that the primary's marks reached back to when the link was opened. */
  final long cleared;

  /** Whether the primary has said that this copy equals its own, but for what is unfinished. */
  boolean isWhole;

  private record Sent(long number, Range range) {}

  /** What the primary has sent and not yet said to be finished, in the order of arrival. */
  private final Queue<Sent> unfinished = new ArrayDeque<>(2);

  FollowedPrimary(ServerRun primary, LinkId link, long cleared) {
    this.cleared = cleared;
    this.primary = primary;
    this.link = link;
  }

  void received(Message.Write write) {
    // One that was overtaken stays a little longer. That costs a takeover a needless copy at most.
    while (!unfinished.isEmpty() && unfinished.element().number() < write.finished()) {
      unfinished.remove();
    }
    if (write.number() >= write.finished()) {
      unfinished.add(new Sent(write.number(), write.range()));
    }
  }

  /** What may be at this replica and not at another one, or the other way round. */
  List<Range> unfinished() {
    return unfinished.stream().map(Sent::range).toList();
  }
}
