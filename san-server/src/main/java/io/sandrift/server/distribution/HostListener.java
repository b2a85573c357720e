package io.sandrift.server.distribution;

/** Is notified when a host begins a session with this server. Must not block. */
@FunctionalInterface
public interface HostListener {

  /**
   * @param target the name of the session's target
   * @param isOnThisMachine whether the host runs on this server's machine
   */
  void arrived(String target, boolean isOnThisMachine);
}
