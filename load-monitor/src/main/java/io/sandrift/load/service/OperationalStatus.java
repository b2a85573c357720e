package io.sandrift.load.service;

/**
 * The state of a server instance, such as starting, serving or draining, as it reports it to its
 * machine's load monitor process ({@code sandrift monitor}).
 */
public enum OperationalStatus {
  /** Not ready yet. */
  STARTING,
  /** The instance is serving. */
  SERVING,
  /** The instance is serving, but takes no new sessions. */
  DRAINING,
  /** The instance is running, but can't serve properly. */
  IMPAIRED,
  /** The instance is about to stop. */
  STOPPING
}
