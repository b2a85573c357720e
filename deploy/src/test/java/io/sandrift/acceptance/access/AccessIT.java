package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.SharedCluster;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that two servers enforce access lists and CHAP users. */
@Tag("security")
class AccessIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String TARGET = "iqn.2026-11.io.sandrift:guarded";
  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final ChapCredentials ALICE = user("alice");
  private static final ChapCredentials MALLORY = user("mallory");

  @RegisterExtension static final SharedCluster SHARED = new SharedCluster();
  @TempDir static Path files;
  private static RunningCluster cluster;

  private static ChapCredentials user(String name) {
    return new ChapCredentials(name, ChapSecret.of("the-secret-of-" + name));
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = SHARED.running();
    cluster.createVolume("guarded", 1 << 20);
    for (String name : new String[] {"alice", "mallory"}) {
      Path secret = Files.writeString(files.resolve(name), "the-secret-of-" + name + "\n");
      Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
      cluster.sandrift(
          "access", "chap", "guarded", "--user", name, "--secret-file", secret.toString());
    }
    for (Server server : cluster.servers()) {
      await().atMost(TIMEOUT).until(() -> access(server).path("chapUsers").size() == 2);
    }
  }

  private static JsonNode access(Server server) throws Exception {
    return JSON.readTree(cluster.get(server, "/v1/volumes/guarded/access"));
  }

  private static RawLogin login(int server, long isid, ChapCredentials user) throws Exception {
    return RawLogin.to(cluster.server(server).portal(), TARGET, HOST, isid, user);
  }

  @Test
  void anotherUserEndsNoSessionByItsNameAndIsidAtAnyServer() throws Exception {
    try (RawLogin alice = login(1, 7, ALICE)) {
      assertThat(alice.status()).isEqualTo(LoginStatus.SUCCESS);
      for (int server = 1; server <= 2; server++) {
        try (RawLogin mallory = login(server, 7, MALLORY)) {
          assertThat(mallory.status()).isEqualTo(LoginStatus.AUTHORIZATION_FAILURE);
        }
      }
      assertThat(alice.isClosedWithin(500)).isFalse();
      try (RawLogin again = login(2, 7, ALICE)) {
        assertThat(again.status()).isEqualTo(LoginStatus.SUCCESS);
        assertThat(alice.isClosedWithin(20_000)).as("its own new login ends it").isTrue();
      }
    }
  }

  @Test
  void aChapUserTiedToAnInitiatorIsRefusedForOtherInitiators() throws Exception {
    String list =
        cluster.sandrift(
            "access",
            "chap",
            "guarded",
            "--user",
            "mallory",
            "--initiator",
            "iqn.2026-11.mallory*",
            "--disconnect");
    assertThat(list).contains("mallory, for iqn.2026-11.mallory* alone");
    for (Server server : cluster.servers()) {
      await().atMost(TIMEOUT).until(() -> access(server).has("chapInitiators"));
    }
    try (RawLogin asAnother = login(1, 8, MALLORY);
        RawLogin asItself =
            RawLogin.to(cluster.server(2).portal(), TARGET, "iqn.2026-11.mallory:pc", 8, MALLORY)) {
      assertThat(asAnother.status()).isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
      assertThat(asItself.status()).isEqualTo(LoginStatus.SUCCESS);
    }
    cluster.sandrift("access", "chap", "guarded", "--user", "mallory", "--initiator", "");
    for (Server server : cluster.servers()) {
      await().atMost(TIMEOUT).until(() -> !access(server).has("chapInitiators"));
    }
  }

  @Test
  void discoveryWithChapListsTargetsOnlyForTheRightSecret() throws Exception {
    String portal = cluster.server(2).portal();
    try (RawLogin right = RawLogin.discovery(portal, HOST, ALICE);
        RawLogin wrong =
            RawLogin.discovery(
                portal, HOST, new ChapCredentials("alice", ChapSecret.of("not-her-secret")))) {
      assertThat(right.status()).isEqualTo(LoginStatus.SUCCESS);
      assertThat(right.sendTargets()).contains(TARGET);
      assertThat(wrong.status()).isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
    }
  }

  @Test
  void aDenialListsTheKeptSessionsAndEndsThemIfAsked() throws Exception {
    String denied = "iqn.2026-11.com.example:leaver";
    try (RawLogin leaver = RawLogin.to(cluster.server(2).portal(), TARGET, denied, 9, ALICE);
        RawLogin other = login(1, 10, ALICE)) {
      assertThat(other.status()).isEqualTo(LoginStatus.SUCCESS);
      String told =
          cluster.sandrift("access", "deny", "guarded", "--initiator", denied, "--keep-sessions");
      assertThat(told).contains("Still there", denied + " from 127.0.0.1");
      assertThat(told).doesNotContain(HOST);
      assertThat(leaver.isClosedWithin(500)).isFalse();
      JsonNode ended =
          JSON.readTree(
              cluster.sandrift(
                  "access",
                  "deny",
                  "guarded",
                  "--initiator",
                  denied,
                  "--disconnect",
                  "-o",
                  "json"));
      assertThat(ended.path("disconnected").findValuesAsText("client")).containsExactly(denied);
      assertThat(ended.path("sessions")).isEmpty();
      assertThat(leaver.isClosedWithin(20_000)).isTrue();
      assertThat(other.isClosedWithin(500)).isFalse();
    }
  }
}
