package io.sandrift.server.replication.protocol;

import java.util.Comparator;

/**
 * Identifies a link: one replication session from a primary to a secondary. A secondary accepts one
 * link at a time, and refuses messages from older ones.
 *
 * @param since the epoch at which the primary took over
 * @param number counts the links that it has opened since
 */
public record LinkId(long since, long number) implements Comparable<LinkId> {

  /** Sorts before every real link. */
  public static final LinkId NONE = new LinkId(0, 0);

  @Override
  public int compareTo(LinkId other) {
    return Comparator.comparingLong(LinkId::since)
        .thenComparingLong(LinkId::number)
        .compare(this, other);
  }
}
