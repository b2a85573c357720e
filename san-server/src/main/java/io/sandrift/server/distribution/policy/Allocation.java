package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A policy's choice of the server for a client, with the reason.
 *
 * @param server the selected server
 * @param reason a readable sentence
 * @param numbers the inputs of the decision, such as {@code pressure.server-1}
 */
public record Allocation(ServerId server, String reason, Map<String, Double> numbers) {

  public Allocation {
    numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
  }
}
