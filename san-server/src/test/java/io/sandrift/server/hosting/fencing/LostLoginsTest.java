package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.MemoryLineage;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.hosting.lun.LoginFence;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.NexusLogin;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A nexus is logged in at another server, and its volume's partitions are here. */
@Tag("S11")
@Timeout(60)
class LostLoginsTest {

  private static final ServerId HERE = new ServerId("here");
  private static final ServerId OTHER = new ServerId("other");
  private static final String NEXUS = "n";

  private static TestingServer server;
  private static CuratorFramework zookeeper;

  private volatile boolean isOtherAlive = true;
  private final MemoryPeers peers = new MemoryPeers(id -> isOtherAlive || id.equals(HERE));
  private final Volume volume =
      new Volume(
          VolumeId.random(), VolumeSpec.of(new VolumeName("demo"), 1 << 20), Instant.EPOCH, 0);
  private final PartitionMap map =
      new PartitionMap(
          volume.id(),
          0,
          Collections.nCopies(volume.fixed().partitions(), PartitionState.first(List.of(HERE))));
  private final MemoryLineage primary = new MemoryLineage(HERE, volume, map, Optional::empty);
  private final NexusEpochZnodes atOther =
      new NexusEpochZnodes(zookeeper, OTHER.value(), id -> List.of());
  private final PeerCalls here = peers.at(HERE);
  private final PeerCalls other = peers.at(OTHER);
  private final Set<ServerId> hung = ConcurrentHashMap.newKeySet();
  private final LostLogins lost = new LostLogins(HERE, zookeeper, here, () -> hung.contains(HERE));
  private final LostLogins ofOther =
      new LostLogins(OTHER, zookeeper, other, () -> hung.contains(OTHER));

  private volatile Instant earliest = Instant.EPOCH;
  private final AbandonedLogins abandoned =
      new AbandonedLogins(zookeeper, here, lost, () -> earliest);

  private final ExtendedCopyLogins copies = new ExtendedCopyLogins(zookeeper, here);

