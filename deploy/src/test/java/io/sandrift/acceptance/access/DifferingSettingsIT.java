package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.load.json.Json;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No session moves to a server whose own settings would refuse its login. */
@Tag("S8")
@Tag("long")
class DifferingSettingsIT {

  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final int TIMEOUT_MILLIS = 20_000;

  @TempDir Path directory;
  private RunningCluster cluster;

  @BeforeEach
  void startFirstServer() throws Exception {
    cluster = RunningCluster.start(1, directory);
    cluster.createSingleCopy("db", 4 * TestVolume.MIB, 1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aSessionMovesOnlyToAServerWhoseChapSettingsItPasses() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "the-secret-of-ann");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    try (RawLogin host = logIn(HOST)) {
      join("strict", "--chap-user", "ann", "--chap-secret-file", secret.toString());

      assertThat(run(ExitCode.CONFLICT, "session move " + session("id") + " --to strict"))
          .contains("CHAP settings differ at strict");
      assertThat(run(ExitCode.CONFLICT, "server drain server-1")).contains(HOST, "strict");
      assertThat(host.isClosedWithin(2500)).isFalse();

      join("willing");
      await().atMost(Sandrift.DEADLINE).until(() -> session("movingTo").equals("willing"));
    }
  }

  @Test
  void aServerThatKeepsTheHostOutPreventsEveryMove() throws Exception {
    try (RawLogin host = logIn(HOST)) {
      join("closed", "--access-open", "false");
      join("willing");

      assertThat(run(ExitCode.CONFLICT, "session move " + session("id") + " --to willing"))
          .contains("access.open is off at closed");
      assertThat(host.isClosedWithin(1)).isFalse();

      run(ExitCode.OK, "access open db");
      assertThat(session("loginRefusal")).isEmpty();
    }
  }

  @Test
  void aDrainWaitsForASessionThatIsBeingDetached() throws Exception {
    JsonNode attached = Json.MAPPER.readTree(run(ExitCode.OK, "attachment create db node -o json"));
    try (RawLogin host = logIn(attached.path("initiator").asText())) {
      join("willing");
      beginToDetach();
      await().atMost(Sandrift.DEADLINE).until(() -> !session("loginRefusal").isEmpty());

      assertThat(run(ExitCode.FAILURE, "server drain server-1 --timeout 2"))
          .contains("draining continues");

      run(ExitCode.OK, "attachment delete db node");
      assertThat(host.isClosedWithin(TIMEOUT_MILLIS)).isTrue();
      run(ExitCode.OK, "server drain server-1 --no-move-data");
    }
  }

  /** Takes the first step of a detachment, which the next one usually follows at once. */
  private void beginToDetach() throws Exception {
    VolumeId volume =
        VolumeId.parse(
            Json.MAPPER.readTree(run(ExitCode.OK, "volume show db -o json")).path("id").asText());
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      try (AccessLists lists = new AccessLists(zookeeper, new byte[16], true)) {
        lists.start();
        lists.change(volume, list -> list.attached(all -> all.detaching(all.all().get(0))));
      }
    }
  }

  private void join(String id, String... settings) throws Exception {
    cluster.join(id, settings);
    await().atMost(Sandrift.DEADLINE).until(() -> run(ExitCode.OK, "server list").contains(id));
  }

  private RawLogin logIn(String initiator) throws Exception {
    RawLogin login =
        RawLogin.to(cluster.server(1).portal(), VolumeName.TARGET_PREFIX + "db", initiator, 1);
    assertThat(login.status()).isEqualTo(LoginStatus.SUCCESS);
    await().atMost(Sandrift.DEADLINE).until(() -> !session("id").isEmpty());
    return login;
  }

  /** A field of the only session; empty if it has none. */
  private String session(String field) throws Exception {
    JsonNode all = Json.MAPPER.readTree(cluster.get(cluster.server(1), "/v1/sessions"));
    return all.path("sessions").path(0).path(field).asText("");
  }

  private String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.server(1).admin(), exitCode, command);
  }
}
