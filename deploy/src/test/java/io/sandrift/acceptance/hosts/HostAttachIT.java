package io.sandrift.acceptance.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.LoopDisks;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.deploy.host.HostCommand;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.server.recovery.CatalogCheck.Result;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code sandrift host} with a real server, CHAP, file systems and mounts. Needs root. Linux's
 * initiator and systemd are left to deploy/bench/getting-started.
 */
@Tag("long")
class HostAttachIT {

  private static final Host REAL = new LinuxSystem();
  private static final String FSTAB = "# the system\nUUID=1 / ext4 defaults 0 1\n";

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static int volumes;

  private String volume;
  private TestHost one;
  private TestHost two;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(
        System.getProperty("user.name").equals("root")
            && Files.exists(Path.of("/dev/fuse"))
            && Files.exists(Path.of("/dev/loop-control")),
        "needs root, FUSE and loop devices");
    Program.QEMU.require();
    Program.QEMU_DAEMON.require();
    Program.E2FSPROGS.require();
    Program.XFSPROGS.require();
    cluster = RunningCluster.start(1, Files.createDirectory(directory.resolve("servers")));
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void createVolume() throws IOException {
    volume = "v" + ++volumes;
    admin("volume create " + volume + " --size 32MiB");
    one = new TestHost();
    two = new TestHost();
  }

  @AfterEach
  void unmount() {
    for (TestHost host : List.of(two, one)) {
      REAL.run(Duration.ofSeconds(30), List.of("umount", host.point.toString()));
      REAL.run(Duration.ofSeconds(30), List.of("chattr", "-i", host.point.toString()));
      host.mapper.close();
      host.disks.close();
    }
  }

  @Test
  void filesMoveWithTheVolumeToAnotherHost() throws IOException {
    one.mount(0, "--format", "ext4");
    Files.writeString(one.point.resolve("file"), "kept");
    one.sandrift(0, "detach");

    two.mount(0, "--format", "ext4");

    assertThat(two.point.resolve("file")).hasContent("kept");
  }

  @Test
  void detachRemovesWhatRepeatedAttachesHaveAddedOnce() throws IOException {
    one.mount(0, "--format", "ext4");
    one.sandrift(0, "attach");
    assertThat(one.fstab).content().startsWith(FSTAB).containsOnlyOnce("my\\040data ext4 ");
    assertThat(one.units).isNotEmptyDirectory();

    one.sandrift(0, "detach");

    assertThat(one.fstab).hasContent(FSTAB);
    assertThat(one.units).isEmptyDirectory();
    assertThat(one.disks.all()).isEmpty();
    assertThat(attachedHosts()).isEmpty();
    one.sandrift(3, "detach");
  }

  @Test
  void attachExplainsTheHostsName() {
    assertThat(one.sandrift(0, "attach"))
        .containsPattern("Known as +\\S*[0-9a-f]{6}: its name, and a random suffix");
  }

  @Test
  void aSecondMachineOfTheSameNameIsRefused() {
    one.sandrift(0, "attach");

    assertThat(two.sandrift(4, "attach")).contains("can't be shared");
  }

  @Test
  void aCloneOfTheHostNeitherUsesNorEndsItsAttachment() throws IOException {
    one.sandrift(0, "attach");
    REAL.run("cp", "-a", one.root + "/var", two.root.toString());
    Files.writeString(two.root.resolve("etc/machine-id"), "another");

    assertThat(two.sandrift(4, "attach")).contains("is a copy of");
    two.sandrift(0, "detach");

    assertThat(attachedHosts()).hasSize(1);
  }

  @Test
  void dataWithoutAFileSystemAreNeverFormatted() throws IOException {
    one.sandrift(0, "attach");
    try (RandomAccessFile device = new RandomAccessFile(one.device(), "rwd")) {
      device.seek(20 << 20);
      device.write(7);
    }

    assertThat(one.mount(1, "--format", "ext4")).contains("has data").doesNotContain("repeat");
    assertThat(one.mount(1)).contains("has data").doesNotContain("add --format");
  }

