package io.sandrift.server.distribution;

/** Where a server is between its start and its stop. It only moves forward, and may skip. */
enum ServerPhase {
  /**
   * Its portals don't report logins yet. After a crash, reservations arrive this early, because the
   * other servers still see the registration of the previous run.
   */
  STARTING,

  SERVING,

  /** It is being stopped, and accepts no new sessions. */
  LEAVING
}
