package io.sandrift.acceptance.platforms;

import static io.sandrift.acceptance.platforms.CsiClient.WRITER;
import static io.sandrift.acceptance.platforms.CsiClient.block;
import static io.sandrift.acceptance.platforms.CsiClient.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.sandrift.deploy.csi.node.NodeService;
import io.sandrift.deploy.csi.proto.ControllerGrpc;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.NodeGrpc;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.PublishContext;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.linux.Login;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The CSI driver with a real server that is full, or whose volumes are deleted by force. */
@Tag("long")
class CsiFailuresIT {

  private static final int MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final DownDisk DISK = new DownDisk();

  @TempDir static Path directory;
  private static CsiCluster cluster;
  private static CsiClient controller;
  private static NodeService service;
  private static GrpcEndpoint endpoint;
  private static CsiClient node;

  @BeforeAll
  static void start() throws Exception {
    cluster = new CsiCluster(directory, "--store-capacity", "20MiB");
    controller = cluster.controller;
    service =
        new NodeService("worker", new LinuxSystem(), DISK, directory.toString(), Optional.empty());
    endpoint = new GrpcEndpoint();
    service.serve(endpoint);
    endpoint.listen(directory.resolve("node.sock"));
    node = new CsiClient(directory.resolve("node.sock"));
  }

  @AfterAll
  static void stop() throws Exception {
    if (node != null) {
      node.close();
      endpoint.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void awaitRoom() {
    awaitFull(false);
  }

  @Test
  void aFullClusterRefusesAClaimUntilSpaceIsFreed() throws Exception {
    String filled = controller.create(claim("filled", 8 * MIB, block(WRITER)));
    cluster.write(filled, 0, 8 * MIB);
    awaitFull(true);
    Csi.CreateVolumeRequest.Builder next = claim("next", MIB, block(WRITER));

    controller.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        next.build(),
        Code.RESOURCE_EXHAUSTED,
        "is full; delete claims");
    assertThat(
            controller
                .call(
                    ControllerGrpc.getGetCapacityMethod(),
                    Csi.GetCapacityRequest.getDefaultInstance())
                .getAvailableCapacity())
        .isZero();
    cluster.write(filled, 0, MIB);

    controller.delete(filled);
    awaitFull(false);
    controller.create(next);
  }

  @Test
  void oneAnswerOfNotFoundDoesNotUnstageAVolume() throws Exception {
    String id = attached("unstaged");
    deleteByForce(id);

    assertThatThrownBy(() -> unstage(id)).hasMessageContaining("counts as deleted");

    assertThat(DISK.isCutOff).isFalse();
  }

  @Test
  void aRunningPodsVolumeIsCutOffWhenItStaysDeleted() throws Exception {
    deleteByForce(attached("running"));

    for (int round = 1; round < NodeService.ROUNDS_UNTIL_DELETED; round++) {
      service.cutOffFenced(endpoint);
    }
    assertThat(DISK.isCutOff).isFalse();

    service.cutOffFenced(endpoint);
    assertThat(DISK.isCutOff).isTrue();
  }

  @Test
  void aVolumeDoesNotCountAsDeletedWhileOneOfItsPortalsIsSilent() throws Exception {
    try (Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress("127.0.0.1", 0));
      String id = attached("unsure", "127.0.0.1:" + closed.getLocalPort());
      deleteByForce(id);

      unstage(id);

      assertThat(DISK.isCutOff).isFalse();
    }
  }

  @Test
  void anAttachedVolumeIsNotCutOff() {
    unstage(attached("attached"));

    assertThat(DISK.isCutOff).isFalse();
  }

  private static String attached(String name, String... morePortals) {
    String id = controller.create(claim(name, MIB, block(WRITER)));
    Login login = PublishContext.login(controller.attach(id, "worker", block(WRITER)));
    List<String> portals = Stream.concat(Stream.of(morePortals), login.portals().stream()).toList();
    DISK.disk =
        new HostDisks.Disk(
            HostDisks.keyOf(id), login.initiator(), login.target(), portals, "", false);
    DISK.isCutOff = false;
    return id;
  }

  private static void deleteByForce(String id) throws Exception {
    cluster.servers.sandrift("volume", "delete", id, "--disconnect", "--yes");
  }

  private static void unstage(String id) {
    node.call(
        NodeGrpc.getNodeUnstageVolumeMethod(),
        Csi.NodePathRequest.newBuilder().setVolumeId(id).setPath(directory + "/stage").build());
  }

  private static void awaitFull(boolean isFull) {
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.get("/v1/quota").path("full").asBoolean() == isFull);
  }

  /** A node's only disk, whose sessions are down. */
  private static final class DownDisk implements HostDisks {
    volatile @Nullable Disk disk;
    volatile boolean isCutOff;

    @Override
    public Disk connect(String key, Login login, String secret) {
      throw new UnsupportedOperationException("nothing is staged here");
    }

    @Override
    public Optional<Disk> find(String key) {
      return Optional.ofNullable(disk);
    }

    @Override
    public List<Disk> all() {
      return Optional.ofNullable(disk).stream().toList();
    }

    @Override
    public void rescan(Disk rescanned) {}

    @Override
    public void cutOff(Disk fenced) {
      isCutOff = true;
      disk = null;
    }

    @Override
    public void disconnect(String key) {
      disk = null;
    }
  }
}
