package io.sandrift.acceptance.platforms;

import static io.sandrift.acceptance.platforms.CsiClient.WRITER;
import static io.sandrift.acceptance.platforms.CsiClient.WRITERS;
import static io.sandrift.acceptance.platforms.CsiClient.attachment;
import static io.sandrift.acceptance.platforms.CsiClient.block;
import static io.sandrift.acceptance.platforms.CsiClient.claim;
import static io.sandrift.acceptance.platforms.CsiClient.fromSnapshot;
import static io.sandrift.acceptance.platforms.CsiClient.mount;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status.Code;
import io.sandrift.deploy.csi.proto.ControllerGrpc;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.GroupControllerGrpc;
import io.sandrift.deploy.csi.proto.SnapshotMetadataGrpc;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The CSI controller, called over its socket, against a real server. */
@Tag("long")
class CsiControllerIT {

  private static final long MIB = 1 << 20;

  @TempDir static Path directory;
  private static CsiCluster cluster;
  private static CsiClient csi;

  @BeforeAll
  static void start() throws Exception {
    cluster = new CsiCluster(directory);
    csi = cluster.controller;
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Tag("main-path")
  void aClaimBecomesAClosedVolumeWithItsClassAndLabels() throws Exception {
    String id =
        csi.create(
            claim("pvc-1", MIB + 1, block(WRITER))
                .putParameters("maxIops", "5k")
                .putParameters("csi.storage.k8s.io/pvc/name", "data"));

    JsonNode volume = cluster.get("/v1/volumes/" + id);
    assertThat(id).isEqualTo("k8s-pvc-1");
    assertThat(List.of(volume.path("sizeBytes").asLong(), volume.path("maxIops").asLong()))
        .containsExactly(2 * MIB, 5000L);
    assertThat(volume.path("labels").path("csi.sandrift.io/claim").asText()).isEqualTo("data");
    assertThat(volume.path("cacheMode").asText()).isEqualTo("write-back");
    assertThat(volume.path("locality").asText()).isEqualTo("auto");
    assertThat(cluster.get("/v1/volumes/" + id + "/access").path("open").asBoolean(true)).isFalse();
  }

  @Test
  void aClassCanAskForAHomeServer() throws Exception {
    String id = csi.create(claim("near", MIB, block(WRITER)).putParameters("locality", "local"));

    assertThat(cluster.get("/v1/volumes/" + id).path("locality").asText()).isEqualTo("local");
  }

  @Test
  void aWrongClaimIsRefusedWithItsCause() {
    csi.create(claim("taken", MIB, block(WRITER)));
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        claim("taken", 8 * MIB, block(WRITER)).build(),
        Code.ALREADY_EXISTS,
        "another size");
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        claim("typo", MIB, block(WRITER)).putParameters("replica", "2").build(),
        Code.INVALID_ARGUMENT,
        "replicas");
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        claim("many", MIB, mount("ext4", WRITERS)).build(),
        Code.INVALID_ARGUMENT,
        "ReadWriteOnce");
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        claim("huge", 200L << 30, block(WRITER)).build(),
        Code.RESOURCE_EXHAUSTED,
        "quota");
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(),
        claim("lost", MIB, block(WRITER))
            .setVolumeContentSource(fromSnapshot("k8s-taken:none"))
            .build(),
        Code.NOT_FOUND,
        "none");
  }

  @Test
  void anAttachedVolumeIsNeitherSharedNorDeleted() {
    String id = csi.create(claim("held", MIB, block(WRITER)));
    csi.attach(id, "a", block(WRITER));
    Csi.VolumeRequest request = Csi.VolumeRequest.newBuilder().setVolumeId(id).build();

    assertThat(
            csi.call(ControllerGrpc.getControllerGetVolumeMethod(), request)
                .getStatus()
                .getPublishedNodeIdsList())
        .containsExactly("node/a");
    csi.refuses(
        ControllerGrpc.getControllerPublishVolumeMethod(),
        attachment(id, "b", block(WRITER)),
        Code.FAILED_PRECONDITION,
        "'a'");
    csi.refuses(
        ControllerGrpc.getDeleteVolumeMethod(), request, Code.FAILED_PRECONDITION, "attached");
    csi.detach(id, "a");
    csi.delete(id);
    csi.refuses(ControllerGrpc.getControllerGetVolumeMethod(), request, Code.NOT_FOUND, id);
  }

  @Test
  void aVolumeOutsideThePrefixIsNotFoundAndNeverCountsAsFenced() {
    csi.refuses(
        ControllerGrpc.getControllerGetVolumeMethod(),
        Csi.VolumeRequest.newBuilder().setVolumeId("other").build(),
        Code.NOT_FOUND,
        "k8s-");
    csi.refuses(
        ControllerGrpc.getControllerUnpublishVolumeMethod(),
        Csi.UnpublishVolumeRequest.newBuilder().setVolumeId("other").build(),
        Code.FAILED_PRECONDITION,
        "can't be fenced");
  }

  @Test
  @Tag("main-path")
  void aSnapshotIsRestoredAfterItsVolumeIsDeleted() throws Exception {
    String id = csi.create(claim("origin", 4 * MIB, block(WRITER)));
    write(id, MIB);
    String snapshot = csi.snapshot(id, "Snapshot_1");
    csi.delete(id);

    String restored =
        csi.create(
            claim("restored", MIB, block(WRITER)).setVolumeContentSource(fromSnapshot(snapshot)));
    csi.twice(
        ControllerGrpc.getDeleteSnapshotMethod(),
        Csi.SnapshotRequest.newBuilder().setSnapshotId(snapshot).build());

    assertThat(allocated(csi.snapshot(restored, "later"))).containsExactly(MIB);
  }

  @Test
  void aSnapshotKeepsItsIdWhenAnotherVolumeTakesItsVolumesName() throws Exception {
    String id = csi.create(claim("replaced", 4 * MIB, block(WRITER)));
    write(id, MIB);
    String snapshot = csi.snapshot(id, "of-replaced");
    csi.delete(id);
    csi.create(claim("replaced", 4 * MIB, block(WRITER)));

    String restored =
        csi.create(
            claim("earlier", MIB, block(WRITER)).setVolumeContentSource(fromSnapshot(snapshot)));
    assertThat(allocated(csi.snapshot(restored, "of-earlier"))).containsExactly(MIB);
    assertThat(allocated(snapshot)).containsExactly(MIB);
    csi.twice(
        ControllerGrpc.getDeleteSnapshotMethod(),
        Csi.SnapshotRequest.newBuilder().setSnapshotId(snapshot).build());

    assertThat(cluster.get("/v1/snapshots").toString()).doesNotContain("of-replaced");
  }

  @Test
  void aDeletedClaimCountsUntilItsLastOwnSnapshotIsDeleted() throws Exception {
    String id = csi.create(claim("large", 60L << 30, block(WRITER)));
    takeScheduledSnapshot(id);
    String snapshot = csi.snapshot(id, "of-large");
    csi.delete(id);
    Csi.CreateVolumeRequest.Builder next = claim("next-large", 60L << 30, block(WRITER));
    csi.refuses(
        ControllerGrpc.getCreateVolumeMethod(), next.build(), Code.RESOURCE_EXHAUSTED, "quota");

    csi.twice(
        ControllerGrpc.getDeleteSnapshotMethod(),
        Csi.SnapshotRequest.newBuilder().setSnapshotId(snapshot).build());

    csi.delete(csi.create(next));
  }

  @Test
  void scheduledSnapshotsGoToTheTrashWithTheirClaim() throws Exception {
    String id = csi.create(claim("scheduled", MIB, block(WRITER)));
    takeScheduledSnapshot(id);

    csi.delete(id);

    assertThat(cluster.get("/v1/snapshots").toString()).doesNotContain(id);
    assertThat(cluster.get("/v1/trash?volume=" + id).at("/volumes/0/snapshots").asInt())
        .isPositive();
  }

  private static void takeScheduledSnapshot(String id) throws Exception {
    cluster.servers.sandrift("snapshot", "schedule", id, "--every", "1w", "--keep", "2");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !cluster.get("/v1/snapshots?volume=" + id).path("snapshots").isEmpty());
  }

  @Test
  void aClaimChoosesItsDiskClassButNotThatOfItsClones() throws Exception {
    String present = cluster.get("/v1/disks").findPath("diskClass").asText();
    String id =
        csi.create(claim("classed", MIB, block(WRITER)).putParameters("diskClass", present));
    assertThat(cluster.get("/v1/volumes/" + id).path("diskClass").asText()).isEqualTo(present);
    csi.create(
        claim("classed-clone", MIB, block(WRITER))
            .putParameters("diskClass", present)
            .setVolumeContentSource(fromSnapshot(csi.snapshot(id, "of-classed"))));

    csi.refuses(
        ControllerGrpc.getControllerModifyVolumeMethod(),
        Csi.ModifyVolumeRequest.newBuilder()
            .setVolumeId(id)
            .putAttributes("diskClass", "any")
            .build(),
        Code.INVALID_ARGUMENT,
        "shares its copies");
  }

  @Test
  void aVolumeIsClonedWithItsData() throws Exception {
    String id = csi.create(claim("parent", 4 * MIB, block(WRITER)));
    write(id, 2 * MIB);
    String clone =
        csi.create(
            claim("child", 8 * MIB, block(WRITER))
                .setVolumeContentSource(
                    Csi.VolumeContentSource.newBuilder()
                        .setVolume(Csi.VolumeSource.newBuilder().setVolumeId(id))));
    assertThat(allocated(csi.snapshot(clone, "of-child"))).containsExactly(2 * MIB);
  }

  @Test
  void changedBlocksAreThoseWrittenBetweenTwoSnapshots() throws Exception {
    String id = csi.create(claim("delta", 4 * MIB, block(WRITER)));
    write(id, 0);
    String base = csi.snapshot(id, "base");
    write(id, 3 * MIB);
    Csi.DeltaRequest request =
        Csi.DeltaRequest.newBuilder()
            .setBaseSnapshotId(base)
            .setTargetSnapshotId(csi.snapshot(id, "target"))
            .build();
    assertThat(offsets(csi.stream(SnapshotMetadataGrpc.getGetMetadataDeltaMethod(), request)))
        .containsExactly(3 * MIB);
  }

  @Test
  void aSnapshotsNameBelongsToOneVolume() {
    csi.snapshot(csi.create(claim("first", MIB, block(WRITER))), "only");
    Csi.CreateSnapshotRequest second =
        Csi.CreateSnapshotRequest.newBuilder()
            .setSourceVolumeId(csi.create(claim("second", MIB, block(WRITER))))
            .setName("only")
            .build();
    csi.refuses(
        ControllerGrpc.getCreateSnapshotMethod(), second, Code.ALREADY_EXISTS, "k8s-first:only");
  }

  @Test
  void aGroupIsTakenAndDeletedTogether() {
    Csi.CreateGroupRequest request =
        Csi.CreateGroupRequest.newBuilder()
            .setName("group")
            .addSourceVolumeIds(csi.create(claim("db", MIB, block(WRITER))))
            .addSourceVolumeIds(csi.create(claim("log", MIB, block(WRITER))))
            .build();
    assertThat(
            csi.twice(GroupControllerGrpc.getCreateVolumeGroupSnapshotMethod(), request)
                .getGroupSnapshot()
                .getSnapshotsList())
        .extracting(Csi.Snapshot::getSnapshotId)
        .containsExactly("k8s-db:group", "k8s-log:group");

    Csi.GroupRequest group = Csi.GroupRequest.newBuilder().setGroupSnapshotId("group").build();
    csi.twice(GroupControllerGrpc.getDeleteVolumeGroupSnapshotMethod(), group);
    csi.refuses(
        GroupControllerGrpc.getGetVolumeGroupSnapshotMethod(), group, Code.NOT_FOUND, "group");
  }

  @Test
  void limitsChangeWhileAVolumeExists() throws Exception {
    String id = csi.create(claim("limited", MIB, block(WRITER)));
    csi.twice(
        ControllerGrpc.getControllerModifyVolumeMethod(),
        Csi.ModifyVolumeRequest.newBuilder()
            .setVolumeId(id)
            .putAttributes("maxBytesPerSecond", "1MiB/s")
            .build());
    assertThat(cluster.get("/v1/volumes/" + id).path("maxBytesPerSecond").asLong()).isEqualTo(MIB);
  }

  @Test
  void pagesOfTheListAddUpToTheWhole() {
    IntStream.range(0, 3).forEach(i -> csi.create(claim("page-" + i, MIB, block(WRITER))));
    List<Csi.VolumeEntry> paged = new ArrayList<>();
    String token = "";
    do {
      Csi.ListVolumesResponse page =
          csi.call(
              ControllerGrpc.getListVolumesMethod(),
              Csi.ListVolumesRequest.newBuilder().setMaxEntries(2).setStartingToken(token).build());
      paged.addAll(page.getEntriesList());
      token = page.getNextToken();
    } while (!token.isEmpty());
    assertThat(paged)
        .hasSizeGreaterThan(2)
        .isEqualTo(
            csi.call(
                    ControllerGrpc.getListVolumesMethod(),
                    Csi.ListVolumesRequest.getDefaultInstance())
                .getEntriesList());
  }

  @Test
  void capacityStaysWithinTheQuota() {
    assertThat(
            csi.call(
                    ControllerGrpc.getGetCapacityMethod(),
                    Csi.GetCapacityRequest.getDefaultInstance())
                .getAvailableCapacity())
        .isBetween(1L, 100L << 30);
  }

  @Test
  void aClassOfDisksThatTheClusterLacksHasNoCapacity() throws Exception {
    Csi.GetCapacityRequest request =
        Csi.GetCapacityRequest.newBuilder().putParameters("diskClass", "tape").build();
    assertThat(csi.call(ControllerGrpc.getGetCapacityMethod(), request).getAvailableCapacity())
        .isZero();
  }

  @Test
  void claimsThatAKillInterruptsAreMadeOnce() throws Exception {
    killDuring(40, i -> csi.create(claim("burst-" + i, MIB, block(WRITER))));
    assertThat(cluster.get("/v1/volumes?search=k8s-burst-").path("volumes")).hasSize(40);
  }

  @Test
  void aKillAtEachLaterStepLeavesNothingBehind() throws Exception {
    int count = 12;
    List<String> ids =
        IntStream.range(0, count)
            .mapToObj(i -> csi.create(claim("killed-" + i, MIB, block(WRITER))))
            .toList();
    killDuring(count, i -> csi.attach(ids.get(i), "a", block(WRITER)));
    killDuring(count, i -> csi.snapshot(ids.get(i), "killed-" + i));
    killDuring(count, i -> csi.detach(ids.get(i), "a"));
    killDuring(
        count,
        i -> {
          csi.delete(ids.get(i));
          csi.twice(
              ControllerGrpc.getDeleteSnapshotMethod(),
              Csi.SnapshotRequest.newBuilder().setSnapshotId(ids.get(i) + ":killed-" + i).build());
        });

    assertThat(cluster.get("/v1/volumes?search=k8s-killed-").path("volumes")).isEmpty();
    assertThat(cluster.get("/v1/snapshots?sizes=false").toString()).doesNotContain("killed-");
  }

  /** Kills the controller when the first call is done, and repeats the others until they are. */
  private static void killDuring(int count, IntConsumer call) throws Exception {
    try (Worker callers = new Worker("callers", 6)) {
      List<CompletableFuture<Boolean>> done =
          IntStream.range(0, count)
              .mapToObj(i -> callers.submit(() -> repeat(() -> call.accept(i))))
              .toList();
      done.get(0).join();
      cluster.killAndRestart();
      done.forEach(CompletableFuture::join);
    }
  }

  private static boolean repeat(ThrowingRunnable call) {
    await().pollInSameThread().atMost(Duration.ofMinutes(3)).ignoreExceptions().untilAsserted(call);
    return true;
  }

  private static List<Long> allocated(String snapshot) {
    return offsets(
        csi.stream(
            SnapshotMetadataGrpc.getGetMetadataAllocatedMethod(),
            Csi.AllocatedRequest.newBuilder().setSnapshotId(snapshot).build()));
  }

  private static List<Long> offsets(List<Csi.BlocksResponse> parts) {
    return parts.stream()
        .flatMap(part -> part.getBlockMetadataList().stream())
        .map(Csi.BlockRange::getByteOffset)
        .toList();
  }

  private static void write(String volume, long offset) throws IOException {
    cluster.write(volume, offset, 4096);
  }
}
