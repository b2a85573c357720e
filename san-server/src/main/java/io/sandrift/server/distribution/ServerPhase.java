package io.sandrift.server.distribution;

/**
 * A server's phase between its start and its stop, which decides whether it accepts sessions from
 * other servers. The phase only advances, and may skip a step.
 */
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
