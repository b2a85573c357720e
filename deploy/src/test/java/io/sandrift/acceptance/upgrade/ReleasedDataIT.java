package io.sandrift.acceptance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A data directory and znodes that the first released version left. */
@Tag("S12")
@Timeout(180)
@Tag("gate")
class ReleasedDataIT {

  private static final Duration DEADLINE = Duration.ofSeconds(60);

  @TempDir static Path data;
  private static RunningServer server;

  @BeforeAll
  static void startOnWhatWasStored() throws Exception {
    ReleasedData.unpack("9a69c28", data);
    server = RunningServer.startWithSettings(data, "--access-open", "false");
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void everyByteAndEveryHoleIsThere() throws Exception {
    assertThat(ReleasedData.differences(server.portal())).isEmpty();
  }

  @Test
  void aGuardedVolumeStaysGuarded() throws Exception {
    Program.LIBISCSI.require();
    String proven =
        server
            .url("guarded")
            .replace(
                "iscsi://", "iscsi://" + ReleasedData.CHAP_USER + "%" + ReleasedData.SECRET + "@");
    assertThat(inquire(ReleasedData.ALLOWED, proven)).isZero();
    assertThat(inquire(ReleasedData.ALLOWED, server.url("guarded"))).isNotZero();
    assertThat(inquire("iqn.2026-11.com.example:stranger", proven)).isNotZero();
  }

  @Test
  void aServiceClassKeepsItsPolicy() throws Exception {
    JsonNode policy =
        new ObjectMapper()
            .readTree(
                Sandrift.call("policy", "show", "gold", "-o", "json", "--admin", server.admin())
                    .expectSuccess()
                    .output());
    assertThat(policy.path("policy").asText()).isEqualTo("intake");
    assertThat(policy.at("/parameters/silence").asDouble()).isEqualTo(15);
  }

  private static int inquire(String initiator, String url) throws Exception {
    return Tool.run(DEADLINE, "iscsi-inq", "-i", initiator, url).exitCode();
  }
}
