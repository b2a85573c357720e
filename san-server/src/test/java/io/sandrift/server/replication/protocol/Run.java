package io.sandrift.server.replication.protocol;

/**
 * What decides one schedule of a simulation.
 *
 * @param isRecorded whether a violation comes with all that happened
 */
record Run(long seed, Cache cache, SafetyRule.Book rules, boolean isRecorded) {

  /** The volume's cache mode. */
  enum Cache {
    WRITE_THROUGH,

    /** The cache is in use all the time. */
    WRITE_BACK,

    /** The mode changes, and cache marks come and go. */
    CHANGING
  }
}
