package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.AllocationRun;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.NexusGate;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Difference;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas over real stores, sockets and a real ZooKeeper. A volume begins with one copy, at A. */
@Tag("S12")
@Timeout(90)
@Tag("gate")
class LineageReplicasTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final int UNIT = 1 << 18;
  private static final int SIZE = 16 * UNIT;
  private static final int PARTITIONS = 2;
  private static final int BLOCK = 4096;

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private static int volumes;

  @TempDir Path directory;
  private final Map<ServerId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<ServerId, StorageServer> servers = new HashMap<>();
  private final byte[] expected = new byte[SIZE];
  private final Random random = new Random(1);
  private Volume volume;
  private boolean hasLeases = true;
  private CuratorFramework clientOfNextServer = zookeeper;

  /** A host that is logged in at C. */
  private StripedDevice host;

  @BeforeEach
  void startServers() throws Exception {
    try (ZooKeeperVolumeCatalog catalog =
        new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC())) {
      volume =
          catalog
              .create(VolumeSpec.striped(new VolumeName("v" + volumes++), SIZE, UNIT, PARTITIONS))
              .volume();
    }
    for (ServerId id : List.of(A, B, C)) {
      restart(id, 0);
    }
    host = servers.get(C).logIn("host");
  }

  @AfterEach
  void stopServers() {
    servers.values().forEach(StorageServer::close);
  }

  @Test
  void newReplicasGetOldAndNewWritesAndStayThin() {
    write(UNIT - BLOCK, 2 * BLOCK);
    place(A, B, C);
    write(4 * UNIT, UNIT);

    assertCopies(A, B, C);
    assertThat(allocated(B)).isEqualTo(3 * UNIT);
  }

  @Test
  void smallDurableWritesGoThroughTheLogOfEachCopy() {
    place(A, B);

    await()
        .until(
            () ->
                writeDurably(BLOCK) == IoStatus.OK
                    && writes(A, WritePath.LOGGED_DURABLE) > 0
                    && writes(B, WritePath.LOGGED_DURABLE) > 0);
  }

  @Test
  void aLargeDurableWriteIsSyncedInItsPlaceAndCountedOnce() {
    place(A, B);
    await().until(() -> writeDurably(UNIT) == IoStatus.OK && writes(A, WritePath.SYNCED_LARGE) > 0);
    long synced = writes(A, WritePath.SYNCED_LARGE);
    long cached = writes(A, WritePath.CACHED_LARGE);

    assertThat(writeDurably(UNIT)).isEqualTo(IoStatus.OK);

    assertThat(writes(A, WritePath.SYNCED_LARGE)).isEqualTo(synced + 1);
    assertThat(writes(A, WritePath.CACHED_LARGE)).isEqualTo(cached);
  }

  private long writes(ServerId server, WritePath way) {
    return servers.get(server).store.writes(way).sum();
  }

  private IoStatus writeDurably(int length) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    host.writeDurably(0, Unpooled.wrappedBuffer(expected), 0, length, ended::complete);
    return ended.join();
  }

  @Test
  void aReturningPrimaryGetsWhatChangedAndFreesWhatWasUnmapped() throws Exception {
    write(0, SIZE);
    place(A, B);
    servers.get(A).close();
    write(BLOCK, BLOCK);
    unmap(3);

    restart(A, 0);
    awaitInSync(2);

    assertCopies(A, B);
    assertThat(allocated(A)).isEqualTo(SIZE - UNIT);
  }

  @Test
  void aFlushSyncsTheSecondary() {
    place(A, B);
    write(0, BLOCK);

    assertThat(io(host::flush).join()).isEqualTo(IoStatus.OK);

    assertThat(servers.get(B).store.activity().dirtyBytes()).isZero();
  }

  @ParameterizedTest(name = "leases: {0}")
  @ValueSource(booleans = {true, false})
  void aReplacedPrimaryAnswersNoReadFromItsOwnCopy(boolean leases) throws Exception {
    hasLeases = leases;
    restart(A, 0);
    place(A, B);
    StripedDevice reader = servers.get(A).logIn("reader");
    NexusGate gate = gate(A, "stale");
    long epoch = map().entry(0).epoch();
    servers.get(A).pauseReplicas();
    awaitInSync(1);
    write(0, BLOCK);

    CompletableFuture<IoStatus> stale =
        io(
            done -> {
              BlockRequest read =
                  new BlockRequest(
                      BlockRequest.Operation.READ,
                      0,
                      0,
                      Unpooled.wrappedBuffer(new byte[BLOCK]),
                      0,
                      BLOCK,
                      done);
              read.setEpoch(epoch);
              gate.submit(read);
            });
    servers.get(A).resume();

    assertThat(stale.join()).isEqualTo(IoStatus.MOVED);
    assertThat(read(reader)).isEqualTo(expected);
  }

  @Test
  void aNewPrimaryShutsOutALoginThatWasReplacedWithoutItsKnowing() {
    place(A, B);
    NexusGate older = gate(B, "moved");
    new NexusEpochZnodes(zookeeper, "elsewhere", id -> List.of())
        .take(LineageSpec.of(volume), "moved")
        .join();

    lead(B);
    write(0, BLOCK);

    assertThat(older.isShut()).isTrue();
  }

  @ParameterizedTest(name = "full: {0}")
  @ValueSource(strings = {"a", "b"})
  void oneFullStoreFailsNoWrite(String full) throws Exception {
    restart(new ServerId(full), 2 * UNIT);
    place(A, B);

    write(0, SIZE);

    assertThat(read(host)).isEqualTo(expected);
  }

  @Test
  void aCompareAndWriteIsCarriedOutOnceWhileTheLeadChanges() {
    place(A, B, C);
    CompletableFuture<Void> changes =
        CompletableFuture.runAsync(
            () -> {
              lead(B);
              lead(A);
              // A primary that dies before its members have settled leaves requests in doubt.
              read(host);
              write(BLOCK, BLOCK);
              servers.get(A).close();
              awaitInSync(2);
            });

    long count = 0;
    while (!changes.isDone()) {
      ByteBuf data = Unpooled.wrappedBuffer(new byte[1024]).setLong(0, count).setLong(512, ++count);
      assertThat(io(done -> host.compareAndWrite(0, data, 0, 512, done)).join())
          .isEqualTo(IoStatus.OK);
    }

    changes.join();
    ByteBuffer.wrap(expected).putLong(count);
    assertCopies(B, C);
  }

  @Test
  void aJoinContinuesAfterAWriteForWhichItsSourceHasNoSpace() throws Exception {
    restart(A, 2 * UNIT);
    write(0, 2 * UNIT);
    Replication source = servers.get(A).replication;
    AtomicInteger allowed = new AtomicInteger(3);
    servers.get(A).throttle = onlyPieces(allowed);
    soon(
        () -> {
          source.place(volume.id(), 0, 1, List.of(A, B));
          return allowed.get() == 0;
        });

    ByteBuf data = Unpooled.wrappedBuffer(new byte[BLOCK]).setByte(0, 1);
    assertThat(io(done -> host.write(2 * UNIT, data, 0, BLOCK, done)).join())
        .isEqualTo(IoStatus.NO_SPACE);
    // The last of the unit's four pieces.
    allowed.set(1);

    soon(() -> map().entry(0).inSync().contains(B));
    assertThat(allocated(B)).isEqualTo(UNIT);
  }

  @Test
  void aCopyThatWasInterruptedByARestartSendsNothingTwice() throws Exception {
    write(0, SIZE);
    Replication source = servers.get(A).replication;
    AtomicInteger allowed = new AtomicInteger(20);
    servers.get(A).throttle = onlyPieces(allowed);
    soon(
        () -> {
          source.place(volume.id(), 0, 1, List.of(A, B));
          return source.copiedBytes() >= 20 << 16;
        });

    restart(B, 0);
    allowed.set(Integer.MAX_VALUE);
    place(A, B);

    assertCopies(A, B);
    assertThat(source.copiedBytes()).isLessThan(SIZE + UNIT);
  }

  @Test
  void aComparisonFindsAndFreesAUnitThatOnlyTheSecondaryHas() {
    place(A, B);
    ByteBuf stray = Unpooled.wrappedBuffer(new byte[BLOCK]).setByte(0, 1);
    io(done -> servers.get(B).copy().write(3 * UNIT, stray, 0, BLOCK, done)).join();

    assertThat(
            await()
                .atMost(Duration.ofSeconds(30))
                .until(
                    () -> servers.get(B).replication.compare(volume.id(), 3, true).join(),
                    Answer.Compared.class::isInstance))
        .isEqualTo(new Answer.Compared(List.of(new Difference(B, new Range(UNIT, 1 << 16)))));
    assertCopies(A, B);
    assertThat(allocated(B)).isZero();
  }

  @Test
  void aMiscompareNamesItsByte() {
    place(A, B);
    ByteBuf data = Unpooled.wrappedBuffer(new byte[1024]).setByte(77, 1);
    CompletableFuture<String> answer = new CompletableFuture<>();

    host.compareAndWrite(
        0,
        data,
        0,
        512,
        (request, status) -> answer.complete(status + " " + request.mismatchOffset()));

    assertThat(answer.join()).isEqualTo("MISCOMPARE 77");
  }

  @Test
  void anOrReachesAllCopies() {
    place(A, B);
    write(0, BLOCK);
    ByteBuf data = Unpooled.wrappedBuffer(new byte[512]).setByte(9, -1);
    expected[9] = -1;

    io(done -> host.or(0, data, 0, 512, done)).join();

    assertCopies(A, B);
  }

  @Test
  void allocationIsToldOfReplicatedPartitions() {
    place(A, B);
    write(0, 3 * UNIT);
    CompletableFuture<AllocationRun> found = new CompletableFuture<>();

    host.allocation(0, (status, run) -> found.complete(run));

    assertThat(found.join()).isEqualTo(new AllocationRun(true, 3 * UNIT));
  }

  @Test
  void aDroppedReplicaThatIsAddedAgainGetsWhatWasWrittenToTheSingleCopy() {
    write(0, SIZE);
    place(A, B);
    lead(B);
    place(B);
    write(UNIT, BLOCK);
    unmap(4);

    place(B, A);

    assertCopies(A, B);
  }

  @Test
  void extentsOfAReplicaCanBeFreedOnlyAfterItIsDropped() {
    place(A, B);
    LineageGates owned = servers.get(B).volume().gates();
    assertThat(owned.acquireOrphaned(0)).isNull();

    place(A);

    soon(() -> owned.acquireOrphaned(0) != null);
  }

  @Test
  void aWriteWaitsForMinInSync() throws Exception {
    place(A, B);
    servers
        .get(A)
        .volume()
        .become(
            LineageSpec.of(
                volume.changed(
                    JsonNodeFactory.instance.objectNode().put("replicas", 2).put("minInSync", 2))));
    servers.get(B).pauseReplicas();
    CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(0, BLOCK));
    awaitInSync(1);
    read(host);
    assertThat(written).isNotDone();

    servers.get(B).resume();

    written.join();
    assertCopies(A, B);
  }

  @Test
  void aSecondaryWithoutZooKeeperHoldsNoFlushUp() throws Exception {
    try (CuratorFramework own =
        CuratorFrameworkFactory.newClient(ENSEMBLE.connectString(), new RetryOneTime(50))) {
      own.start();
      clientOfNextServer = own;
      restart(B, 0);
      place(A, B);
    }

    place(A, B, C);

    assertThat(io(host::flush).join()).isEqualTo(IoStatus.OK);
  }

  @Test
  @Tag("D6")
  void aCopyThatYieldsOneVolumeLeavesAtItsNextWrite() {
    place(A, B);

    servers.get(B).yieldsTo.add(A);
    write(0, SIZE);

    awaitInSync(1);
    assertCopies(A);
  }

  @Test
  @Tag("D6")
  void aPrimaryThatCannotRemoveALostMemberGivesWay() {
    place(A, B, C);
    servers.get(A).handsOverTo.add(new ServerId("nobody"));
    servers.get(B).close();
    CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(0, BLOCK));
    await().during(Duration.ofSeconds(2)).until(() -> !written.isDone());

    servers.get(A).handsOverTo.add(C);

    assertThat(written).succeedsWithin(Duration.ofSeconds(30));
    soon(() -> map().entry(0).primary().equals(C));
    assertCopies(C);
  }

  @Test
  void anOrderlyStopHandsTheLeadOver() {
    place(A, B);

    servers.get(A).replication.close();
    write(0, SIZE);

    assertThat(servers.get(B).replication.takeovers()).isZero();
    assertCopies(B);
  }

  private void restart(ServerId id, long capacity) throws Exception {
    if (servers.containsKey(id)) {
      servers.get(id).close();
    }
    StorageServer server =
        new StorageServer(
            id,
            directory.resolve(id.value()),
            capacity,
            hasLeases,
            clientOfNextServer,
            addresses,
            A);
    servers.put(id, server);
    server.open(volume);
  }

  private PartitionMap map() {
    return servers.get(C).volume().map();
  }

  /** Returns when these servers, and no others, are in sync. */
  private void place(ServerId... wanted) {
    List<ServerId> replicas = List.of(wanted);
    soon(
        () -> {
          for (int p = 0; p < PARTITIONS; p++) {
            PartitionState entry = map().entry(p);
            servers.get(wanted[0]).replication.place(volume.id(), p, entry.epoch(), replicas);
          }
          return map().entries().stream().allMatch(entry -> entry.replicas().equals(replicas));
        });
    awaitInSync(wanted.length);
  }

  private void lead(ServerId leader) {
    soon(
        () -> {
          for (int p = 0; p < PARTITIONS; p++) {
            servers.get(map().entry(p).primary()).replication.handOver(volume.id(), p, leader);
          }
          return IntStream.range(0, PARTITIONS)
              .allMatch(servers.get(leader).volume().gates()::owns);
        });
  }

  private void awaitInSync(int count) {
    soon(() -> map().entries().stream().allMatch(entry -> entry.inSync().size() == count));
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  /** A new login's gate at one server alone. */
  private NexusGate gate(ServerId server, String nexus) {
    long epoch =
        new NexusEpochZnodes(zookeeper, "elsewhere", id -> List.of())
            .take(LineageSpec.of(volume), nexus)
            .join();
    CompletableFuture<NexusGate> gate = new CompletableFuture<>();
    servers.get(server).volume().gates().open(nexus, epoch, 0, null, gate::complete);
    return gate.join();
  }

  private void write(int offset, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    System.arraycopy(bytes, 0, expected, offset, length);
    assertThat(
            io(done -> host.write(offset, Unpooled.wrappedBuffer(bytes), 0, length, done)).join())
        .isEqualTo(IoStatus.OK);
  }

  private void unmap(int unit) {
    Arrays.fill(expected, unit * UNIT, (unit + 1) * UNIT, (byte) 0);
    assertThat(io(done -> host.zero((long) unit * UNIT, UNIT, done)).join()).isEqualTo(IoStatus.OK);
  }

  private static byte[] read(StripedDevice device) {
    byte[] bytes = new byte[SIZE];
    assertThat(io(done -> device.read(0, Unpooled.wrappedBuffer(bytes), 0, SIZE, done)).join())
        .isEqualTo(IoStatus.OK);
    return bytes;
  }

  private static CompletableFuture<IoStatus> io(Consumer<IoCompletion> request) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    request.accept(ended::complete);
    return ended.orTimeout(40, TimeUnit.SECONDS);
  }

  private long allocated(ServerId id) {
    return servers.get(id).store.extentBytes(volume.id());
  }

  private void assertCopies(ServerId... ids) {
    for (ServerId id : ids) {
      assertThat(Arrays.mismatch(read(servers.get(id).copy()), expected))
          .as("first wrong byte at %s", id)
          .isEqualTo(-1);
    }
  }

  /** A pace that lets only so many pieces pass, one at a time. */
  private static ResyncThrottle onlyPieces(AtomicInteger allowed) {
    return new ResyncThrottle() {
      @Override
      public long recordCopied(VolumeId id, int partition, ServerId to, int bytes) {
        return 0;
      }

      @Override
      public boolean hasLowRate(VolumeId id, int partition, ServerId to) {
        return true;
      }

      @Override
      public long nanosUntilAllowed(VolumeId id, int partition, ServerId to) {
        return allowed.getAndUpdate(left -> Math.max(0, left - 1)) > 0 ? 0 : 1_000_000;
      }
    };
  }
}
