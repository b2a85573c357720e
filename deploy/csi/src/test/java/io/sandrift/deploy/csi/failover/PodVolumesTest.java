package io.sandrift.deploy.csi.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodVolumesTest {

  private static final String OURS = "{'name':'a','persistentVolumeClaim':{'claimName':'ours'}}";
  private static final Map<String, String> OBJECTS =
      Map.of(
          "/api/v1/namespaces/n/persistentvolumeclaims/ours", "{'spec':{'volumeName':'one'}}",
          "/api/v1/namespaces/n/persistentvolumeclaims/p-scratch", "{'spec':{'volumeName':'one'}}",
          "/api/v1/namespaces/n/persistentvolumeclaims/theirs", "{'spec':{'volumeName':'two'}}",
          "/api/v1/persistentvolumes/one",
              "{'spec':{'csi':{'driver':'csi.sandrift.io','volumeHandle':'k8s-one'}}}",
          "/api/v1/persistentvolumes/two", "{'spec':{'nfs':{}}}");

  private static JsonNode json(String text) {
    try {
      return Json.MAPPER.readTree(text.replace('\'', '"'));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> fenced(String volumes) {
    return PodVolumes.of(
        json("{'metadata':{'name':'p','namespace':'n'},'spec':{'volumes':[" + volumes + "]}}"),
        path -> json(OBJECTS.get(path)));
  }

  @Test
  void localAndReadOnlyVolumesDoNotHoldAPod() {
    assertThat(
            fenced(
                OURS
                    + ",{'name':'b','emptyDir':{}},{'name':'c','persistentVolumeClaim':{'claimName':'theirs','readOnly':true}}"))
        .containsExactly("k8s-one");
  }

  @Test
  void aWritableVolumeOfAnotherDriverHoldsAPod() {
    assertThat(fenced(OURS + ",{'name':'b','persistentVolumeClaim':{'claimName':'theirs'}}"))
        .isEmpty();
    assertThat(fenced(OURS + ",{'name':'b','nfs':{'server':'nas'}}")).isEmpty();
  }

  @Test
  void anEphemeralClaimIsFenced() {
    assertThat(fenced("{'name':'scratch','ephemeral':{}}")).containsExactly("k8s-one");
  }

  @Test
  void aPodStaysWhileOneThatHasNotOptedInUsesItsClaim() throws Exception {
    JsonNode willing = podWithClaim("true", "Running");

    assertThat(PodVolumes.movable(List.of(willing, podWithClaim("false", "Running")), any -> true))
        .isEmpty();
    assertThat(
            PodVolumes.movable(List.of(willing, podWithClaim("false", "Succeeded")), any -> true))
        .containsExactly(willing);
  }

  @Test
  void aPodStaysWhileOneThatCannotBeFencedUsesItsClaim() throws Exception {
    JsonNode willing = podWithClaim("true", "Running");

    assertThat(
            PodVolumes.movable(List.of(willing, podWithClaim("true", "Pending")), willing::equals))
        .isEmpty();
  }

  private static JsonNode podWithClaim(String optIn, String phase) throws Exception {
    return Json.MAPPER.readTree(
        """
        {"metadata": {"labels": {"%s/failover": "%s"}}, "status": {"phase": "%s"},
         "spec": {"volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}}
        """
            .formatted(IdentityService.DRIVER, optIn, phase));
  }
}
