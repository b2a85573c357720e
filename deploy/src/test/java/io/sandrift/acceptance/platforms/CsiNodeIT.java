package io.sandrift.acceptance.platforms;

import static io.sandrift.acceptance.platforms.CsiClient.ONE_POD;
import static io.sandrift.acceptance.platforms.CsiClient.READERS;
import static io.sandrift.acceptance.platforms.CsiClient.WRITER;
import static io.sandrift.acceptance.platforms.CsiClient.block;
import static io.sandrift.acceptance.platforms.CsiClient.claim;
import static io.sandrift.acceptance.platforms.CsiClient.fromSnapshot;
import static io.sandrift.acceptance.platforms.CsiClient.mount;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status.Code;
import io.sandrift.acceptance.LoopDisks;
import io.sandrift.deploy.csi.node.NodeService;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.NodeGrpc;
import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.load.Program;
import io.sandrift.server.recovery.CatalogCheck.Result;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node's calls with real file systems and mounts, on volumes of a real server. Needs root. */
@Tag("long")
class CsiNodeIT {

  private static final long MIB = 1 << 20;
  private static final String NODE = "worker";
  private static final Host HOST = new LinuxSystem();

  @TempDir static Path directory;
  private static CsiCluster cluster;
  private static CsiClient controller;
  private static LoopDisks disks;
  private static GrpcEndpoint endpoint;
  private static CsiClient node;

