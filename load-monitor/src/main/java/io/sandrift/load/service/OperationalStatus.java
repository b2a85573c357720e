package io.sandrift.load.service;

/** The state that a server instance reports to the control process of its machine. */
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
