package io.sandrift.server.distribution.policy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A distribution policy's name and the parameter values that the user has set, as stored and
 * displayed for a type of service. Validated on construction.
 *
 * @param policy the policy's name
 * @param values the values that were set, by parameter name; other parameters have their defaults
 */
public record PolicySpec(String policy, Map<String, String> values) {

  /** The policy of a service for which none was set. */
  public static final PolicySpec DEFAULT = new PolicySpec("adaptive", Map.of());

  /**
   * @throws IllegalArgumentException if there is no such policy or parameter, or a value is out of
   *     its range; the message says what is expected
   */
  public PolicySpec {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    PolicyKind kind = PolicyCatalog.kind(policy);
    values.forEach(
        (name, value) ->
            kind.parameter(name)
                .orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            "policy "
                                + kind.name()
                                + " has no parameter '"
                                + name
                                + "'; "
                                + parametersOf(kind)))
                .check(value));
    // Create the policy once and discard it, to detect values that conflict with each
    // other.
    PolicyInputs unused = new PolicyInputs(new SplittableRandom(0), server -> "", server -> false);
    AllocationPolicy made = kind.factory().apply(new PolicyValues(values), unused);
    if (!made.name().equals(policy)) {
      throw new IllegalStateException("policy " + policy + " calls itself " + made.name());
    }
  }

  /**
   * Reads a spec stored by another version, whose ranges may have been wider. Numbers out of range
   * are clamped.
   *
   * @param told receives a message for each clamped value
   * @throws IllegalArgumentException for any other error that the constructor rejects
   */
  public static PolicySpec stored(
      String policy, Map<String, String> values, Consumer<String> told) {
    PolicyKind kind = PolicyCatalog.kind(policy);
    Map<String, String> possible = new TreeMap<>(values);
    possible.replaceAll(
        (name, value) -> {
          String nearest = kind.parameter(name).map(each -> each.nearest(value)).orElse(value);
          if (!nearest.equals(value)) {
            told.accept(
                "%s was set to %s, which is out of range; it counts as %s"
                    .formatted(name, value, nearest));
          }
          return nearest;
        });
    return new PolicySpec(policy, possible);
  }

  /** Returns the description of this spec's policy. */
  public PolicyKind kind() {
    return PolicyCatalog.kind(policy);
  }

  /** Returns the effective value of each parameter, in the order of declaration. */
  public Map<String, String> effective() {
    PolicyValues checked = new PolicyValues(values);
    Map<String, String> all = new LinkedHashMap<>();
    kind().parameters().forEach(each -> all.put(each.name(), checked.text(each)));
    return Collections.unmodifiableMap(all);
  }

  /** Makes the policy: one object for each type of service, used by one thread at a time. */
  public AllocationPolicy create(PolicyInputs inputs) {
    return kind().factory().apply(new PolicyValues(values), inputs);
  }

  private static String parametersOf(PolicyKind kind) {
    return kind.parameters().isEmpty()
        ? "it has none"
        : "it has "
            + kind.parameters().stream()
                .map(PolicyParameter::name)
                .collect(Collectors.joining(", "));
  }
}