  /**
   * The next program whose name begins so runs, and then counts as failed, as if the driver had
   * died.
   */
  private static volatile String interrupted = "none";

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
    cluster = new CsiCluster(directory);
    controller = cluster.controller;
    disks = new LoopDisks(directory);
    endpoint = new GrpcEndpoint();
    new NodeService(
            NODE,
            new InterruptibleHost(),
            disks,
            directory.toString(),
            Optional.of(new ChapKey(CsiCluster.KEY)))
        .serve(endpoint);
    node = new CsiClient(directory.resolve("node.sock"));
    endpoint.listen(directory.resolve("node.sock"));
  }

  @AfterAll
  static void stop() throws Exception {
    if (endpoint != null) {
      node.close();
      endpoint.close();
      HOST.run("findmnt", "--raw", "--noheadings", "--output", "TARGET")
          .lines()
          .filter(point -> point.startsWith(directory + "/k8s-"))
          .forEach(point -> HOST.run("umount", "--lazy", point));
      disks.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Growing a mounted ext4 needs CAP_SYS_RESOURCE, which root lacks in many containers. */
  @ParameterizedTest
  @CsvSource({"ext4, 64", "xfs, 640"})
  void aCloneIsMountedBesideItsOriginWithItsFilesAndSize(String type, long mebibytes)
      throws Exception {
    Csi.VolumeCapability use = mount(type, WRITER);
    String origin = controller.create(claim(type, 64 * MIB, use));
    Files.writeString(publish(origin, use).resolve("file"), "kept");
    HOST.run("sync", "--file-system", pod(origin).toString());

    String clone =
        controller.create(
            claim(type + "-clone", mebibytes * MIB, use)
                .setVolumeContentSource(fromSnapshot(controller.snapshot(origin, type))));

    assertThat(publish(clone, use).resolve("file")).hasContent("kept");
    assertThat(
            node.call(NodeGrpc.getNodeGetVolumeStatsMethod(), at(clone, pod(clone)))
                .getUsage(0)
                .getTotal())
        .isGreaterThan(mebibytes * MIB * 3 / 4);
    remove(clone);
    remove(origin);
    assertThat(HOST.read("/proc/self/mountinfo").orElseThrow())
        .doesNotContain(directory + "/" + origin);
  }

  @Test
  void dataWithoutAFileSystemAreNeverFormatted() throws Exception {
    String id = controller.create(claim("raw", 64 * MIB, block(WRITER)));
    try (RandomAccessFile device =
        new RandomAccessFile(publish(id, block(WRITER)).toFile(), "rwd")) {
      device.seek(32 * MIB);
      device.write(7);
    }
    remove(id);

    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(),
        staging(id, mount("ext4", WRITER)),
        Code.FAILED_PRECONDITION,
        "has data");
    remove(id);
  }

  @Test
  void aReadOnlyPublicationKeepsTheFlagsOfItsClass() {
    Csi.VolumeCapability plain = mount("ext4", WRITER);
    Csi.VolumeCapability use =
        plain.toBuilder()
            .setMount(plain.getMount().toBuilder().addMountFlags("noexec,nosuid,nodev"))
            .build();
    String id = controller.create(claim("flags", 16 * MIB, use));
    node.call(NodeGrpc.getNodeStageVolumeMethod(), staging(id, use));

    node.twice(
        NodeGrpc.getNodePublishVolumeMethod(),
        publishing(id, use).toBuilder().setReadonly(true).build());

    assertThat(HOST.run("findmnt", "-no", "VFS-OPTIONS", pod(id).toString()))
        .startsWith("ro,nosuid,nodev,noexec");
    remove(id);
  }

  @Test
  void aWritableRawVolumeThatIsPublishedReadOnlyCannotBeWritten() {
    Csi.VolumeCapability use = block(WRITER);
    String id = controller.create(claim("raw-read-only", 16 * MIB, use));
    node.call(NodeGrpc.getNodeStageVolumeMethod(), staging(id, use));

    node.twice(
        NodeGrpc.getNodePublishVolumeMethod(),
        publishing(id, use).toBuilder().setReadonly(true).build());

    assertThat(HOST.run("blockdev", "--getro", "--getsize64", pod(id).toString()).lines())
        .containsExactly("1", Long.toString(16 * MIB));
    String disk = disks.find(HostDisks.keyOf(id)).orElseThrow().path();
    node.twice(NodeGrpc.getNodeUnpublishVolumeMethod(), at(id, pod(id)));
    assertThat(HOST.run("losetup", "--associated", disk)).isEmpty();
    remove(id);
  }

  @Test
  void anExt4WithErrorsIsRepairedBeforeItIsMounted() {
    String id = damagedExt4("repaired", "ssv free_blocks_count 1");

    publish(id, mount("ext4", WRITER));

    assertThat(HOST.run("dumpe2fs", "-h", disks.find(HostDisks.keyOf(id)).orElseThrow().path()))
        .doesNotContain("with errors");
    remove(id);
  }

  @Test
  void anExt4WhoseRepairMayLoseFilesIsLeftToAPerson() {
    String id = damagedExt4("broken", "clri <2>");

    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(),
        staging(id, mount("ext4", WRITER)),
        Code.FAILED_PRECONDITION,
        "run 'e2fsck");
    remove(id);
  }

  /** Makes a file system, runs a command of debugfs on it, and marks it as having errors. */
  private static String damagedExt4(String name, String damage) {
    String id = controller.create(claim(name, 16 * MIB, block(WRITER)));
    String device = publish(id, block(WRITER)).toString();
    HOST.run("mkfs.ext4", "-q", device);
    HOST.run("debugfs", "-w", "-R", damage, device);
    HOST.run("debugfs", "-w", "-R", "ssv state 3", device);
    remove(id);
    return id;
  }

  @Test
  void anotherFileSystemIsNeverReplaced() {
    String id = controller.create(claim("other", 320 * MIB, mount("ext4", WRITER)));
    publish(id, mount("ext4", WRITER));
    remove(id);

    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(),
        staging(id, mount("xfs", WRITER)),
        Code.FAILED_PRECONDITION,
        "ext4");
    remove(id);
  }

  @Test
  void anInterruptedFormatIsRepeatedButAFinishedOneIsNot() throws Exception {
    Csi.VolumeCapability use = mount("ext4", WRITER);
    String id = controller.create(claim("half", 64 * MIB, use));
    interruptFormat(id, use);
    Files.writeString(publish(id, use).resolve("file"), "kept");

    node.call(NodeGrpc.getNodeUnpublishVolumeMethod(), at(id, pod(id)));
    HOST.run("umount", stage(id).toString());

    assertThat(publish(id, use).resolve("file")).hasContent("kept");
    remove(id);
  }

  @Test
  void anInterruptedFormatLeavesTheVolumeBlankForTheNextAttachment() {
    Csi.VolumeCapability use = mount("ext4", WRITER);
    String id = controller.create(claim("left", 64 * MIB, use));
    interruptFormat(id, use);
    remove(id);

    assertThat(publish(id, use).resolve("lost+found")).exists();
    remove(id);
  }

  @Test
  void aFormatThatWasLostWithItsNodeIsRefusedWithAdvice() {
    Csi.VolumeCapability use = mount("ext4", WRITER);
    String id = controller.create(claim("lost", 64 * MIB, use));
    interruptFormat(id, use);
    disks.disconnect(HostDisks.keyOf(id));
    controller.detach(id, NODE);

    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(),
        staging(id, use),
        Code.FAILED_PRECONDITION,
        "delete the claim, and make it anew");
    remove(id);
  }

  @Test
  void aPodNeverGetsTheDirectoryBeneathALostMount() {
    Csi.VolumeCapability use = mount("ext4", WRITER);
    String id = controller.create(claim("beneath", 64 * MIB, use));
    node.call(NodeGrpc.getNodeStageVolumeMethod(), staging(id, use));
    HOST.run("umount", stage(id).toString());

    node.refuses(
        NodeGrpc.getNodePublishVolumeMethod(),
        publishing(id, use),
        Code.FAILED_PRECONDITION,
        "not mounted");
    remove(id);
  }

  @Test
  void aVolumeForOnePodIsPublishedOnce() {
    Csi.VolumeCapability use = mount("ext4", ONE_POD);
    String id = controller.create(claim("once", 64 * MIB, use));
    publish(id, use);

    node.refuses(
        NodeGrpc.getNodePublishVolumeMethod(),
        publishing(id, use).toBuilder().setTargetPath(pod(id) + "2").build(),
        Code.FAILED_PRECONDITION,
        "another pod");
    remove(id);
  }

  @Test
  void readersMountWithoutWriting() throws Exception {
    String id = controller.create(claim("readers", 64 * MIB, mount("ext4", WRITER)));
    Files.writeString(publish(id, mount("ext4", WRITER)).resolve("file"), "kept");
    remove(id);

    Path file = publish(id, mount("ext4", READERS)).resolve("file");
    assertThat(file).hasContent("kept");
    assertThatThrownBy(() -> Files.delete(file)).hasMessageContaining("Read-only");
    remove(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  void aReaderNeverGetsACopyThatLacksItsJournal(String type) throws Exception {
    String origin = controller.create(claim("live-" + type, 320 * MIB, mount(type, WRITER)));
    Files.writeString(publish(origin, mount(type, WRITER)).resolve("file"), "kept");
    HOST.run("sync", pod(origin).resolve("file").toString());
    Csi.VolumeCapability readers = mount(type, READERS);
    String copy =
        controller.create(
            claim("copy-" + type, 320 * MIB, readers)
                .setVolumeContentSource(fromSnapshot(controller.snapshot(origin, "live-" + type))));

    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(),
        staging(copy, readers),
        Code.UNAVAILABLE,
        "replay its journal");
    remove(copy);

    assertThat(publish(copy, mount(type, WRITER)).resolve("file")).hasContent("kept");
    remove(copy);
    assertThat(publish(copy, readers).resolve("file")).hasContent("kept");
    remove(copy);
    remove(origin);
  }

  @Test
  void aFencedMountIsReplacedWhenTheVolumeReturns() throws Exception {
    Csi.VolumeCapability use = mount("ext4", WRITER);
    String id = controller.create(claim("fenced", 64 * MIB, use));
    Files.writeString(publish(id, use).resolve("file"), "kept");
    HOST.run("sync", "--file-system", pod(id).toString());
    controller.detach(id, NODE);

    Files.writeString(publish(id, use).resolve("file"), " and more", StandardOpenOption.APPEND);
    remove(id);
    assertThat(publish(id, use).resolve("file")).hasContent("kept and more");
    remove(id);
  }

  /** Leaves a disk with data, but without a file system's signature. */
  private static void interruptFormat(String id, Csi.VolumeCapability use) {
    interrupted = "mkfs";
    node.refuses(
        NodeGrpc.getNodeStageVolumeMethod(), staging(id, use), Code.UNAVAILABLE, "no free space");
    HOST.run("wipefs", "--all", disks.find(HostDisks.keyOf(id)).orElseThrow().path());
  }

  private static Path publish(String id, Csi.VolumeCapability use) {
    node.twice(NodeGrpc.getNodeStageVolumeMethod(), staging(id, use));
    node.twice(NodeGrpc.getNodePublishVolumeMethod(), publishing(id, use));
    return pod(id);
  }

  private static void remove(String id) {
    node.twice(NodeGrpc.getNodeUnpublishVolumeMethod(), at(id, pod(id)));
    node.twice(NodeGrpc.getNodeUnstageVolumeMethod(), at(id, stage(id)));
    controller.detach(id, NODE);
    assertThat(disks.find(HostDisks.keyOf(id))).isEmpty();
    assertThat(pod(id)).doesNotExist();
  }

  private static Csi.NodeStageRequest staging(String id, Csi.VolumeCapability use) {
    return Csi.NodeStageRequest.newBuilder()
        .setVolumeId(id)
        .putAllPublishContext(controller.attach(id, NODE, use))
        .setStagingTargetPath(stage(id).toString())
        .setVolumeCapability(use)
        .build();
  }

  private static Csi.NodePublishRequest publishing(String id, Csi.VolumeCapability use) {
    return Csi.NodePublishRequest.newBuilder()
        .setVolumeId(id)
        .setStagingTargetPath(stage(id).toString())
        .setTargetPath(pod(id).toString())
        .setVolumeCapability(use)
        .build();
  }

  private static Csi.NodePathRequest at(String id, Path path) {
    return Csi.NodePathRequest.newBuilder().setVolumeId(id).setPath(path.toString()).build();
  }

  private static Path stage(String id) {
    return directory.resolve(id + "-stage");
  }

  private static Path pod(String id) {
    return directory.resolve(id + "-pod");
  }

  private static final class InterruptibleHost implements Host {
    @Override
    public Result run(Duration limit, List<String> command) {
      Result result = HOST.run(limit, command);
      if (!command.get(0).startsWith(interrupted) || command.contains("-V")) {
        return result;
      }
      interrupted = "none";
      return new Result(137, "", "killed");
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      throw new UnsupportedOperationException("no daemon runs here");
    }

    @Override
    public Optional<String> read(String path) {
      return HOST.read(path);
    }

    @Override
    public List<String> list(String path) {
      return HOST.list(path);
    }
  }
}
