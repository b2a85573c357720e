package io.sandrift.server.replication.protocol;

import java.util.Comparator;

/**
 * What numbers the connection from a primary to a secondary. A secondary accepts one, and refuses
 * what an older one still brings.
 *
 * @param since the epoch at which the primary began to lead
 * @param number counts the links that it has opened since
 */
public record LinkId(long since, long number) implements Comparable<LinkId> {

  /** Older than any. */
  static final LinkId NONE = new LinkId(0, 0);

  @Override
  public int compareTo(LinkId other) {
    return Comparator.comparingLong(LinkId::since)
        .thenComparingLong(LinkId::number)
        .compare(this, other);
  }
}
