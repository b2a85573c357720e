package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions and their data come together on three servers, while a host checks what it reads. */
@Tag("S3")
@Tag("long")
class LocalityIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final long BYTES = 12 << 20;

  @TempDir static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aLoginGoesToTheHomeServerOfALocalVolume() throws Exception {
    try (VerifiedLoad load = use("near", "local")) {
      load.awaitSteps(1);
      assertThat(locality("near").has("homeServer")).isTrue();
      assertThat(
              cluster.sandrift(
                  "session", "show", get("/v1/sessions?volume=near").at("/sessions/0/id").asText()))
          .contains("home server");
      awaitForwarding("near", false);
    }
  }

  @Test
  void aStripedVolumeGathersAtItsSessionOnceItIsLocal() throws Exception {
    try (VerifiedLoad load = use("far", "striped")) {
      awaitForwarding("far", true);
      await()
          .atMost(TIMEOUT)
          .until(() -> locality("far").path("obstacle").asText().equals("striped"));

      cluster.sandrift("volume", "set", "far", "--locality", "local");

      await().atMost(TIMEOUT).until(() -> locality("far").has("homeServer"));
      awaitForwarding("far", false);
      load.verify();
    }
  }

  @Test
  void aDefaultVolumeFollowsItsHostButNotSandriftsOwnClient() throws Exception {
    try (VerifiedLoad copying = use("copied", "auto", InitiatorOptions.DEFAULT);
        VerifiedLoad load = use("used", "auto")) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> locality("used").path("bytesToCopy").asLong(-1) == 0);

      assertThat(locality("used").has("homeServer")).isTrue();
      assertThat(locality("copied").has("homeServer")).isFalse();
      load.verify();
      copying.verify();
    }
  }

  private static VerifiedLoad use(String name, String locality) throws Exception {
    return use(
        name,
        locality,
        InitiatorOptions.DEFAULT.withInitiatorName(
            new IscsiName("iqn.2026-11.org.example:" + name)));
  }

  private static VerifiedLoad use(String name, String locality, InitiatorOptions options)
      throws Exception {
    cluster.createVolume(
        name,
        Map.of(
            "sizeBytes",
            BYTES,
            "partitions",
            12,
            "replicas",
            2,
            "locality",
            locality,
            "cacheMode",
            "write-back"));
    Initiator initiator = new Initiator(options);
    return VerifiedLoad.mixed(
        initiator, initiator.open(DeviceUrl.parse(cluster.server(1).url(name))), BYTES);
  }

  private static void awaitForwarding(String volume, boolean isExpected) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> locality(volume).path("forwardedShare"),
            share -> share.isNumber() && (share.asDouble() > 0.05) == isExpected);
  }

  private static JsonNode locality(String volume) throws Exception {
    return get("/v1/volumes/" + volume + "/why?seconds=1").path("locality");
  }

  private static JsonNode get(String path) throws Exception {
    return Json.MAPPER.readTree(cluster.get(cluster.server(1), path));
  }
}
