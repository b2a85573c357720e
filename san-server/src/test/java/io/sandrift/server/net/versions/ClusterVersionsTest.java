package io.sandrift.server.net.versions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.server.node.setup.DataIdentity;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S12")
class ClusterVersionsTest {

  private static final ServerId SELF = new ServerId("self");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final Membership membership = new Membership(zookeeper);

  @BeforeEach
  void thisServerHasBeenHere() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + SELF);
  }

  @Test
  @Tag("gate")
  void aServerDoesNotStartBesideOneFromBeforeThePreviousRelease() throws Exception {
    register("other", "0.7.0", "peer-8");
    ServerId fresh = new ServerId("fresh");
    NodeSettings settings =
        new SettingsReader().flag(ServerSettings.ZOOKEEPER_SESSION_TIMEOUT, "2s").conclude();

    assertThatThrownBy(() -> DataIdentity.requireNoOutdatedServer(zookeeper, fresh, settings))
        .hasMessageContaining("server other runs release 0.7.0")
        .hasMessageContaining("install 0.8 on every server first");
    assertThat(Znodes.children(zookeeper, DeletionMarks.SERVERS)).containsExactly(SELF.value());
  }

  @Test
  void thePreviousReleaseIsNoObstacle() throws Exception {
    register("other", "0.8.0", "peer-10");
    assertThat(ClusterVersions.obstacles(zookeeper, SELF, Duration.ZERO)).isEmpty();
  }

  @Test
  void itsOwnFormerProcessIsNoObstacle() throws Exception {
    register(SELF.value(), "0.7.0", "peer-8");
    assertThat(ClusterVersions.obstacles(zookeeper, SELF, Duration.ZERO)).isEmpty();
  }

  @Test
  void aServerThatLastRanThePreviousReleaseIsChecked() throws Exception {
    for (int version = 2; version <= PeerVersions.OURS.oldest(); version++) {
      zookeeper.create().forPath(DeletionMarks.SERVERS + "/" + SELF + "/peer-" + version);
    }
    register("other", "0.7.0", "peer-8");
    assertThat(ClusterVersions.obstacles(zookeeper, SELF, Duration.ZERO)).hasSize(1);
  }

  @Test
  void aStrayOldServerPreventsNoRestart() throws Exception {
    ClusterVersions.note(zookeeper, SELF);
    register("other", "0.7.0", "peer-8");
    assertThat(ClusterVersions.obstacles(zookeeper, SELF, Duration.ZERO)).isEmpty();
  }

  @Test
  void thisServerAnnouncesAndNotesAllThatReleasedServersLookFor() throws Exception {
    List<String> versions =
        List.of(
            "peer-2", "peer-3", "peer-4", "peer-5", "peer-6", "peer-7", "peer-8", "peer-9",
            "peer-10");
    ClusterVersions.note(zookeeper, SELF);

    assertThat(Znodes.children(zookeeper, DeletionMarks.SERVERS + "/" + SELF))
        .containsAll(versions);
    assertThat(Feature.abilities()).containsAll(versions);
  }

  @AfterEach
  void leave() {
    membership.close();
  }

  private void register(String id, String release, String ability) {
    membership.register(
        new Member(
            new ServerId(id),
            new UUID(0, 0),
            List.of("127.0.0.1:3260"),
            "",
            "",
            1,
            Set.of(),
            release,
            Instant.EPOCH,
            Set.of(ability)));
  }
}
