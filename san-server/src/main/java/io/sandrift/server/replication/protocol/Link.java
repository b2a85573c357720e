package io.sandrift.server.replication.protocol;

import java.util.Comparator;

/**
 * What numbers the connection from a primary to a secondary. A secondary accepts one, and refuses
 * what an older one still brings.
 *
 * @param since the epoch at which the primary began to lead
 * @param number counts the links that it has opened since
 */
public record Link(long since, long number) implements Comparable<Link> {

  /** Older than any. */
  static final Link NONE = new Link(0, 0);

  @Override
  public int compareTo(Link other) {
    return Comparator.comparingLong(Link::since)
        .thenComparingLong(Link::number)
        .compare(this, other);
  }
}
