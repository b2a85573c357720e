package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two servers' copies of the access lists in a real ZooKeeper. */
@Tag("security")
@Timeout(120)
class AccessListsTest {

  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final byte[] SECRET = "what all servers know, and no one".getBytes();
  private static final Authentication USUAL = new Authentication.NotRequired();
  private static final AccessRule RULE = new AccessRule(true, HOST, "");

  private final VolumeId volume = VolumeId.random();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private InetAddress from;
  private TestingServer server;
  private CuratorFramework zookeeper;
  private AccessLists one;
  private AccessLists other;

  @BeforeEach
  void start() throws Exception {
    from = InetAddress.getByName("10.1.2.3");
    server = TestZooKeeper.start();
    zookeeper =
        CuratorFrameworkFactory.newClient(
            server.getConnectString(), 20_000, 5_000, new RetryOneTime(50));
    zookeeper.start();
    one = started(SECRET, false);
    other = started(SECRET, false);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    zookeeper.close();
    server.close();
  }

  @Test
  void aPassOnlyReadsBesideAnExclusiveAttachment() {
    String pass = other.pass(volume, "", null).initiator();
    assertThat(other.confirmLogin(volume, pass).join()).isTrue();

    one.attach(volume, Attachment.create("host1", true, false, Instant.EPOCH), null);

    assertThat(other.confirmLogin(volume, pass).join()).isFalse();
  }

  @Test
  void aLoginFindsAnImportMarkThatItsServerHasNotCached() {
    String pass = other.pass(volume, "", null).initiator();
    assertThat(other.confirmAgainstMark(volume, HOST).join()).isTrue();

    try (ImportMarks marks = new ImportMarks(zookeeper)) {
      marks.update(
          volume,
          none ->
              Optional.of(
                  new ImportMark("standby", new VolumeName("db"), "", Instant.EPOCH, "", 0)));
    }

    assertThatThrownBy(other.confirmAgainstMark(volume, HOST)::join)
        .hasMessageContaining("closed to hosts");
    assertThat(other.confirmAgainstMark(volume, pass).join()).isFalse();
  }

  @Test
  void aDamagedImportMarkStillClosesItsVolume() throws Exception {
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath(ZnodeTree.IMPORTS.path() + "/" + volume, new byte[] {'{'});
    try (ImportMarks marks = new ImportMarks(zookeeper)) {
      marks.start();
      assertThat(marks.cached(volume)).isPresent();
    }
  }

  @Test
  void anAttachmentProvesItsOwnSecret() {
    Attachment attached =
        one.attach(
            volume, Attachment.create("host1", true, false, Instant.EPOCH), "the-hosts-secret");
    other.catchUp();
    assertThat(other.authentication(volume, attached.initiator(), USUAL))
        .isEqualTo(
            new Authentication.Chap(
                new ChapCredentials(attached.chapUser(), ChapSecret.of("the-hosts-secret")), null));
  }

  @Test
  void ruleAddedAtOneServerAppliesAtTheOthers() {
    one.change(volume, list -> list.with(RULE));
    assertThat(one.admits(volume, HOST, from)).as("at once where it was changed").isTrue();
    await(() -> other.admits(volume, HOST, from));
    other.change(volume, list -> list.without(RULE));
    await(() -> !one.admits(volume, HOST, from));
  }

  @Test
  void aServerThatStartsKnowsAllListsBeforeItServesAnybody() {
    for (int i = 0; i < 100; i++) {
      one.change(VolumeId.random(), list -> list.with(RULE));
    }
    one.change(volume, list -> list.with(RULE));
    assertThat(started(SECRET, false).admits(volume, HOST, from)).isTrue();
  }

  @Test
  void volumeWithoutAListIsClosedUnlessTheSettingOpensIt() {
    assertThat(one.admits(volume, HOST, from)).isFalse();
    assertThat(started(SECRET, true).admits(volume, HOST, from)).isTrue();
  }

  @Test
  void theListOfADeletedVolumeIsForgottenEverywhere() throws Exception {
    one.change(volume, list -> list.with(RULE));
    await(() -> other.admits(volume, HOST, from));
    one.remove(volume);
    one.remove(volume);
    assertThat(one.admits(volume, HOST, from)).isFalse();
    await(() -> !other.admits(volume, HOST, from));
    assertThat(zookeeper.getChildren().forPath("/sandrift/access")).isEmpty();
  }

  @Test
  void aListThatCannotBeReadLetsNobodyIn() throws Exception {
    AccessLists open = started(SECRET, true);
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath("/sandrift/access/" + volume, "nonsense".getBytes());
    await(() -> !open.admits(volume, HOST, from));
  }

