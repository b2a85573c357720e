package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SharedCluster;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a session when a change of the volume's access revokes its login. */
@Tag("security")
class RevocationIT {

  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final int TIMEOUT_MILLIS = 20_000;

  @RegisterExtension static final SharedCluster SHARED = new SharedCluster();
  @TempDir static Path files;
  private String volume = "";

  @BeforeAll
  static void writeSecrets() throws IOException {
    for (String name : new String[] {"old", "new", "target", "other-target"}) {
      Path file = Files.writeString(files.resolve(name), secret(name));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
  }

  private static String secret(String name) {
    return "the-revocable-secret-" + name;
  }

  @BeforeEach
  void createVolume() throws Exception {
    volume = SHARED.newVolume();
  }

  /** VOLUME and FILES stand for the test's volume, and the directory of the secrets. */
  private String run(int exitCode, String command) {
    return Sandrift.runHere(
        SHARED.running().liveAdmin(),
        exitCode,
        command.replace("VOLUME", volume).replace("FILES", files.toString()));
  }

  private String run(String command) {
    return run(ExitCode.OK, command);
  }

  private RawLogin logIn() throws Exception {
    return listed(RawLogin.to(portal(), VolumeName.TARGET_PREFIX + volume, HOST, 1));
  }

  private RawLogin logIn(String initiator, String user) throws Exception {
    ChapCredentials credentials = new ChapCredentials(user, ChapSecret.of(secret("old")));
    return listed(
        RawLogin.to(portal(), VolumeName.TARGET_PREFIX + volume, initiator, 1, credentials));
  }

  private RawLogin logInAsAnn() throws Exception {
    run("access chap VOLUME --user ann --secret-file FILES/old");
    return logIn(HOST, "ann");
  }

  private static String portal() {
    return SHARED.running().server(2).portal();
  }

  private RawLogin listed(RawLogin login) {
    assertThat(login.status()).isEqualTo(LoginStatus.SUCCESS);
    await().atMost(Sandrift.DEADLINE).until(() -> !session().isMissingNode());
    return login;
  }

  private JsonNode session() throws Exception {
    return Json.MAPPER
        .readTree(SHARED.running().get(SHARED.running().server(1), "/v1/sessions?volume=" + volume))
        .path("sessions")
        .path(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "access deny VOLUME --initiator " + HOST,
        "access close VOLUME",
        "access chap VOLUME --user ann --secret-file FILES/old"
      })
  void aChangeThatRevokesASessionNeedsAChoice(String change) throws Exception {
    try (RawLogin host = logIn()) {
      String before = run("access list VOLUME");

      assertThat(run(ExitCode.CONFLICT, change)).contains(HOST, "--disconnect", "--keep-sessions");

      assertThat(run("access list VOLUME")).isEqualTo(before);
      assertThat(host.isClosedWithin(1)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "access chap VOLUME --user ann --secret-file FILES/new",
        "access chap VOLUME --user ann --remove",
        "access chap VOLUME --user ann --initiator iqn.2026-11.com.example:host2",
        "access chap VOLUME --user disk --mutual --secret-file FILES/other-target",
        "access forget VOLUME --initiator " + HOST
      })
  void aRevokedSessionOfAChapUserIsEndedOnRequest(String change) throws Exception {
    run("access allow VOLUME --initiator " + HOST);
    run("access close VOLUME");
    run("access chap VOLUME --user bob --secret-file FILES/new");
    run("access chap VOLUME --user disk --mutual --secret-file FILES/target");
    try (RawLogin host = logInAsAnn()) {
      run(ExitCode.CONFLICT, change);

      assertThat(run(change + " --disconnect")).containsPattern("Disconnected +" + HOST);
      assertThat(host.isClosedWithin(TIMEOUT_MILLIS)).isTrue();
    }
  }

  @Test
  void changesThatLeaveALoginValidNeedNoChoice() throws Exception {
    try (RawLogin host = logInAsAnn()) {
      run("access chap VOLUME --user ann --secret-file FILES/old --initiator " + HOST);
      run("access chap VOLUME --user bob --secret-file FILES/new");
      run("access deny VOLUME --initiator iqn.2026-11.com.example:host2");

      assertThat(session().has("loginRefusal")).isFalse();
      assertThat(host.isClosedWithin(1)).isFalse();
    }
  }

  @Test
  void aSessionThatWasKeptWithItsOldSecretCanBeEndedLater() throws Exception {
    String change = "access chap VOLUME --user ann --secret-file FILES/new";
    try (RawLogin host = logInAsAnn()) {
      run(change + " --keep-sessions");
      run(ExitCode.CONFLICT, change);

      run(change + " --disconnect");

      assertThat(host.isClosedWithin(TIMEOUT_MILLIS)).isTrue();
    }
  }

  @Test
  void anActiveHostsAttachmentGetsNoOtherSecret() throws Exception {
    String create = "attachment create VOLUME node --secret-file FILES/";
    JsonNode attached = Json.MAPPER.readTree(run(create + "old -o json"));
    try (RawLogin host =
        logIn(attached.path("initiator").asText(), attached.path("chapUser").asText())) {
      run(create + "old");
      host.sendNop();

      assertThat(run(ExitCode.CONFLICT, create + "new")).contains("attachment delete");
    }
  }

  @Test
  @Tag("S8")
  void aKeptSessionIsNotMoved() throws Exception {
    try (RawLogin host = logInAsAnn()) {
      run("access chap VOLUME --user ann --secret-file FILES/new --keep-sessions");
      String id = session().path("id").asText();
      String to = session().path("server").asText().equals("server-1") ? "server-2" : "server-1";

      assertThat(run(ExitCode.CONFLICT, "session move " + id + " --to " + to))
          .contains("CHAP", "session disconnect " + id);
      assertThat(host.isClosedWithin(1)).isFalse();
    }
  }

  @Test
  @Tag("S8")
  @Tag("gate")
  void aDrainLeavesAKeptSessionAndSaysWhy() throws Exception {
    try (RawLogin host = logIn()) {
      run("access close VOLUME --keep-sessions");
      String server = session().path("server").asText();
      try {
        assertThat(run(ExitCode.CONFLICT, "server may-stop " + server)).contains(HOST);
        assertThat(run(ExitCode.CONFLICT, "server drain " + server))
            .contains(HOST, "keeps the host out");
        // A drain takes a step each second.
        assertThat(host.isClosedWithin(2500)).isFalse();
      } finally {
        run("server undrain " + server);
      }
    }
  }
}
