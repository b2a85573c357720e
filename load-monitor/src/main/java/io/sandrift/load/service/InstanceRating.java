package io.sandrift.load.service;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.sandrift.load.membership.ServerId;
import java.util.Objects;
import java.util.Set;

/**
 * A rating of how fit one server instance is to take clients. It is computed by {@code sandrift
 * monitor}, the process that collects the load of all servers on one machine.
 *
 * @param instance the instance's id
 * @param status its last reported status
 * @param services the types of service that it serves; empty means all
 * @param pressure how close it is to its capacity: 0 idle, 1 saturated
 * @param rating how fit it is to take clients: 1 is best, 0 is not at all
 */
public record InstanceRating(
    ServerId instance,
    OperationalStatus status,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Set<String> services,
    double pressure,
    double rating) {

  public InstanceRating {
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(status, "status");
    services = Set.copyOf(services);
  }
}
