package io.sandrift.load.sample;

/** Lets system tests keep the speed of their machine out of what servers decide. */
public final class CalmReadings {

  /**
   * If true, a server reports no latency, no waits, and no busy processor, link or disk. It still
   * counts commands and bytes, and notices what hangs.
   */
  public static final boolean ARE_ON = Boolean.getBoolean("sandrift.calm-readings");

  private CalmReadings() {}
}
