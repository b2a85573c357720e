package io.sandrift.server.distribution.policy;

import java.util.List;
import java.util.stream.Collectors;

/** Lists the available client distribution policies, and finds them by name. */
public final class PolicyCatalog {

  private static final List<PolicyKind> KINDS =
      List.of(
          RoundRobinPolicy.KIND,
          LeastLoadedPolicy.KIND,
          MasterPolicy.KIND,
          IntakePolicy.KIND,
          AdaptivePolicy.KIND);

  private PolicyCatalog() {}

  /** Returns all policies, the simplest first. */
  public static List<PolicyKind> kinds() {
    return KINDS;
  }

  /**
   * Returns the policy with that name.
   *
   * @throws IllegalArgumentException if there is none; the message lists the valid names
   */
  public static PolicyKind kind(String name) {
    return KINDS.stream()
        .filter(kind -> kind.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no policy '"
                        + name
                        + "'; there are "
                        + KINDS.stream().map(PolicyKind::name).collect(Collectors.joining(", "))));
  }
}
