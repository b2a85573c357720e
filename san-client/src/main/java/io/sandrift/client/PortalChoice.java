package io.sandrift.client;

import io.sandrift.iscsi.text.TargetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the portal at which an initiator tries to log in next. Does no I/O; owned by one session.
 *
 * <p>The portals are tried in order, round after round. A temporary redirection applies only to the
 * current attempt: the next attempt begins at the list again, because the target may have moved
 * again. A permanent redirection replaces the address that sent it. A chain of redirections that is
 * too long, or has a loop, ends the attempt.
 */
final class PortalChoice {

  private final List<TargetAddress> portals;
  private final int maxRedirects;
  private final Set<TargetAddress> chain = new HashSet<>();
  private int next;
  private int current;

  /**
   * @param portals one or more
   */
  PortalChoice(List<TargetAddress> portals, int maxRedirects) {
    this.portals = new ArrayList<>(portals);
    this.maxRedirects = maxRedirects;
  }

  /** Begins an attempt: the next portal of the list. */
  TargetAddress begin() {
    current = next;
    next = (next + 1) % portals.size();
    chain.clear();
    TargetAddress portal = portals.get(current);
    chain.add(plain(portal));
    return portal;
  }

  /** The portal just tried works: the next attempt begins with it. */
  void succeeded() {
    next = current;
  }

  /** The number of portals, which is the number of attempts per round. */
  int size() {
    return portals.size();
  }

  /**
   * Returns the address to try after a redirection, or null if the chain is too long or has a loop.
   */
  @Nullable TargetAddress redirected(TargetAddress to, boolean permanently) {
    TargetAddress plain = plain(to);
    if (chain.size() > maxRedirects || !chain.add(plain)) {
      return null;
    }
    if (permanently) {
      portals.set(current, plain);
    }
    return plain;
  }

  /** Strips the portal group tag, which says nothing about where to connect. */
  private static TargetAddress plain(TargetAddress address) {
    return new TargetAddress(address.host(), address.port());
  }
}
