package io.sandrift.deploy.csi.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.deploy.csi.wire.IdentityService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which pods of an unresponsive Kubernetes node may fail over, and finds the Sandrift
 * volumes from which the node must be fenced first. A pod must have opted in with a label, and must
 * not write to shared storage that can't be fenced.
 */
final class PodVolumes {

  /** These hold nothing that two copies of a pod could damage. */
  private static final Set<String> LOCAL =
      Set.of(
          "name",
          "configMap",
          "secret",
          "projected",
          "downwardAPI",
          "emptyDir",
          "hostPath",
          "image");

  private static final String OPT_IN = IdentityService.DRIVER + "/failover";

  private PodVolumes() {}

  /**
   * Selects a node's pods that have opted in, and share no claim with a running one that stays.
   *
   * @param canBeFenced is asked about the pods that have opted in
   */
  static List<JsonNode> movable(List<JsonNode> pods, Predicate<JsonNode> canBeFenced) {
    List<JsonNode> movable =
        new ArrayList<>(pods.stream().filter(PodVolumes::hasOptedIn).filter(canBeFenced).toList());
    while (true) {
      Set<String> kept =
          pods.stream()
              .filter(pod -> !movable.contains(pod) && !hasEnded(pod))
              .flatMap(PodVolumes::claimsOf)
              .collect(Collectors.toSet());
      if (!movable.removeIf(pod -> claimsOf(pod).anyMatch(kept::contains))) {
        return movable;
      }
    }
  }

  private static boolean hasEnded(JsonNode pod) {
    return Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText());
  }

  private static boolean hasOptedIn(JsonNode pod) {
    return pod.at("/metadata/labels").path(OPT_IN).asText().equals("true");
  }

  private static Stream<String> claimsOf(JsonNode pod) {
    return pod.at("/spec/volumes")
        .valueStream()
        .flatMap(volume -> claimOf(pod, volume).stream())
        .map(claim -> pod.at("/metadata/namespace").asText() + "/" + claim);
  }

  /**
   * Returns the ids of the pod's Sandrift volumes; none if it also writes to storage that can't be
   * fenced.
   *
   * @param get reads an object of Kubernetes by its path
   */
  static List<String> of(JsonNode pod, Function<String, JsonNode> get) {
    List<String> ours = new ArrayList<>();
    for (JsonNode volume : pod.at("/spec/volumes")) {
      if (volume.properties().stream().allMatch(field -> LOCAL.contains(field.getKey()))) {
        continue;
      }
      JsonNode source =
          claimOf(pod, volume)
              .map(
                  claim ->
                      get.apply(
                          "/api/v1/namespaces/"
                              + pod.at("/metadata/namespace").asText()
                              + "/persistentvolumeclaims/"
                              + claim))
              .map(claim -> claim.at("/spec/volumeName").asText())
              .filter(name -> !name.isEmpty())
              .map(name -> get.apply("/api/v1/persistentvolumes/" + name).at("/spec/csi"))
              .orElse(MissingNode.getInstance());
      if (source.path("driver").asText().equals(IdentityService.DRIVER)) {
        ours.add(source.path("volumeHandle").asText());
      } else if (!volume.findPath("readOnly").asBoolean()) {
        return List.of();
      }
    }
    return ours;
  }

  private static Optional<String> claimOf(JsonNode pod, JsonNode volume) {
    if (volume.has("ephemeral")) {
      return Optional.of(pod.at("/metadata/name").asText() + "-" + volume.path("name").asText());
    }
    return Optional.ofNullable(volume.at("/persistentVolumeClaim/claimName").textValue());
  }
}
