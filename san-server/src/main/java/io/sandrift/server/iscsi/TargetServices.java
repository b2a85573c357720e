package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.CommandMeter;

/**
 * What a {@link TargetServer} needs from the rest of the server. It asks only once a portal is
 * open, on any thread. No method may block.
 */
public interface TargetServices {

  /** Decides who may see and use the targets. */
  TargetGuard guard();

  /** The tag of this server's portals, for targets with several paths. */
  int portalGroup();

  SessionWatcher watcher();

  CommandMeter meter();

  /** Decides which server takes a login. */
  ClientDistribution distribution();

  RefusalListener refusals();

  /** Told the target of each TARGET COLD RESET, once its sessions here are ending. */
  void wasColdReset(String target);
}
