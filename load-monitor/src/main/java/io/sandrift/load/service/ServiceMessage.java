package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a service instance tells the control process of its node: its identity, its operational
 * status, and its numbers.
 *
 * @param instance who it is
 * @param status its own word on its state
 * @param services the types of service that it serves; empty means all
 * @param sample what it has measured last
 * @param intakes who is the intake of each type of service, as it was announced to the instance
 * @param claim what it asks its node to enter; null when nothing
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

  /** One that tells nothing of intakes, and asks for nothing. */
  public ServiceMessage(
      ServerId instance, OperationalStatus status, Set<String> services, Sample sample) {
    this(instance, status, services, sample, List.of(), null);
  }

  /** A copy of this message with a claim added. */
  ServiceMessage asking(IntakeClaim asked) {
    return new ServiceMessage(instance, status, services, sample, intakes, asked);
  }
}
