package io.sandrift.server.net.versions;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.volume.catalog.DeletionMarks;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S12")
class ClusterVersionsTest {

  private static final ServerId OTHER = new ServerId("other");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  private long now;
  private boolean isEmptied;
  private final ClusterVersions versions =
      new ClusterVersions(zookeeper, id -> isEmptied, () -> now);

  @BeforeEach
  void anotherServerHasBeenHere() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + OTHER);
  }

  @Test
  void absentOlderServerIsWaitedForUntilItIsRemoved() {
    assertThat(areAllNew()).isFalse();
    isEmptied = true;
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void absentNewServerDelaysNothing() throws Exception {
    ClusterVersions.note(zookeeper, OTHER);
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void downgradedServerCountsAsOlderWhileAbsent() throws Exception {
    ClusterVersions.note(zookeeper, OTHER);
    areAllNew();
    areAllNew(member(OTHER.value(), Set.of()));
    assertThat(areAllNew()).isFalse();
  }

  @Test
  void onlyAServerWithoutANoteMayReturnOlder() throws Exception {
    assertThat(versions.mayReturnWithout(Feature.REPLICAS, OTHER)).isTrue();
    ClusterVersions.note(zookeeper, OTHER);
    assertThat(versions.mayReturnWithout(Feature.REPLICAS, OTHER)).isFalse();
  }

  @Test
  void runningAndAbsentServersAreNamedOnlyForWhatTheyLack() throws Exception {
    zookeeper.create().forPath(DeletionMarks.SERVERS + "/" + OTHER + "/peer-2");
    List<Member> members =
        List.of(member("second", Set.of("peer-2")), member("latest", Feature.abilities()));
    assertThat(versions.lacking(Feature.REPLICAS, members)).isEmpty();
    assertThat(versions.lacking(Feature.TRASH, members))
        .containsExactly(OTHER, new ServerId("second"));
  }

  @Test
  void oneFeatureIsEverywhereWhileALaterOneIsAwaited() throws Exception {
    zookeeper.create().forPath(DeletionMarks.SERVERS + "/" + OTHER + "/peer-2");
    assertThat(versions.isEverywhere(Feature.REPLICAS, List.of())).isTrue();
    assertThat(versions.isEverywhere(Feature.TRASH, List.of())).isFalse();
  }

  @Test
  void thisServerAnnouncesEveryFeatureAndTheNamesThatReleasedServersLookFor() {
    assertThat(Feature.abilities())
        .contains("peer-2", "peer-3", "naa-6", "history-1", "backup-1", "disks", "notify-1");
    assertThat(Feature.values())
        .allMatch(feature -> feature.isKnownTo(member("self", Feature.abilities())));
  }

  private static Member member(String id, Set<String> abilities) {
    return new Member(
        new ServerId(id),
        new UUID(0, 0),
        List.of("127.0.0.1:3260"),
        "",
        "",
        1,
        Set.of(),
        "",
        Instant.EPOCH,
        abilities);
  }

  private boolean areAllNew(Member... members) {
    now += TimeUnit.SECONDS.toNanos(1);
    return versions.isEverywhere(Feature.REPLICAS, List.of(members));
  }
}
