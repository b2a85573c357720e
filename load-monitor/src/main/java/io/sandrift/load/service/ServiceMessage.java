package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The status and load that a server instance sends periodically to its machine's load monitor
 * process ({@code sandrift monitor}).
 *
 * @param instance the sender's id
 * @param status the sender's operational status
 * @param services the types of service that it serves; empty means all
 * @param sample its latest sample
 * @param intakes the intake (the server that takes new clients) of each type of service, as
 *     announced to the instance
 * @param claim the next intake that the monitor is asked to record, or null
 */
public record ServiceMessage(
    ServerId instance,
    OperationalStatus status,
    Set<String> services,
    Sample sample,
    List<NodeIntake> intakes,
    @Nullable IntakeClaim claim) {

  public ServiceMessage {
    services = Set.copyOf(services);
    intakes = List.copyOf(intakes);
    if (!sample.server().equals(instance)) {
      throw new IllegalArgumentException(
          "a message of " + instance + " with a sample of " + sample.server());
    }
  }

  /** A copy of this message with a claim added. */
  ServiceMessage withClaim(IntakeClaim asked) {
    return new ServiceMessage(instance, status, services, sample, intakes, asked);
  }
}
