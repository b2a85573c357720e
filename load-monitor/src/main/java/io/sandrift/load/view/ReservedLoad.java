package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;

/**
 * The load that is reserved on a server for a session that was sent there and hasn't arrived yet.
 *
 * @param session its identity, as in samples
 * @param server where it was sent
 * @param pressure the pressure (normalised load) that it is expected to add there, 0 or more
 * @param expires when it is no longer expected, by this server's clock
 */
public record ReservedLoad(String session, ServerId server, double pressure, Instant expires) {

  public ReservedLoad {
    if (!(pressure >= 0) || Double.isInfinite(pressure)) {
      throw new IllegalArgumentException(
          "session " + session + " is expected to add a pressure of " + pressure);
    }
  }
}