  @Test
  void changesMadeAtOnceAreAllThereAfterwards() {
    List<CompletableFuture<?>> changes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      AccessRule rule = new AccessRule(true, HOST + i, "");
      AccessLists lists = i % 2 == 0 ? one : other;
      changes.add(CompletableFuture.runAsync(() -> lists.change(volume, list -> list.with(rule))));
    }
    changes.forEach(CompletableFuture::join);
    await(() -> one.of(volume).rules().size() == 8);
  }

  @Test
  void aChapUserMadeAtOneServerIsAskedForAtTheOthers() {
    one.change(volume, one.chapChange(volume, "host1", "secret-of-host1", false));
    await(() -> !other.of(volume).chapUsers().isEmpty());
    assertThat(other.authentication(volume, HOST, USUAL))
        .isInstanceOfSatisfying(
            Authentication.Chap.class,
            chap ->
                assertThat(chap.initiators())
                    .singleElement()
                    .matches(user -> user.name().equals("host1")));
    one.change(volume, one.chapChange(volume, "host1", null, false));
    await(() -> other.authentication(volume, HOST, USUAL) == USUAL);
  }

  @Test
  void zooKeeperHoldsNoPlaintextSecret() throws Exception {
    one.change(volume, one.chapChange(volume, "host1", "secret-of-host1", false));
    assertThat(new String(zookeeper.getData().forPath("/sandrift/access/" + volume)))
        .contains("host1")
        .doesNotContain("secret-of-host1");
  }

  @Test
  void withAnotherClusterSecretNobodyLogsIn() {
    one.change(volume, one.chapChange(volume, "host1", "secret-of-host1", false));
    AccessLists stranger = started("another secret, which is too new".getBytes(), false);
    assertThat(stranger.authentication(volume, HOST, USUAL)).isNull();
  }

  @Test
  void afterANewSaltTheClusterSecretAloneMakesNoPass() throws Exception {
    String stolen = new CopyPasses(SECRET, InstantSource.system()).begin(volume, null).initiator();
    assertThat(other.admits(volume, stolen, from)).isTrue();
    zookeeper.createContainers("/sandrift");

    PassSalt.replace(zookeeper);

    await(() -> !one.admits(volume, stolen, from) && !other.admits(volume, stolen, from));
    String issued = one.pass(volume, "", null).initiator();
    assertThat(other.admits(volume, issued, from)).isTrue();
    assertThat(started(SECRET, false).admits(volume, issued, from)).isTrue();
  }

  @Test
  void theTargetDoesNotProveItselfWithAnInitiatorsSecret() {
    one.change(volume, one.chapChange(volume, "host1", "secret-of-host1", false));
    assertThatThrownBy(() -> one.chapChange(VolumeId.random(), "disk", "secret-of-host1", true))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must all differ");
    one.change(volume, one.chapChange(volume, "disk", "secret-of-the-disk", true));
    assertThatThrownBy(
            () -> one.chapChange(VolumeId.random(), "host2", "secret-of-the-disk", false))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @Tag("long")
  void withoutZooKeeperLoginsAreJudgedAndChangesRefused() throws Exception {
    one.change(volume, list -> list.with(RULE));
    server.stop();
    assertThat(one.admits(volume, HOST, from)).isTrue();
    assertThatThrownBy(() -> one.change(volume, list -> list.without(RULE)))
        .isInstanceOf(CatalogException.class)
        .hasMessageContaining("ZooKeeper");
    assertThat(one.admits(volume, HOST, from)).isTrue();
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      LockSupport.parkNanos(5_000_000);
    }
  }

  private AccessLists started(byte[] secret, boolean isOpen) {
    AccessLists lists = new AccessLists(zookeeper, secret, isOpen);
    opened.add(lists);
    lists.start();
    return lists;
  }

  @Test
  void aNewVolumeHasItsListAtOnce() {
    assertThat(one.of(create(true))).isEqualTo(AccessList.OPEN);
  }

  @Test
  void aCreationThatLosesItsNameLeavesNoList() throws Exception {
    VolumeId first = create(true);
    create(false);

    assertThat(zookeeper.getChildren().forPath(ZnodeTree.ACCESS.path()))
        .containsExactly(first.toString());
  }

  @Test
  void aServerThatHasNotReadANewListStillKeepsHostsOut() {
    try (AccessLists behind = new AccessLists(zookeeper, SECRET, true)) {
      assertThatThrownBy(behind.confirmLogin(create(false), HOST)::join)
          .hasMessageContaining("closed");
    }
  }

  private VolumeId create(boolean isOpen) {
    VolumeSpec spec = VolumeSpec.of(new VolumeName("db"), 1 << 20);
    try (ZooKeeperVolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, Instant::now)) {
      return one.createWithList(isOpen, list -> catalog.create(spec, list)).volume().id();
    }
  }
}
