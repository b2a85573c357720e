package io.sandrift.server.hosting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.CallLinks;
import io.sandrift.server.net.peer.Lanes;
import io.sandrift.server.net.peer.PeerLimits;
import io.sandrift.server.net.peer.PeerLinks;
import io.sandrift.server.net.peer.PeerMessages;
import io.sandrift.server.net.peer.PeerSecurity;
import io.sandrift.server.net.peer.PeerServer;
import io.sandrift.server.net.peer.TestServing;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.SlowReplicas;
import io.sandrift.server.replication.SplitBrainGuard;
import io.sandrift.server.replication.TrustedCatalog;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.OneDisk;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.cache.CachedCatalog;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.partition.PartitionStateWriter;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.space.ClusterSpace;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.management.ObjectName;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Volumes over a real store and a real ZooKeeper. */
@Timeout(60)
@Tag("gate")
class HostingTest {

  private static final ServerId SELF = new ServerId("alpha");
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final VolumeSpec SPEC = VolumeSpec.of(new VolumeName("demo"), 4 << 20);

  private static final SnapshotName MONDAY = SnapshotName.parse("demo:monday");

  @TempDir Path directory;

  private final FakePresentation presentation = new FakePresentation();
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final PeerSecurity security = PeerSecurity.of(new byte[32]);
  private final PeerServer peers =
      new PeerServer(
          SELF,
          security,
          PeerLimits.DEFAULT,
          Lanes.NONE,
          loops,
          NioServerSocketChannel.class,
          TestServing.ofPublished());
  private final PeerLinks links =
      new PeerLinks(
          SELF,
          security,
          PeerLimits.DEFAULT,
          Lanes.NONE,
          NioSocketChannel.class,
          id -> Optional.empty());
  private TestingServer server;
  private CuratorFramework zookeeper;
  private CatalogCache catalogCache;
  private VolumeCatalog catalog;
  private Lineages lineages;
  private OnlineVolumes online;
  private volatile Consumer<VolumeId> beforeEmpty = empty -> {};
  private volatile Runnable beforeClone = () -> {};
  private ExtentStore store;
  private Disk dataDirectory;

