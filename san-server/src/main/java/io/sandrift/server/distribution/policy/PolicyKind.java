package io.sandrift.server.distribution.policy;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * An available client distribution policy, with its description, its parameters and its factory.
 *
 * @param name the name that users type
 * @param sentence describes the policy
 * @param parameters the policy's settings
 * @param factory creates the policy from validated values
 */
public record PolicyKind(
    String name,
    String sentence,
    List<PolicyParameter> parameters,
    BiFunction<PolicyValues, PolicyInputs, AllocationPolicy> factory) {

  public PolicyKind {
    parameters = List.copyOf(parameters);
  }

  /** The parameter of that name. */
  public Optional<PolicyParameter> parameter(String parameterName) {
    return parameters.stream().filter(each -> each.name().equals(parameterName)).findFirst();
  }
}
