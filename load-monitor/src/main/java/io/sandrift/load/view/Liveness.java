package io.sandrift.load.view;

/**
 * Whether a server is alive, suspect or dead, judging by its load samples and its registration in
 * ZooKeeper.
 */
public enum Liveness {
  /** The server has sent a sample recently. */
  ALIVE,
  /** The server has missed several heartbeats. It gets no new sessions, and nothing is moved. */
  SUSPECT,
  /** The server's registration has ended. */
  DEAD
}
