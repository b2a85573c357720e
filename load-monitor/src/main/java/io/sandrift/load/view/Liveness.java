package io.sandrift.load.view;

/** A server's assumed state. */
public enum Liveness {
  /** The server has sent a sample recently. */
  ALIVE,
  /** The server has missed several heartbeats. It gets no new sessions, and nothing is moved. */
  SUSPECT,
  /** The server's registration has ended. */
  DEAD
}