  @Test
  void aFailedFormattingCanBeRepeated() {
    one.failsFormatting = true;
    assertThat(one.mount(1, "--format", "ext4")).contains("a repeat may succeed");
    one.failsFormatting = false;

    one.mount(0, "--format", "ext4");
  }

  @Test
  void aBlankVolumeIsFormattedOnlyIfAsked() {
    assertThat(one.mount(1)).contains("add --format");
  }

  @Test
  void aDiskThatAProgramHasOpenStaysAttached() throws IOException {
    one.sandrift(0, "attach");
    RandomAccessFile device = new RandomAccessFile(one.device(), "r");
    try (device) {
      assertThat(one.sandrift(4, "detach")).contains("process " + ProcessHandle.current().pid());
    }

    assertThat(attachedHosts()).hasSize(1);
  }

  @Test
  void aDiskThatIsMountedElsewhereStaysAttached() throws IOException {
    one.mount(0, "--format", "ext4");
    REAL.run("mount", one.device(), Files.createDirectory(two.point).toString());

    String said = one.sandrift(4, "detach");

    REAL.run("umount", two.point.toString());
    assertThat(said).contains("used by a mount");
  }

  @Test
  void aHostThatWasShutOutMustDetachFirst() throws IOException {
    one.sandrift(0, "attach");
    admin("attachment delete " + volume + " " + attachedHosts().get(0));

    assertThat(one.sandrift(4, "attach")).contains("was taken from this host");
  }

  @Test
  void aDirectoryWithFilesIsNotHidden() throws IOException {
    Files.createDirectories(one.point.resolve("old"));

    assertThat(one.mount(4, "--format", "ext4")).contains("would hide");
    assertThat(attachedHosts()).isEmpty();
  }

  @Test
  void aDirectoryOfAnotherLineInFstabIsRefused() throws IOException {
    Files.writeString(one.fstab, "UUID=2\t" + one.root + "/my\\040data/ xfs noauto 0 0\n");

    assertThat(one.mount(4, "--format", "ext4")).contains("mounts something else");
  }

  @Test
  void aSharedVolumeIsNeverMountedForWriting() {
    one.mount(2, "--shared");
    one.sandrift(0, "attach", "--shared");

    one.mount(4, "--format", "ext4");
  }

  @Test
  void aMultipathVolumeNeedsMultipathd() throws IOException {
    admin("volume set " + volume + " --multipath");

    assertThat(one.sandrift(1, "attach")).contains("install multipath-tools");
    assertThat(attachedHosts()).isEmpty();
  }

  @Test
  void aTokenIsAllThatAHostNeedsFromAttachToDetach() throws IOException {
    one.alone(0, "attach", token(""), "--format=ext4", "--mount=" + one.point);
    one.alone(0, "attach", volume);

    one.alone(0, "detach", volume);

    assertThat(attachedHosts()).isEmpty();
  }

  @Test
  void aTokenMayComeFromStandardInput() throws IOException {
    one.withInput(token("") + "\n", 0, "attach", "-");

    assertThat(attachedHosts()).hasSize(1);
  }

  @Test
  void anotherSecretOnStandardInputIsRefusedAndNotShown() {
    assertThat(one.withInput("secret\n", 2, "attach", "-"))
        .contains("holds no token")
        .doesNotContain("secret");
  }

  @Test
  void onlyTheFirstAttachReportsAChange() throws IOException {
    assertThat(one.reportsChange()).isTrue();
    assertThat(one.reportsChange()).isFalse();
  }

  @Test
  void aRepeatThatMountsAgainReportsAChange() throws IOException {
    one.mount(0, "--format", "ext4");
    REAL.run("umount", one.point.toString());

    assertThat(one.reportsChange()).isTrue();
  }

  @Test
  void aRepeatThatRestoresTheLineInFstabReportsAChange() throws IOException {
    one.mount(0, "--format", "ext4");
    Files.writeString(one.fstab, FSTAB);

    assertThat(one.reportsChange()).isTrue();
  }

  @Test
  void aTokenMayBeBrokenByASpace() {
    String token = token("");

    one.alone(0, "attach", token.substring(0, 40), token.substring(40));
  }

