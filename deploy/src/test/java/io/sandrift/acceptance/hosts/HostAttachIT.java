package io.sandrift.acceptance.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.LoopDisks;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.deploy.host.HostCommand;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LocalHost;
import io.sandrift.load.json.Json;
import io.sandrift.server.recovery.CatalogCheck.Result;
import io.sandrift.volume.cli.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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

  private static final Host REAL = new LocalHost();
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
    Tool.require("qemu-storage-daemon", "qemu-system-common");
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
    for (TestHost host : List.of(one, two)) {
      REAL.run(Duration.ofSeconds(30), List.of("umount", host.point.toString()));
      REAL.run(Duration.ofSeconds(30), List.of("chattr", "-i", host.point.toString()));
      host.disks.close();
    }
  }

  @Test
  @Tag("main-path")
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

    assertThat(one.mount(1, "--format", "ext4")).contains("has data");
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

    TestHost() throws IOException {
      Files.createDirectories(root.resolve("run/systemd/system"));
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
      StringWriter said = new StringWriter();
      int ended =
          HostCommand.commandLine(this, disks, root)
              .setExecutionExceptionHandler(CommandFailure.handler())
              .setOut(new PrintWriter(said))
              .setErr(new PrintWriter(said))
              .execute(
                  Stream.concat(
                          Stream.of(command, volume, "--admin", cluster.server(1).admin()),
                          Stream.of(options))
                      .toArray(String[]::new));
      assertThat(ended).as("%s", said).isEqualTo(exitCode);
      return said.toString();
    }

    @Override
    public Result run(Duration limit, List<String> command) {
      return List.of("systemctl", "sync").contains(command.get(0))
          ? new Result(0, "", "")
          : REAL.run(limit, command);
    }

    @Override
    public Result runBeside(String daemon, Duration limit, List<String> command) {
      return new Result(daemon.equals("iscsid") ? 0 : 127, "", "");
    }

    @Override
    public Optional<String> read(String path) {
      return REAL.read(path);
    }

    @Override
    public List<String> list(String path) {
      return REAL.list(path);
    }
  }
}
