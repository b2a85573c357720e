package io.sandrift.load.sample;

/**
 * A switch for system tests that makes a server report no latency or waits, so that the speed of
 * the test machine doesn't affect its decisions.
 */
public final class CalmReadings {

  /**
   * If true, a server reports no latency, no waits, and no busy processor, link or disk. It still
   * counts commands and bytes, and notices what hangs.
   */
  public static final boolean ARE_ON = Boolean.getBoolean("sandrift.calm-readings");

  private CalmReadings() {}
}
