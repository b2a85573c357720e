package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A decision to move a session to another server.
 *
 * @param session the session's identity
 * @param reason a readable sentence
 * @param numbers the inputs of the decision
 */
public record SessionMove(
    String session, ServerId from, ServerId to, String reason, Map<String, Double> numbers) {

  public SessionMove {
    numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
    if (from.equals(to)) {
      throw new IllegalArgumentException("session " + session + " is at " + to + " already");
    }
  }
}