  @BeforeAll
  static void start() throws Exception {
    server = TestZooKeeper.start();
    zookeeper = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(50));
    zookeeper.start();
  }

  @AfterAll
  static void stop() throws Exception {
    zookeeper.close();
    server.close();
  }

  @BeforeEach
  void logIn() throws Exception {
    ofOther.start();
    abandoned.start(target -> Optional.of(primary));
    primary.login(atOther.take(LineageSpec.of(volume), NEXUS).get());
  }

  @AfterEach
  void end() {
    peers.close();
  }

  @Test
  void aLateWriteOfAServerThatWasNotToldIsShutOut() throws Exception {
    fenceExcept(HERE);

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void theLoginsOfAServerThatWasToldContinue() throws Exception {
    fenceExcept(HERE, OTHER);

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.OK);
  }

  @Test
  void aServersOwnWayToTheVolumeStays() throws Exception {
    long epoch = atOther.take(LineageSpec.of(volume), NexusScope.FIRST.ownNexus(OTHER)).get();

    fenceExcept(HERE);

    assertThat(
            atOther
                .isCurrent(LineageSpec.of(volume), NexusScope.FIRST.ownNexus(OTHER), epoch)
                .get())
        .isTrue();
  }

  @Test
  void theFenceOfACloneRevokesItsOwnInitiatorsAlone() throws Exception {
    NexusScope clone = NexusScope.of(volume.id(), VolumeId.random());
    atOther.take(LineageSpec.of(volume), clone.name(NEXUS)).get();
    long own = atOther.take(LineageSpec.of(volume), clone.ownNexus(OTHER)).get();

    lost.fence(primary, clone).revokeExceptAt(Set.of(HERE)).get();

    assertThat(lost.wasLost(volume.id(), clone.name(NEXUS)).get()).isTrue();
    assertThat(atOther.isCurrent(LineageSpec.of(volume), clone.ownNexus(OTHER), own).get())
        .isTrue();
    assertThat(wasLost()).isFalse();
  }

  @Test
  void aRevokedLoginIsLostThoughItsServerIsBack() throws Exception {
    fenceExcept(HERE);

    assertThat(wasLost()).isTrue();
  }

  @Test
  void aLoginIsLostWithItsServerAndThatIsToldOnce() throws Exception {
    isOtherAlive = false;
    assertThat(wasLost()).isTrue();

    new NexusEpochZnodes(zookeeper, HERE.value(), id -> List.of())
        .take(LineageSpec.of(volume), NEXUS)
        .get();

    assertThat(wasLost()).isFalse();
  }

  @Test
  void aLoginStaysLostHoweverOftenItsServerHasJustStarted() throws Exception {
    atOther.forgetEarlier(volume.id(), Instant.now());
    atOther.forgetEarlier(volume.id(), Instant.now());

    assertThat(wasLost()).isTrue();
  }

  @Test
  void aLostLoginIsForgottenOnlyByTheSureTime() throws Exception {
    fenceExcept(HERE);
    abandoned.fenceBeforeLogin(primary, "new").get();
    assertThat(wasLost()).isTrue();

    earliest = Instant.now().plus(NexusEpochZnodes.LOST_KEPT.multipliedBy(2));
    abandoned.fenceBeforeLogin(primary, "new").get();
    assertThat(wasLost()).isFalse();
  }

  @Test
  void aNewLoginOrOneFromALiveServerHasLostNothing() throws Exception {
    assertThat(lost.wasLost(volume.id(), "new").get()).isFalse();
    assertThat(wasLost()).isFalse();
  }

  @Test
  void aLoginUnderANewIsidShutsOutWhatWaitsAtASilentServer() throws Exception {
    isOtherAlive = false;

    beginNewNexus();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aLoginUnderANewIsidShutsOutWhatWaitsAtAServerWhoseDiskHangs() throws Exception {
    hung.add(OTHER);

    beginNewNexus();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aLoginUnderANewIsidShutsOutASilentServerOfAVolumeWithOneCopy() throws Exception {
    isOtherAlive = false;

    abandoned.fenceBeforeLogin(primary, "new").get();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aLoginUnderANewIsidShutsOutAClosedLoginOfALivingServer() throws Exception {
    long epoch = atOther.take(LineageSpec.of(volume), NEXUS).get();
    primary.login(epoch);
    MemoryLineage there = new MemoryLineage(OTHER, volume, map, Optional::empty);
    there.closedLogins().put(NEXUS, epoch);
    new AbandonedLogins(zookeeper, other, ofOther, () -> earliest).start(id -> Optional.of(there));

    abandoned.fenceBeforeLogin(primary, "new").get();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aNewLoginShutsOutTheCopyThatItsPredecessorSentToAnotherVolume() throws Exception {
    zookeeper
        .create()
        .orSetData()
        .creatingParentsIfNeeded()
        .forPath(Membership.SERVERS + "/" + HERE);
    Volume source = anotherVolume();
    copies.add(tie(source)).get();
    copies.endOrphans(source.id()).get();
    assertThat(primary.write(0, 1)).as("while its session lasts").isEqualTo(IoStatus.OK);

    atOther.take(LineageSpec.of(source), "host").get();
    copies.endOrphans(source.id()).get();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aSessionThatWasReplacedBeginsNoCopy() throws Exception {
    Volume source = anotherVolume();
    ExtendedCopyLogins.Tie tie = tie(source);
    atOther.take(LineageSpec.of(source), "host").get();

    assertThatThrownBy(() -> copies.add(tie).get()).hasMessageContaining("replaced");
  }

  @Test
  void aDisconnectShutsOutItsSession() {
    Revocations revocations = revocations(HERE);

    revocations.revoke(volume.id(), List.of(NEXUS));

    assertThat(revocations.fenceAtPrimaries(volume.id())).isEmpty();
    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void aDisconnectLeavesTheOtherLoginsOfALivingServerAlone() {
    Revocations revocations = revocations(HERE);

    revocations.revokeUnlisted(volume.id(), Set.of(NexusScope.FIRST), List.of());

    assertThat(revocations.fenceAtPrimaries(volume.id())).isEmpty();
    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.OK);
  }

  @Test
  void aDisconnectNamesThePrimaryThatDoesNotConfirmIt() {
    isOtherAlive = false;

    assertThat(revocations(OTHER).fenceAtPrimaries(volume.id())).containsExactly(OTHER);
  }

  private Revocations revocations(ServerId leader) {
    return new Revocations(zookeeper, here, lost, copies, id -> Set.of(leader), Duration.ZERO);
  }

  private static Volume anotherVolume() {
    return new Volume(
        VolumeId.random(), VolumeSpec.of(new VolumeName("other"), 1 << 20), Instant.EPOCH, 0);
  }

  /**
   * Makes the login at the primary that of a copy, which a new session with the source has sent.
   */
  private ExtendedCopyLogins.Tie tie(Volume source) throws Exception {
    long session = atOther.take(LineageSpec.of(source), "host").get();
    long copy = atOther.take(LineageSpec.of(volume), NEXUS).get();
    primary.login(copy);
    return new ExtendedCopyLogins.Tie(
        ExtendedCopyLogins.Login.of(source.id(), new NexusLogin("host", session, 0, Trace.NONE)),
        ExtendedCopyLogins.Login.of(volume.id(), new NexusLogin(NEXUS, copy, 0, Trace.NONE)));
  }

  @Test
  void aServerWhoseDiskHangsIsWaitedForWhileItIsInASet() {
    hung.add(HERE);
    hung.add(OTHER);

    assertThat(lost.isHungAndOutOfSync(map)).isFalse();
    assertThat(ofOther.isHungAndOutOfSync(map)).isTrue();
  }

  @Test
  void aLoginUnderANewIsidLeavesThoseOfALivingServerAlone() throws Exception {
    beginNewNexus();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.OK);
  }

  @Test
  void manyLoginsAreNotReadAgainWhileAllServersAnswer() throws Exception {
    readManyLogins();
    zookeeper.setData().forPath(NexusEpochZnodes.path(volume.id(), NEXUS), new byte[] {'?'});

    assertThatCode(this::beginNewNexus).as("a reading would fail").doesNotThrowAnyException();
  }

  @Test
  void manyLoginsAreShutOutWhenTheirServerFallsSilent() throws Exception {
    readManyLogins();
    isOtherAlive = false;

    beginNewNexus();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  @Test
  void manyLoginsAreShutOutWhenTheirServerHasRestarted() throws Exception {
    readManyLogins();
    atOther.forgetEarlier(volume.id(), Instant.now());
    registerOther();

    beginNewNexus();

    assertThat(primary.write(0, 1)).isEqualTo(IoStatus.FENCED);
  }

  private void readManyLogins() throws Exception {
    registerOther();
    for (int i = 0; i < AbandonedLogins.FULL_SCAN_THRESHOLD; i++) {
      atOther.take(LineageSpec.of(volume), "host " + i).get();
    }
    beginNewNexus();
  }

  private static void registerOther() throws Exception {
    String path = Membership.SERVERS + "/" + OTHER;
    zookeeper.delete().quietly().forPath(path);
    zookeeper.create().creatingParentsIfNeeded().forPath(path);
  }

  private void beginNewNexus() throws Exception {
    PartitionMap replicated =
        new PartitionMap(
            volume.id(),
            0,
            Collections.nCopies(map.size(), PartitionState.first(List.of(HERE, OTHER))));

    abandoned
        .fenceBeforeLogin(new MemoryLineage(HERE, volume, replicated, Optional::empty), "new")
        .get();
  }

  private boolean wasLost() throws Exception {
    return lost.wasLost(volume.id(), NEXUS).get();
  }

  private void fenceExcept(ServerId... told) throws Exception {
    LoginFence fence = lost.fence(primary, NexusScope.FIRST);
    fence.revokeExceptAt(Set.of(told)).get();
    fence.fenceRevoked().get();
  }
}
