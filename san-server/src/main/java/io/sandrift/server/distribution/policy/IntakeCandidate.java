package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;

/**
 * A server that may become the intake (the server that takes a service's new clients), with the
 * load and rating by which it is ranked.
 *
 * @param server the server's id
 * @param node the machine that it runs on; an intake prefers a successor on its own node
 * @param rating how suitable it is, 0 to 1, larger is better
 * @param load the load value that is compared with the threshold: its node's load, normalised so
 *     that unequal nodes are comparable; 1 is saturated
 * @param pressure its own predicted pressure, which is part of that load
 * @param admits whether it takes new clients of the service
 */
public record IntakeCandidate(
    ServerId server, String node, double rating, double load, double pressure, boolean admits) {

  public IntakeCandidate {
    if (!(rating >= 0 && rating <= 1)) {
      throw new IllegalArgumentException(server + "'s rating is " + rating + ", expected 0 to 1");
    }
  }

  /** The candidate's rating, or its node's spare capacity, whichever is less. */
  double effectiveRating() {
    return Math.min(rating, Math.max(0, 1 - load));
  }
}
