package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy of each service class, and the policies that can be chosen.
 *
 * @param master null while none is elected
 * @param volumeCounts how many volumes each service class has
 */
public record PolicyList(
    List<PolicyView> policies,
    @Nullable Master master,
    Map<String, Integer> volumeCounts,
    List<Kind> kinds) {

  /** The server that decides for the whole cluster. */
  public record Master(String server, long epoch) {}

  /** A policy that can be chosen. */
  public record Kind(String policy, String sentence, List<Parameter> parameters) {}

  /** A parameter of a policy. */
  public record Parameter(
      String name, @JsonProperty("default") String byDefault, String range, String sentence) {}
}
