package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A server instance's request that its machine's control process record the next intake of a
 * service (the server that takes its new clients), before that intake is announced.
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
