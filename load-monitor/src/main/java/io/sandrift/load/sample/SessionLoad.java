package io.sandrift.load.sample;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.Map;

/**
 * The load that one client session puts on the server that serves it.
 *
 * @param session its identity, the same wherever the session is served: twelve hexadecimal digits
 * @param client the session's owner, such as an initiator's name; sessions of one client are spread
 * @param service the session's type of service
 * @param since when the session arrived at its current server
 * @param operationsPerSecond completed commands
 * @param bytesPerSecond bytes read and written
 * @param queue the mean number of commands in flight
 * @param locality for each server, the share of the session's operations whose data are there, 0 to
 *     1; a missing server has 0
 */
public record SessionLoad(
    String session,
    String client,
    String service,
    Instant since,
    double operationsPerSecond,
    double bytesPerSecond,
    double queue,
    Map<ServerId, Double> locality) {

  public SessionLoad {
    locality = Map.copyOf(locality);
  }
}
