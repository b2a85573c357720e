package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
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
class KnownVersionsTest {

  private static final ServerId OTHER = new ServerId("other");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  private long now;
  private boolean hasLeft;
  private final KnownVersions versions = new KnownVersions(zookeeper, id -> hasLeft, () -> now);

  @BeforeEach
  void anotherServerHasBeenHere() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + OTHER);
  }

  @Test
  void absentOlderServerIsWaitedForUntilItIsRemoved() {
    assertThat(areAllNew()).isFalse();
    hasLeft = true;
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void absentNewServerDelaysNothing() throws Exception {
    KnownVersions.note(zookeeper, OTHER);
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void downgradedServerCountsAsOlderWhileAbsent() throws Exception {
    KnownVersions.note(zookeeper, OTHER);
    areAllNew();
    areAllNew(
        new Member(
            OTHER,
            new UUID(0, 0),
            List.of("127.0.0.1:3260"),
            "",
            "",
            1,
            Set.of(),
            "",
            Instant.EPOCH));
    assertThat(areAllNew()).isFalse();
  }

  @Test
  void onlyAServerWithoutANoteMayReturnOlder() throws Exception {
    assertThat(versions.mayReturnOlder(OTHER)).isTrue();
    KnownVersions.note(zookeeper, OTHER);
    assertThat(versions.mayReturnOlder(OTHER)).isFalse();
  }

  private boolean areAllNew(Member... members) {
    now += TimeUnit.SECONDS.toNanos(1);
    return versions.areAllNew(List.of(members));
  }
}
