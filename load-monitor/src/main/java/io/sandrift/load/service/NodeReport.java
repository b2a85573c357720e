package io.sandrift.load.service;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The load of a machine (node) and the list of its server instances, as the machine's load monitor
 * process ({@code sandrift monitor}) publishes them.
 *
 * @param node the machine's name: 1 to 63 lower-case letters, digits, dots and hyphens
 * @param at when the report was made, by the node's clock
 * @param load the node's load: 0 idle, 1 saturated, on any hardware
 * @param instances best rating first
 * @param intakes the intake (the server that takes new clients) of each type of service, on any
 *     node, by service; empty if the monitor process is too old to keep intakes
 */
public record NodeReport(
    String node,
    Instant at,
    double load,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<InstanceRating> instances,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<NodeIntake> intakes) {

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,62}");

  public NodeReport {
    requireName(node);
    Objects.requireNonNull(at, "at");
    instances = List.copyOf(instances);
    intakes = List.copyOf(intakes);
  }

  /** Throws if the text is not a valid node name. */
  public static String requireName(String node) {
    if (!NAME.matcher(node).matches()) {
      throw new IllegalArgumentException(
          "node name '"
              + node
              + "' is not 1 to 63 lower-case letters, digits, dots and hyphens, such as host-1");
    }
    return node;
  }

  /** Returns the listed intake of a service; empty if the list has no entry. */
  public Optional<NodeIntake> intake(String service) {
    return intakes.stream().filter(each -> each.service().equals(service)).findFirst();
  }

  /** Returns this node's instance with that id, or null. */
  public @Nullable InstanceRating find(ServerId instance) {
    for (InstanceRating one : instances) {
      if (Objects.equals(one.instance(), instance)) {
        return one;
      }
    }
    return null;
  }
}
