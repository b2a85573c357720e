package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import java.util.function.Predicate;

/**
 * Tells whether a server has been drained or permanently removed, so that the other servers needn't
 * wait for it while it is down. Safe for all threads; makes no ZooKeeper requests.
 */
final class ServerDepartures {

  private final Predicate<ServerId> isDrained;
  private final Predicate<ServerId> isToldToLeave;
  private final Predicate<ServerId> holdsNothing;

  /**
   * @param isDrained whether it is drained, for whatever reason
   * @param isToldToLeave whether that drain is a removal
   * @param holdsNothing whether no partition map names it
   */
  ServerDepartures(
      Predicate<ServerId> isDrained,
      Predicate<ServerId> isToldToLeave,
      Predicate<ServerId> holdsNothing) {
    this.isDrained = isDrained;
    this.isToldToLeave = isToldToLeave;
    this.holdsNothing = holdsNothing;
  }

  /**
   * Whether a server is drained and has no replica left. No volume depends on it, so the merging of
   * snapshot branches doesn't wait for it. It may still be undrained and return.
   */
  boolean isEmptied(ServerId server) {
    return isDrained.test(server) && holdsNothing.test(server);
  }

  /**
   * Whether a server is emptied for good, by {@code sandrift server remove}. Only then may the
   * cluster forget what it has yet to delete there. A server that was only drained may return with
   * the data of replicas that were rebuilt elsewhere.
   */
  boolean isRemoved(ServerId server) {
    return isToldToLeave.test(server) && isEmptied(server);
  }
}
