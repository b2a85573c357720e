package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class DiskKeysTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String OTHER = "cd".repeat(32);

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private ClusterDirectory first;
  private ClusterDirectory second;
  private String key;

  @BeforeEach
  void makeAKey(@TempDir Path one, @TempDir Path other) throws IOException {
    first = new ClusterDirectory(one);
    second = new ClusterDirectory(other);
    key = DiskKeys.share(zookeeper, List.of(), true).keys().get(0);
    DiskKeys.synchronize(zookeeper, first, 1);
  }

  @Test
  void aKeyIsMadeOnlyOnce() {
    assertThat(DiskKeys.share(zookeeper, List.of(), true))
        .isEqualTo(new DiskKeys(List.of(key), Set.of(1), null));
  }

  @Test
  void aKeyOutlivesZooKeeperEvenIfAnotherWasMadeMeanwhile() throws Exception {
    zookeeper.delete().deletingChildrenIfNeeded().forPath(RosterZnodes.PARENT);
    DiskKeys.share(zookeeper, List.of(OTHER), true);

    DiskKeys.synchronize(zookeeper, first, 1);
    DiskKeys.synchronize(zookeeper, second, 2);

    assertThat(DiskKeys.stored(second)).containsExactly(OTHER, key);
  }

  @Test
  void neitherJunkNorALinkedFileCountsAsKeys() throws IOException {
    Files.writeString(first.path().resolve("disk-keys"), "\njunk\n" + key);
    Files.createSymbolicLink(second.path().resolve("disk-keys"), first.path().resolve("disk-keys"));

    assertThat(DiskKeys.stored(first)).containsExactly(key);
    assertThat(DiskKeys.stored(second)).isEmpty();
  }

  @Test
  void nobodyHoldsANewKeyYet() {
    assertThat(DiskKeys.share(zookeeper, List.of(OTHER), true).holders()).isEmpty();
  }

  @Test
  void aSingleMachineIsWarnedUntilItsKeyIsSaved() throws IOException {
    first.saveMembers(List.of(new QuorumMember(1, "192.0.2.1", true)));
    DiskKeys.noteSaved(first, List.of("another"));
    assertThat(DiskKeys.risk(first)).isPresent();

    DiskKeys.noteSaved(first, List.of(key));
    assertThat(DiskKeys.risk(first)).isEmpty();
  }
}