  @Test
  void aVolumeIsRolledBackBetweenDetachAndAttach() {
    one.alone(0, "attach", token(""), "--format=ext4", "--mount=" + one.point);
    admin("snapshot create " + volume + ":monday");
    one.alone(0, "detach", volume);

    admin("snapshot rollback " + volume + ":monday --yes");

    one.alone(0, "attach", token(""), "--mount=" + one.point);
  }

  @Test
  void aTokenWorksOnce() {
    String token = token(" --shared");
    one.alone(0, "attach", token);

    assertThat(two.alone(6, "attach", token)).contains("has been used");
    assertThat(two.stored()).as("would keep an admin's token from being used").doesNotExist();
  }

  @Test
  void aTokenOutlastsARefusal() {
    String token = token("");
    one.alone(0, "attach", token(""));
    two.alone(4, "attach", token);
    one.alone(0, "detach", volume);

    two.alone(0, "attach", token);
  }

  @Test
  void aHostSaysThatItLeavesASecondTokenUnused() {
    one.alone(0, "attach", token(""));

    assertThat(one.alone(0, "attach", token(""))).contains("stays valid");
  }

  @Test
  void aHostThatGotNoAnswerAsksAgain() throws IOException {
    one.alone(0, "attach", token(""));
    ObjectNode stored = (ObjectNode) Json.MAPPER.readTree(one.stored().toFile());
    Json.MAPPER.writeValue(one.stored().toFile(), stored.without("login"));

    one.alone(0, "attach", volume);

    String holder = "\"host " + attachedHosts().get(0) + "\"";
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(admin("audit -o json")).contains(holder));
  }

  @Test
  void anExpiredTokenIsRefused() {
    HostToken token = HostToken.parse(token(" --expires 1s"));
    AdminClient host = client(token, token.bearer());

    // While the token lasts, this request is refused for its lack of a secret.
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> status(() -> host.put(attachments() + "/h", ApiRequest.empty())) == 401);
  }

  @Test
  void aTokenGivesNothingButItsOwnKindOfAttachment() {
    HostToken token = HostToken.parse(token(" --shared --read-only"));
    AdminClient host = client(token, token.bearer());
    admin("attachment create " + volume + " other --shared --read-only");
    admin("volume create " + volume + "-next --size 1MiB");
    ObjectNode body =
        Json.MAPPER
            .createObjectNode()
            .put("exclusive", false)
            .put("readOnly", true)
            .put("secret", "x".repeat(16));

    assertThat(
            status(
                () ->
                    host.put(
                        attachments() + "/h",
                        new ApiRequest.Verbatim(body.deepCopy().put("readOnly", false)))))
        .isEqualTo(403);
    assertThat(status(() -> host.put(attachments() + "/other", new ApiRequest.Verbatim(body))))
        .isEqualTo(409);
    assertThat(
            status(
                () ->
                    host.put(
                        "/v1/volumes/" + volume + "-next/attachments/h",
                        new ApiRequest.Verbatim(body))))
        .isEqualTo(401);
    assertThat(status(() -> host.delete(attachments() + "/other"))).isEqualTo(401);
  }

  @Test
  void aHostKeepsOnlyTheRightToItsOwnAttachment() throws IOException {
    String token = token(" --shared");
    one.alone(0, "attach", token);
    admin("attachment create " + volume + " other --shared");
    String secret = Json.MAPPER.readTree(one.stored().toFile()).path("secret").asText();
    AdminClient host = client(HostToken.parse(token), secret);
    String own = attachments() + "/" + attachedHosts().get(0);
    ObjectNode same = Json.MAPPER.createObjectNode().put("exclusive", false).put("secret", secret);

    assertThat(host.get(attachments()).findValuesAsText("host"))
        .containsExactly(attachedHosts().get(0));
    assertThat(status(() -> host.delete(attachments() + "/other"))).isEqualTo(401);
    assertThat(status(() -> host.put(attachments() + "/more", ApiRequest.empty()))).isEqualTo(401);
    assertThat(status(() -> host.delete("/v1/volumes/" + volume))).isEqualTo(401);
    assertThat(
            status(
                () ->
                    host.put(own, new ApiRequest.Verbatim(same.deepCopy().put("exclusive", true)))))
        .isEqualTo(403);
    assertThat(
            status(
                () ->
                    host.put(
                        own,
                        new ApiRequest.Verbatim(same.deepCopy().put("secret", "x".repeat(16))))))
        .isEqualTo(403);
  }

  @Test
  void aHostsRightEndsWithItsAttachment() throws IOException {
    String token = token("");
    one.alone(0, "attach", token);
    admin("attachment delete " + volume + " " + attachedHosts().get(0));

    assertThat(one.alone(4, "attach", token)).contains("was taken from this host");
  }

  @Test
  void aSnapshotGivesAFileBackBesideItsMountedVolume() throws IOException {
    one.mount(0, "--format", "ext4");
    Files.writeString(one.point.resolve("file"), "monday");
    // Unlike a sync, this takes the file out of the journal.
    REAL.run("mount", "-o", "remount,ro", one.point.toString());
    REAL.run("mount", "-o", "remount,rw", one.point.toString());
    admin("snapshot create " + volume + ":monday");
    Files.delete(one.point.resolve("file"));
    String server = "--admin=" + cluster.server(1).admin();

    one.alone(0, "attach", volume + ":monday", "--mount=" + two.point, server);

    assertThat(two.point.resolve("file")).hasContent("monday");
    assertThat(Files.isWritable(two.point)).isFalse();
    assertThat(one.sandrift(4, "detach")).contains("a snapshot uses");
    one.alone(0, "detach", volume + ":monday", server);
    assertThat(attachedHosts()).hasSize(1);
  }

  @Test
  void aMountedSnapshotHasTheFilesThatAreOnlyInItsJournal() throws IOException {
    String server = "--admin=" + cluster.server(1).admin();
    String snapshot = snapshotWithAFileInItsJournal();

    one.alone(0, "attach", snapshot, "--mount=" + two.point, server);

    assertThat(two.point.resolve("file")).hasContent("synced");
    assertThat(Files.isWritable(two.point)).isFalse();
    one.alone(0, "detach", snapshot, server);
    assertThat(two.point).isEmptyDirectory();
    assertThat(one.mapper.isEmpty()).isTrue();
  }

  @Test
  void aSnapshotIsNotMountedIfItsJournalCannotBeReplayed() throws IOException {
    String server = "--admin=" + cluster.server(1).admin();
    String snapshot = snapshotWithAFileInItsJournal();
    one.mapper.isInstalled = false;

    assertThat(one.alone(1, "attach", snapshot, "--mount=" + two.point, server))
        .contains("attach a clone");
  }

  private String snapshotWithAFileInItsJournal() throws IOException {
    one.mount(0, "--format", "ext4");
    Path file = Files.writeString(one.point.resolve("file"), "synced");
    REAL.run("sync", file.toString(), one.point.toString());
    admin("snapshot create " + volume + ":monday");
    return volume + ":monday";
  }

  @Test
  void aHostWithATokenGetsOnlyPublishedSnapshots() {
    one.alone(0, "attach", token(""));
    admin("snapshot create " + volume + ":monday");
    assertThat(one.alone(3, "attach", volume + ":monday")).contains("snapshot publish");
    admin("snapshot publish " + volume + ":monday");

    one.alone(0, "attach", volume + ":monday");
  }

  @Test
  void aDeletedVolumeIsDetachedWithoutWaiting() {
    one.sandrift(0, "attach");
    admin("volume delete " + volume + " --disconnect --yes");
    one.disks.isUp = false;

    one.sandrift(0, "detach");
  }

  @Test
  void aRenewalReplacesTheUnitOfAnEarlierVersion() throws IOException {
    one.sandrift(0, "attach");
    Path unit = Files.writeString(one.units.resolve("sandrift-volume-" + volume + ".service"), "");

    one.alone(0, "unit", volume, "--renew");

    // An upgrade of open-iscsi restarts iscsid, which must not reach the mount.
    assertThat(unit)
        .content()
        .contains("PartOf=open-iscsi.service")
        .doesNotContainPattern("(PartOf|Requires|BindsTo)=.*iscsid");
  }

  @Test
  void aRestartedUnitAsksForItsMount() {
    one.mount(0, "--format", "ext4");

    one.alone(0, "unit", volume);

    assertThat(one.lastSystemctl)
        .containsExactly("systemctl", "start", "--no-block", "--", one.point.toString());
  }

  private String token(String options) {
    return admin("attachment token " + volume + options)
        .lines()
        .filter(HostToken::looksLikeToken)
        .findAny()
        .orElseThrow();
  }

  private String attachments() {
    return "/v1/volumes/" + volume + "/attachments";
  }

  private static AdminClient client(HostToken token, String bearer) {
    return AdminClient.trusting(token.cluster().servers().get(0), bearer, token.cluster().tls());
  }

  /** Repeated wrong tokens get 429 in place of 401. */
  private static int status(ThrowingCallable request) {
    int status = ((AdminClient.Refused) catchThrowable(request).getCause()).status();
    return status == 429 ? 401 : status;
  }

  private List<String> attachedHosts() throws IOException {
    return Json.MAPPER
        .readTree(admin("attachment list " + volume + " -o json"))
        .findValuesAsText("host");
  }

  private static String admin(String command) {
    return Sandrift.runHere(cluster.server(1).admin(), 0, command);
  }

  /** This machine with an /etc of its own, and without its daemons. */
  private final class TestHost implements Host {
    final Path root = Files.createTempDirectory(directory, "host");
    final Path units = Files.createDirectories(root.resolve("etc/systemd/system"));
    final Path fstab = Files.writeString(root.resolve("etc/fstab"), FSTAB);
    final Path point = root.resolve("my data");
    final LoopDisks disks = new LoopDisks(root);
    final CopyingMapper mapper = new CopyingMapper(root);
    List<String> lastSystemctl = List.of();
    boolean failsFormatting;

    TestHost() throws IOException {
      Files.createDirectories(root.resolve("run/systemd/system"));
    }

    Path stored() {
      return root.resolve("var/lib/sandrift-host/" + volume + ".json");
    }

    String device() {
      return disks.all().get(0).path();
    }

    String mount(int exitCode, String... options) {
      return sandrift(
          exitCode,
          "attach",
          Stream.concat(Stream.of("--mount=" + point), Stream.of(options)).toArray(String[]::new));
    }

    String sandrift(int exitCode, String command, String... options) {
      return alone(
          exitCode,
          Stream.concat(
                  Stream.of(command, volume, "--admin", cluster.server(1).admin()),
                  Stream.of(options))
              .toArray(String[]::new));
    }

    boolean reportsChange() throws IOException {
      String said = mount(0, "--format=ext4", "--output=json");
      return Json.MAPPER.readTree(said.substring(said.indexOf('{'))).get("changed").asBoolean();
    }

    String withInput(String input, int exitCode, String... words) {
      InputStream usual = System.in;
      System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
      try {
        return alone(exitCode, words);
      } finally {
        System.setIn(usual);
      }
    }

    /** Without the address of a server. */
    String alone(int exitCode, String... words) {
      StringWriter said = new StringWriter();
      int ended =
          HostCommand.commandLine(this, disks, root)
              .setExecutionExceptionHandler(CommandFailure.handler())
              .setOut(new PrintWriter(said))
              .setErr(new PrintWriter(said))
              .execute(words);
      assertThat(ended).as("%s", said).isEqualTo(exitCode);
      return said.toString();
    }

    @Override
    public Result run(Duration limit, List<String> command) {
      if (failsFormatting && command.get(0).equals("mkfs.ext4") && !command.contains("-V")) {
        return REAL.run(
            limit,
            List.of("sh", "-c", "echo half | dd conv=notrunc,fsync of=" + device() + "; exit 1"));
      }
      if (command.contains("dmsetup")) {
        return mapper.run(command);
      }
      if (command.get(0).equals("systemctl")) {
        lastSystemctl = command;
      }
      return List.of("systemctl", "sync").contains(command.get(0))
          ? new Result(0, "", "")
          : REAL.run(limit, command);
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      return new Result(daemon.equals("iscsid") ? 0 : 127, "", "");
    }

    @Override
    public Optional<String> read(String path) {
      return mapper.read(path).or(() -> REAL.read(path));
    }

    @Override
    public List<String> list(String path) {
      return REAL.list(path);
    }
  }
}
