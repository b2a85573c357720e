package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A server's request to record which server will be the next intake of a service (the server that
 * takes the service's new clients). It is sent to {@code sandrift monitor}, the process that
 * collects the load of all servers on the machine, before the new intake is announced.
 *
 * @param service the type of service
 * @param epoch the next intake's epoch
 * @param previous the intake to replace, which can't be its own successor; null if there is none
 * @param wanted the successor that the current intake has chosen; null if the node is to choose
 */
public record IntakeClaim(
    String service, long epoch, @Nullable ServerId previous, @Nullable ServerId wanted) {
  public IntakeClaim {
    Objects.requireNonNull(service, "service");
  }
}
