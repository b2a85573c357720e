package io.sandrift.server.monitoring.support;

/**
 * Gives access to the most recent entries of this process's log, for support bundles and the
 * dashboard. The program that sets up logging provides it as a service.
 */
public interface RecentLog {
  RecentLog NONE = mostCharacters -> "This process keeps no log in memory.\n";

  /** The newest whole entries that fit, the oldest first. On any thread. */
  String tail(int mostCharacters);
}
