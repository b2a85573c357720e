package io.sandrift.deploy.simulation;

import io.sandrift.load.sample.Bottleneck;
import java.util.List;

/**
 * Describes which share of the simulated servers becomes permanently degraded, and in which ways.
 *
 * @param share of all servers
 * @param kinds given to the sick servers in turn
 */
record Faults(double share, List<Bottleneck> kinds) {

  /** Its kinds are those that a move of sessions can cure. */
  static final Faults NONE =
      new Faults(0, List.of(Bottleneck.LINK, Bottleneck.PROCESSOR, Bottleneck.ERRORS));

  Faults {
    kinds = List.copyOf(kinds);
    if (!(share >= 0 && share <= 1)) {
      throw new IllegalArgumentException("sick is " + share + ", expected 0 to 1");
    }
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("no fault was given, expected one or more");
    }
  }

  /** How many servers fall sick; at least one unless the share is 0. */
  int among(int servers) {
    return share == 0 ? 0 : (int) Math.max(1, Math.round(share * servers));
  }
}
