package io.sandrift.load.task;

/**
 * Defines the overload levels (lagging, overloaded, starved) of the factor by which a server
 * stretches its timeouts while it is short of processor time. {@link ProcessorLag} measures the
 * factor.
 */
public final class StretchLevels {

  /** The maximum factor. A server that answers even later counts as failed. */
  public static final int MAX = 10;

  private StretchLevels() {}

  /** Whether the server's threads wait for a processor for most of the time. */
  public static boolean isLagging(int stretch) {
    return stretch > 1;
  }

  /** Whether they wait for over 70 % of the time, so that the server should get no more work. */
  public static boolean isOverloaded(int stretch) {
    return stretch >= 3;
  }

  /**
   * Whether they wait for nearly 90 % of the time. The delay of an answer then says nothing about a
   * link or a disk.
   */
  public static boolean isStarved(int stretch) {
    return stretch >= 8;
  }
}
