package io.sandrift.acceptance.mainpaths;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SharedCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Seeds;
import io.sandrift.load.json.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Load gossip, and moving sessions and copies while a host works. */
@Tag("S2")
class DistributionPathsIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  @Tag("S1")
  void aServerKnowsTheLoadOfAllServers() {
    CLUSTER.eventually("load -o json", "(?s)(\"liveness\" ?: ?\"alive\".*){3}");
  }

  @Test
  @Tag("S8")
  @Tag("S9")
  void aSessionMovesToAnotherServerWithoutAnError() throws Exception {
    String db = CLUSTER.newVolume();
    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = host.open(DeviceUrl.parse(CLUSTER.running().server(1).url(db)));
        VerifiedLoad load = VerifiedLoad.start(disk, Seeds.one()).paced()) {
      JsonNode before = sessionOf(db);
      String other = before.path("server").asText().equals("server-2") ? "server-3" : "server-2";

      CLUSTER.run("session move %s --to %s", before.path("id").asText(), other);

      load.awaitSteps(20);
      assertThat(sessionOf(db).path("server").asText()).isEqualTo(other);
    }
  }

  @Test
  @Tag("D1")
  void aVolumeGetsAThirdCopyWhileItsHostWorks() throws Exception {
    String db = CLUSTER.newVolume();
    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = host.open(DeviceUrl.parse(CLUSTER.running().server(1).url(db)));
        VerifiedLoad load = VerifiedLoad.start(disk, Seeds.one()).paced()) {
      load.awaitSteps(20);

      CLUSTER.run("volume set %s --replicas 3", db);

      CLUSTER.eventually("volume show " + db, "3 copies in sync");
    }
  }

  private static JsonNode sessionOf(String volume) {
    return await()
        .atMost(Sandrift.DEADLINE)
        .until(
            () -> Json.MAPPER.readTree(CLUSTER.run("session list --volume %s -o json", volume)),
            list -> list.path("sessions").size() == 1)
        .at("/sessions/0");
  }
}
