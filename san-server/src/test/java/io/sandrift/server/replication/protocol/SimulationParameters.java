package io.sandrift.server.replication.protocol;

/**
 * The parameters of one simulation run.
 *
 * @param isRecorded whether a violation is reported with the whole history of events
 */
record SimulationParameters(long seed, Cache cache, SafetyRule.Book rules, boolean isRecorded) {

  /** The volume's cache mode. */
  enum Cache {
    WRITE_THROUGH,

    /** The cache is in use all the time. */
    WRITE_BACK,

    /** The mode changes, and cache marks come and go. */
    CHANGING
  }
}