  @BeforeEach
  void start() throws Exception {
    server = TestZooKeeper.start();
    zookeeper = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(50));
    zookeeper.start();
    catalogCache = new CatalogCache(zookeeper);
    catalogCache.start();
    catalog =
        new CachedCatalog(new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC()), catalogCache);
    lineages = new Lineages(zookeeper, Clock.systemUTC());
    dataDirectory = Disk.open(Disk.FIRST, directory, StoreOptions.DEFAULT);
    store = dataDirectory.store();
  }

  @AfterEach
  void stop() throws Exception {
    catalogCache.close();
    links.close();
    loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
    dataDirectory.close();
    store.close();
    zookeeper.close();
    server.close();
  }

  @Test
  @Tag("S11")
  void existingVolumesAreOnlineWhenStartReturns() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      assertThat(volumes.served(volume.id()).online()).isTrue();
      assertThat(told).containsExactly("demo");
    }
  }

  @Test
  void aVolumeCreatedLaterComesOnline() throws Exception {
    try (Hosting volumes = volumes()) {
      volumes.start();
      Volume volume = catalog.create(SPEC).volume();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
      assertThat(volumes.served(volume.id()).urls()).hasSize(1);
    }
  }

  @Test
  @ExpectedFault("NoClassDefFoundError: Disk")
  void aVolumeThatCouldNotBePresentedIsOnlineOnceItCan() throws Exception {
    presentation.isClassMissing = true;
    try (Hosting volumes = volumes(catalog, Duration.ofMillis(50))) {
      volumes.start();
      Volume volume = catalog.create(SPEC).volume();
      await().atMost(SOON).until(() -> presentation.failed.contains(volume.id()));
      presentation.isClassMissing = false;
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
    }
  }

  @Test
  void aVolumeThatCanNotBeOpenedIsKnownAsSuchUntilItCan() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    store.replica(volume.id(), 2 * SPEC.fixed().stripeUnitBytes());
    try (Hosting volumes = volumes(catalog, Duration.ofMillis(50))) {
      volumes.start();
      assertThat(online.unopened()).containsExactly(volume.id());

      store.delete(volume.id());

      await().atMost(SOON).until(() -> online.unopened().isEmpty());
    }
  }

  @Test
  void aVolumeOfWhichZooKeeperDidNotTellIsFoundAndFollowedFromThenOn() throws Exception {
    try (Hosting volumes = volumes(beginningTheWatch(() -> false), Duration.ofMillis(50))) {
      volumes.start();
      Volume volume = catalog.create(SPEC).volume();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
      Volume grown = catalog.grow(volume.name(), 8 << 20).orElseThrow();
      assertThat(volumes.awaitOnline(grown, SOON)).isTrue();
      catalog.delete(volume.name());
      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
    }
  }

  /** To a watch that was away meanwhile, both records have the same version. */
  @Test
  void aVolumeThatTookADeletedOnesNameUntoldIsPresentedInItsPlace() throws Exception {
    Volume old = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes(beginningTheWatch(() -> false), Duration.ofMillis(50))) {
      volumes.start();
      catalog.delete(old.name());
      Volume volume = catalog.create(SPEC).volume();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
      assertThat(volumes.awaitGone(old.id(), SOON)).isTrue();
      assertThat(presentation.presented()).containsExactly(volume.id());
    }
  }

  @Test
  void aVolumeThatTakesADeletedOnesNameWhileTheWatchBeginsStaysPresented() throws Exception {
    Volume old = catalog.create(SPEC).volume();
    BooleanSupplier replacing =
        () -> {
          catalog.delete(old.name());
          catalog.create(SPEC);
          return true;
        };
    try (Hosting volumes = volumes(beginningTheWatch(replacing), Duration.ofSeconds(10))) {
      volumes.start();
      Volume volume = catalog.find(old.name()).orElseThrow();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
      assertThat(volumes.awaitGone(old.id(), SOON)).isTrue();
      // The watch has said all that it begins with once it tells of what came later.
      Volume later = catalog.create(VolumeSpec.of(new VolumeName("later"), 4 << 20)).volume();
      assertThat(volumes.awaitOnline(later, SOON)).isTrue();
      assertThat(presentation.presented()).containsExactlyInAnyOrder(volume.id(), later.id());
    }
  }

  @Test
  void aRecordThatCanNotBeReadKeepsNoOtherVolumeAway() throws Exception {
    try (Hosting volumes = volumes(beginningTheWatch(() -> false), Duration.ofMillis(50))) {
      volumes.start();
      for (int i = 0; i < 20; i++) {
        zookeeper
            .create()
            .creatingParentsIfNeeded()
            .forPath("/sandrift/volumes/bad" + i, "{\"format\":99}".getBytes(UTF_8));
      }
      Volume volume = catalog.create(SPEC).volume();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
    }
  }

  /**
   * The catalog, but that something happens as its first watch begins.
   *
   * @param event returns false if that watch is to tell nothing
   */
  private VolumeCatalog beginningTheWatch(BooleanSupplier event) {
    AtomicInteger watches = new AtomicInteger();
    return (VolumeCatalog)
        Proxy.newProxyInstance(
            VolumeCatalog.class.getClassLoader(),
            new Class<?>[] {VolumeCatalog.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("watch")
                  && watches.getAndIncrement() == 0
                  && !event.getAsBoolean()) {
                return null;
              }
              try {
                return method.invoke(catalog, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  @ExpectedFault("NoClassDefFoundError: Disk")
  void aChangeThatCouldNotBeToldIsToldOnceItCan() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes(catalog, Duration.ofMillis(50))) {
      volumes.start();
      presentation.isClassMissing = true;
      Volume grown = catalog.grow(volume.name(), 8 << 20).orElseThrow();
      await().atMost(SOON).until(() -> presentation.failed.contains(volume.id()));
      presentation.isClassMissing = false;
      assertThat(volumes.awaitOnline(grown, SOON)).isTrue();
      assertThat(presentation.told).containsExactly(grown);
    }
  }

  @Test
  void aVolumeGrowsUnderThoseWhoHaveItMounted() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      Volume grown = catalog.grow(volume.name(), 8 << 20).orElseThrow();
      assertThat(volumes.awaitOnline(grown, SOON)).isTrue();
      assertThat(presentation.device(volume).length()).isEqualTo(8 << 20);
    }
  }

  @Test
  void aDeletedVolumeIsWithdrawnAndItsSpaceComesBack() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      write(presentation.device(volume));
      assertThat(volumes.served(volume.id()).allocatedBytes()).isPositive();
      catalog.delete(volume.name());
      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
      assertThat(presentation.presented()).isEmpty();
      assertThat(store.volumes()).isEmpty();
    }
  }

  @Test
  void aVolumeDeletedWhileTheServerWasDownIsFreedAtTheNextStart() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      write(presentation.device(volume));
    }
    catalog.delete(volume.name());
    try (Hosting volumes = volumes()) {
      volumes.start();
      assertThat(store.volumes()).isEmpty();
    }
  }

  @Test
  void aCatalogThatKnowsNothingOfAVolumeFreesNothing() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      write(presentation.device(volume));
      // As if ZooKeeper's data had been lost, or another ensemble's address had been set.
      removeWithoutMark("/sandrift/volumes/demo/partitions");
      removeWithoutMark("/sandrift/volumes/demo");
      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
      assertThat(store.extentBytes(volume.id())).isEqualTo(1 << 20);
    }
  }

  @Test
  void aVolumeDeletedWhileTheWatchBeginsIsWithdrawnAsWell() throws Exception {
    for (int round = 0; round < 10; round++) {
      Volume volume = catalog.create(SPEC).volume();
      try (Hosting volumes = volumes()) {
        volumes.start();
        catalog.delete(volume.name());
        assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
      }
    }
  }

  @Test
  @Tag("S12")
  void aVolumeWhosePartitionsAreElsewhereIsServedAndItsOwnerWaitedFor() throws Exception {
    Volume volume = catalog.create(SPEC).volume();
    PartitionState elsewhere = PartitionState.first(List.of(new ServerId("beta")));
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(volume),
            () -> Collections.nCopies(SPEC.fixed().partitions(), elsewhere));
    try (Hosting volumes = volumes()) {
      volumes.start();
      assertThat(volumes.served(volume.id()).online()).isTrue();
      assertThat(outcomeOfWriting(presentation.device(volume))).isEqualTo(IoStatus.UNAVAILABLE);
    }
  }

  @Test
  void waitingForWhatDoesNotComeEnds() throws Exception {
    try (Hosting volumes = volumes()) {
      volumes.start();
      Volume volume = catalog.create(SPEC).volume();
      Volume larger = catalog.grow(volume.name(), 8 << 20).orElseThrow();
      assertThat(volumes.awaitOnline(larger, SOON)).isTrue();
      assertThat(volumes.awaitGone(volume.id(), Duration.ofMillis(20))).isFalse();
    }
  }

  @Test
  void ofVolumesThatAreGoneNothingIsLeft() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + SELF);
    try (Hosting volumes = volumes();
        DeletionSweep sweep = sweep(volumes)) {
      volumes.start();
      // What is made once stays: the places of all that comes and goes.
      comeAndGo(volumes, 0, 1);
      settle(sweep);
      int znodes = ofZooKeeper("NodeCount");
      int watches = ofZooKeeper("WatchCount");
      // The counts are exact, so a few volumes show what each one leaves behind.
      comeAndGo(volumes, 1, 11);
      assertThat(ofZooKeeper("NodeCount")).isGreaterThanOrEqualTo(znodes + 10);
      settle(sweep);
      assertThat(ofZooKeeper("NodeCount")).as("znodes").isEqualTo(znodes);
      assertThat(ofZooKeeper("WatchCount")).as("watches").isLessThanOrEqualTo(watches);
      assertThat(store.volumes()).isEmpty();
    }
  }

  @Test
  void aDeletionIsRememberedUntilTheStoppedServerHasFreedTheVolume() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + SELF);
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/beta");
    Volume volume = catalog.create(SPEC).volume();
    try (Hosting volumes = volumes()) {
      volumes.start();
      write(presentation.device(volume));
    }
    catalog.delete(volume.name());
    DeletionMarks others = new DeletionMarks(zookeeper, Clock.systemUTC());
    others.confirm(new ServerId("beta"), others.latest());
    for (int i = 0; i < 3; i++) {
      assertThat(others.sweep(Set.of(new ServerId("beta")), id -> false)).isOne();
    }
    try (Hosting volumes = volumes();
        DeletionSweep sweep = sweep(volumes)) {
      volumes.start();
      assertThat(store.volumes()).isEmpty();
      settle(sweep);
      assertThat(catalog.isDeleted(volume.id())).isFalse();
    }
  }

  @Test
  @Tag("S11")
  void extentsStayUntilTheLastVolumeOfTheirLineageIsDeleted() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      Volume clone = cloneOfMonday();
      volumes.start();
      write(presentation.device(clone));

      catalog.delete(volume.name());
      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
      assertThat(store.volumes()).containsExactly(volume.id());
      assertThat(online.hosted(volume.id()).orElseThrow().spec().name()).isEqualTo(clone.name());
      write(presentation.device(clone));

      catalog.delete(clone.name());
      assertThat(volumes.awaitGone(clone.id(), SOON)).isTrue();
      assertThat(store.volumes()).isEmpty();
      assertThat(online.allHosted()).isEmpty();
    }
  }

  @Test
  @Tag("S11")
  void aServerThatStartsWithOnlyACloneLeftServesIt() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      Volume clone = cloneOfMonday();
      catalog.delete(volume.name());

      volumes.start();

      write(presentation.device(clone));
      assertThat(store.volumes()).containsExactly(volume.id());
    }
  }

  @Test
  @Tag("S11")
  void aLineageStaysOpenForACloneThatWasNotHeardOfYet() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes(beginningTheWatch(() -> false), Duration.ofHours(1))) {
      volumes.start();
      HostedLineage before = online.hosted(volume.id()).orElseThrow();
      Volume clone = cloneOfMonday();
      catalog.delete(volume.name());

      // The namesake tells of the deletion.
      volumes.catchUp(catalog.create(SPEC).volume().name()).get();
      volumes.catchUp(clone.name()).get();

      assertThat(online.hosted(volume.id())).containsSame(before);
      write(presentation.device(clone));
    }
  }

  @Test
  @Tag("S11")
  void aLineageIsAsLargeAsItsLargestVolume() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      Volume clone = cloneOfMonday();
      volumes.start();

      Volume grown = catalog.grow(clone.name(), 8 << 20).orElseThrow();

      assertThat(volumes.awaitOnline(grown, SOON)).isTrue();
      assertThat(online.hosted(volume.id()).orElseThrow().spec().sizeBytes()).isEqualTo(8 << 20);
      assertThat(presentation.device(volume).length()).isEqualTo(4 << 20);
    }
  }

  @Test
  @Tag("S11")
  void oneInitiatorPortUsesAVolumeAndItsCloneAtOnce() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      Volume clone = cloneOfMonday();
      volumes.start();

      StripedDevice first = logIn(volume, () -> {});
      StripedDevice second = logIn(clone, () -> {});

      write(first);
      write(second);
    }
  }

  @Test
  @Tag("S11")
  void aRollbackEndsOldLoginsAndServesNewOnes() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      volumes.start();
      CompletableFuture<Void> ended = new CompletableFuture<>();
      StripedDevice old = logIn(volume, () -> ended.complete(null));

      lineages.rollback(MONDAY, any -> {});

      assertThat(ended).succeedsWithin(SOON);
      assertThat(outcomeOfWriting(old)).isEqualTo(IoStatus.FENCED);
      write(logIn(volume, () -> {}));
    }
  }

  @Test
  @Tag("S11")
  void aPublishedSnapshotIsThereFromTheStartAndGoesWithItsVolume() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes()) {
      lineages.publish(MONDAY, true);
      volumes.start();
      assertThat(volumes.served(MONDAY).urls())
          .singleElement()
          .asString()
          .endsWith(":demo:monday/0");
      assertThat(online.targetsOf(Set.of(volume.id())))
          .containsExactlyInAnyOrder(
              volume.name().targetName(), volume.name().targetName() + ":" + MONDAY.name());

      catalog.delete(volume.name());

      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
      assertThat(presentation.presented()).isEmpty();
    }
  }

  @Test
  @Tag("S11")
  @ExpectedFault("NoClassDefFoundError: Disk")
  void aSnapshotThatCouldNotBePresentedIsOnceItCan() throws Exception {
    Volume volume = withSnapshot();
    try (Hosting volumes = volumes(catalog, Duration.ofMillis(50))) {
      volumes.start();
      presentation.isClassMissing = true;
      lineages.publish(MONDAY, true);
      await().atMost(SOON).until(() -> presentation.failed.contains(volume.id()));

      presentation.isClassMissing = false;

      assertThat(volumes.awaitPublished(MONDAY, true, SOON)).isTrue();
    }
  }

  @Test
  void theReservationsOfASnapshotGoWithIt() throws Exception {
    Volume volume = withSnapshot();
    String unit =
        ZooKeeperVolumeCatalog.unitPath(volume.name(), lineages.read(volume.id()).number());
    zookeeper.create().forPath(unit);

    lineages.delete(MONDAY, (any, point) -> {});

    assertThat(zookeeper.checkExists().forPath(unit)).isNull();
  }

  @Test
  @Tag("S11")
  void aCloneWaitsUntilTheStepBeforeItSucceeds() throws Exception {
    Volume volume = withSnapshot();
    AtomicInteger tries = new AtomicInteger();
    AtomicBoolean isFailing = new AtomicBoolean(true);
    try (Hosting volumes = volumes(catalog, Duration.ofMillis(50))) {
      beforeClone =
          () -> {
            if (isFailing.get()) {
              throw new UnavailableException("try " + tries.incrementAndGet());
            }
          };
      volumes.start();
      Volume clone = cloneOfMonday();
      await().atMost(SOON).until(() -> tries.get() > 1);
      assertThat(presentation.presented()).containsExactly(volume.id());
      isFailing.set(false);
      assertThat(volumes.awaitOnline(clone, SOON)).isTrue();
    }
  }

  @Test
  void anEmptyVolumeIsPresentedOnlyAfterTheStepBeforeIt() throws Exception {
    List<Boolean> wasOnline = new CopyOnWriteArrayList<>();
    try (Hosting volumes = volumes()) {
      beforeEmpty = empty -> wasOnline.add(volumes.served(empty).online());
      volumes.start();
      assertThat(volumes.awaitOnline(catalog.create(SPEC).volume(), SOON)).isTrue();
      assertThat(wasOnline).containsOnly(false);
    }
  }

  /** A volume that has the snapshot {@link #MONDAY}. */
  private Volume withSnapshot() {
    Volume volume = catalog.create(SPEC).volume();
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(volume),
            () ->
                Collections.nCopies(
                    SPEC.fixed().partitions(), PartitionState.first(List.of(SELF))));
    lineages.finish(lineages.begin(List.of(MONDAY), "", any -> {}), Labels.NONE);
    return volume;
  }

  private Volume cloneOfMonday() {
    return lineages.clone(MONDAY, VolumeSpec.of(new VolumeName("test"), 4 << 20)).volume();
  }

  private StripedDevice logIn(Volume volume, Runnable onFenced) {
    return presentation
        .disk(volume.name().value())
        .open("n", WriteLease.NONE, Trace.NONE, loops.next(), onFenced)
        .join()
        .device();
  }

  private void comeAndGo(Hosting volumes, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      Volume volume = catalog.create(VolumeSpec.of(new VolumeName("v" + i), 4 << 20)).volume();
      assertThat(volumes.awaitOnline(volume, SOON)).isTrue();
      write(presentation.device(volume));
      catalog.delete(volume.name());
      assertThat(volumes.awaitGone(volume.id(), SOON)).isTrue();
    }
  }

  /** It takes one round to confirm, one to see the marks, and one to remove them. */
  private static void settle(DeletionSweep sweep) {
    for (int i = 0; i < 3; i++) {
      sweep.runOnce();
    }
  }

  private DeletionSweep sweep(Hosting volumes) {
    return new DeletionSweep(
        SELF, volumes, new DeletionMarks(zookeeper, Clock.systemUTC()), Set::of, id -> false);
  }

  private int ofZooKeeper(String attribute) throws Exception {
    return (Integer)
        ManagementFactory.getPlatformMBeanServer()
            .getAttribute(
                new ObjectName(
                    "org.apache.ZooKeeperService:name0=StandaloneServer_port"
                        + server.getPort()
                        + ",name1=InMemoryDataTree"),
                attribute);
  }

  private Hosting volumes() {
    return volumes(catalog, Duration.ofSeconds(10));
  }

  private Hosting volumes(VolumeCatalog followed, Duration lookEvery) {
    Disks disks = OneDisk.of(SELF, dataDirectory);
    online = new OnlineVolumes(catalogCache, disks, (servers, since) -> false, Optional::empty);
    return new Hosting(
        new VolumeOpener(
            SELF,
            disks,
            zookeeper,
            new VolumeOpener.Network(peers, links, loops.next(), Duration.ofMillis(200)),
            new VolumeOpener.Logins(
                new NexusEpochZnodes(zookeeper, SELF.value(), lineage -> List.of()),
                () -> Instant.EPOCH),
            new Replication(
                SELF,
                disks,
                new PartitionStateWriter(zookeeper, Runnable::run),
                new TrustedCatalog(),
                new Replication.Peers(
                    new PeerMessages(peers, links, loops.next(), "replica"),
                    new CallLinks(peers, links, loops.next()),
                    Set::of,
                    id -> {},
                    SplitBrainGuard.NONE),
                true,
                Duration.ofMinutes(5),
                new Replication.Pacing(() -> ResyncThrottle.NONE, () -> SlowReplicas.NONE)),
            new VolumePlacer(
                zookeeper,
                List::of,
                () ->
                    new PlacementCandidates(
                        Map.of(SELF, 1.0),
                        false,
                        Set.of(),
                        FreeSpaceByClass.UNKNOWN,
                        ClusterSpace.UNKNOWN),
                new TrustedCatalog()),
            lineage -> {}),
        followed,
        catalogCache,
        presentation,
        online,
        new Hosting.Hooks(
            empty -> beforeEmpty.accept(empty),
            () -> beforeClone.run(),
            volume -> told.add(volume.name().value())),
        lookEvery,
        Integer.MAX_VALUE);
  }

  private void removeWithoutMark(String path) throws Exception {
    try {
      zookeeper.delete().forPath(path);
    } catch (KeeperException.NoNodeException e) {
      throw new AssertionError(path, e);
    }
  }

  private static void write(StripedDevice device) throws Exception {
    assertThat(outcomeOfWriting(device)).isEqualTo(IoStatus.OK);
  }

  private static IoStatus outcomeOfWriting(StripedDevice device) throws Exception {
    ByteBuf data = Unpooled.directBuffer(512).writeZero(512);
    CompletableFuture<IoStatus> done = new CompletableFuture<>();
    device.write(0, data, 0, 512, done::complete);
    IoStatus outcome = done.get(10, TimeUnit.SECONDS);
    data.release();
    return outcome;
  }
}
