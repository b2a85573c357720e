package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a login is allowed holds for as long as its session. One server. */
@Tag("S12")
@Tag("long")
class AdmissionIT {
  private static final String HOST = "iqn.2026-11.com.example:host1";

  @TempDir private static Path directory;
  private static RestartableNode server;

  @BeforeAll
  static void start() throws Exception {
    server = new RestartableNode(directory.resolve("a"), "a", "");
    server.start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void aSessionThatOutlivesItsRuleKeepsAnAttachmentOut() throws Exception {
    try (RawLogin old = RawLogin.to(server.portal, create("outlived"), HOST)) {
      assertThat(old.status()).isEqualTo(LoginStatus.SUCCESS);
      server.run("access close outlived --keep-sessions");

      assertThat(server.run(ExitCode.CONFLICT, "attachment create outlived node")).contains(HOST);
    }
  }

  @Test
  void aLoginThatBeganBeforeAnAttachmentFails() throws Exception {
    try (RawLogin late = RawLogin.begun(server.portal, create("begun"), HOST)) {
      server.run("attachment create begun node");

      assertThat(late.finish()).isNotEqualTo(LoginStatus.SUCCESS);
    }
  }

  @Test
  void aLoginThatBeganBeforeItsDisconnectionEnds() throws Exception {
    try (RawLogin late = RawLogin.begun(server.portal, create("denied"), HOST)) {
      server.run("access close denied --disconnect");
      late.finish();

      assertThat(late.isClosedWithin(10_000)).isTrue();
    }
  }

  @Test
  void anExclusivelyAttachedVolumeIsExportedButNotImported() throws Exception {
    create("taken");
    server.run("attachment create taken node");
    Path image = directory.resolve("taken.raw");

    server.run("volume export taken --to " + image);

    assertThat(Files.size(image)).isEqualTo(1 << 20);
    assertThat(
            server.run(ExitCode.CONFLICT, "volume import taken --from " + image + " --overwrite"))
        .contains("attachment delete taken node");
  }

  @Test
  void theCacheModeReachesTheModePage() throws Exception {
    try (RawLogin host = RawLogin.to(server.portal, create("cached"), HOST)) {
      await().until(() -> cachingFlags(host) == 0);

      server.run("volume set cached --cache-mode write-back");
      await().until(() -> cachingFlags(host) == 0x04);

      server.run("volume set cached --cache-mode write-through");

      await().until(() -> cachingFlags(host) == 0);
      assertThat(server.run("volume show cached")).containsPattern("Cache mode +write-through");
    }
  }

  private static int cachingFlags(RawLogin host) throws IOException {
    byte[] page = host.read("1a 08 08 00 18 00", 24);
    return page.length == 0 ? -1 : page[6];
  }

  /** Returns the target. */
  private static String create(String volume) {
    server.run("volume create " + volume + " --size 1MiB");
    return VolumeName.TARGET_PREFIX + volume;
  }
}
