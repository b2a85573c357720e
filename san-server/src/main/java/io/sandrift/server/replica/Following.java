package io.sandrift.server.replica;

import java.util.List;
import java.util.TreeMap;

/** What a secondary remembers of the primary that it follows. */
final class Following {

  final Run primary;
  final Link link;

  /** The epoch that the primary's marks reached back to when the link was opened. */
  final long cleared;

  /** Whether the primary has said that this copy equals its own, but for what is unfinished. */
  boolean isWhole;

  /** What the primary has sent and not yet said to be finished, by number. */
  private final TreeMap<Long, Range> unfinished = new TreeMap<>();

  Following(Run primary, Link link, long cleared) {
    this.cleared = cleared;
    this.primary = primary;
    this.link = link;
  }

  void received(Message.Write write) {
    while (!unfinished.isEmpty() && unfinished.firstKey() < write.finished()) {
      unfinished.pollFirstEntry();
    }
    if (write.number() >= write.finished()) {
      unfinished.put(write.number(), write.range());
    }
  }

  /** What may be at this replica and not at another one, or the other way round. */
  List<Range> unfinished() {
    return List.copyOf(unfinished.values());
  }
}
