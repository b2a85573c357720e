package io.sandrift.load.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.Identity.Scheme;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EnsembleTest {

  private static final Duration SESSION = Duration.ofSeconds(20);
  private static final Identity US = new Identity(Scheme.DIGEST, "sandrift", "a password");
  private static final List<String> PATHS =
      List.of("/sandrift", "/sandrift/volumes", "/sandrift/volumes/a", "/sandrift/servers/one");

  private TestingServer server;

  @BeforeEach
  void start() throws Exception {
    server = TestZooKeeper.start();
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  @Test
  void onlyTheClustersUserCanAccessItsZnodes() throws Exception {
    try (CuratorFramework ours = settled(ensemble(US, false));
        CuratorFramework stranger = started(ensemble(null, false))) {
      fill(ours);
      for (String path : PATHS) {
        assertThat(ours.getACL().forPath(path)).isEqualTo(US.exclusiveAcl());
        assertThatThrownBy(() -> stranger.getData().forPath(path))
            .isInstanceOf(KeeperException.NoAuthException.class);
      }
      assertThatThrownBy(() -> stranger.create().forPath("/sandrift/servers/impostor"))
          .isInstanceOf(KeeperException.NoAuthException.class);
      assertThatThrownBy(() -> stranger.delete().forPath("/sandrift/volumes/a"))
          .isInstanceOf(KeeperException.NoAuthException.class);
    }
  }

  @Test
  void anOpenClustersZnodesAreProtectedOnceItHasAUser() throws Exception {
    try (CuratorFramework before = settled(ensemble(null, false))) {
      fill(before);
      assertThat(before.getACL().forPath("/sandrift/volumes/a")).isEqualTo(Ids.OPEN_ACL_UNSAFE);
      try (CuratorFramework ours = settled(ensemble(US, false));
          CuratorFramework again = settled(ensemble(US, false))) {
        for (String path : PATHS) {
          assertThat(ours.getACL().forPath(path)).isEqualTo(US.exclusiveAcl());
        }
        assertThat(again.getData().forPath("/sandrift/volumes/a")).containsExactly(7);
      }
    }
  }

  @Test
  void aClusterThatIsBeingGivenANameStaysOpenToServersThatHaveNone() throws Exception {
    try (CuratorFramework first = settled(ensemble(US, true));
        CuratorFramework second = settled(ensemble(null, false))) {
      fill(first);
      assertThat(second.getData().forPath("/sandrift/volumes/a")).containsExactly(7);
    }
  }

  @Test
  void settlingAgainGoesThroughLongListsOnceItFindsAWrongAccessList() throws Exception {
    try (CuratorFramework open = settled(ensemble(null, false));
        CuratorFramework ours = started(ensemble(US, false))) {
      fill(open);
      List<CuratorOp> many = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        many.add(open.transactionOp().create().forPath("/sandrift/volumes/v" + i));
      }
      open.transaction().forOperations(many);

      ensemble(US, false).recheckAccess(ours);

      assertThat(ours.getACL().forPath("/sandrift/volumes/v7")).isEqualTo(US.exclusiveAcl());
    }
  }

  @Test
  void protectedZnodesCanBeOpenedAgain() throws Exception {
    try (CuratorFramework ours = settled(ensemble(US, false))) {
      fill(ours);
    }
    settled(ensemble(US, true)).close();
    try (CuratorFramework nobody = settled(ensemble(null, false))) {
      assertThat(nobody.getData().forPath("/sandrift/volumes/a")).containsExactly(7);
    }
  }

  @Test
  void anonymousClientIsToldToSetZooKeeperUser() throws Exception {
    settled(ensemble(US, false)).create().forPath("/sandrift");
    try (CuratorFramework nobody = started(ensemble(null, false))) {
      assertThatThrownBy(() -> ensemble(null, false).prepareAccess(nobody))
          .isInstanceOf(EnsembleException.class)
          .hasMessageContaining("zookeeper.user");
    }
  }

  @Test
  void clientWithAWrongPasswordIsToldSo() throws Exception {
    settled(ensemble(US, false)).create().forPath("/sandrift");
    Ensemble other = ensemble(new Identity(Scheme.DIGEST, "sandrift", "another"), false);
    try (CuratorFramework client = started(other)) {
      assertThatThrownBy(() -> other.prepareAccess(client))
          .isInstanceOf(EnsembleException.class)
          .hasMessageContaining("digest:sandrift")
          .hasMessageContaining("password");
    }
  }

  @Test
  void anEnsembleThatKnowsNoSaslIsTold() throws Exception {
    Ensemble sasl = ensemble(new Identity(Scheme.SASL, "sandrift", "a password"), false);
    try (CuratorFramework client = started(sasl)) {
      assertThatThrownBy(() -> sasl.prepareAccess(client))
          .isInstanceOf(EnsembleException.class)
          .hasMessageContaining("sasl:sandrift")
          .hasMessageContaining("JAAS");
    }
  }

  @Test
  void thePathOfTheConnectStringIsMade() throws Exception {
    Ensemble below = new Ensemble(server.getConnectString() + "/racks/one", null, US, false);
    try (CuratorFramework client = settled(below);
        CuratorFramework above = started(ensemble(US, false))) {
      fill(client);
      assertThatCode(() -> below.prepareAccess(client)).doesNotThrowAnyException();
      assertThat(above.getData().forPath("/racks/one/sandrift/volumes/a")).containsExactly(7);
    }
  }

  /** By default ZooKeeper's client refuses the answer that names 26,214 znodes of this length. */
  @Test
  @Tag("long")
  void aClusterWithVeryManyZnodesInOnePlaceCanStart() throws Exception {
    int many = 27_000;
    try (CuratorFramework before = settled(ensemble(null, false))) {
      before.create().creatingParentsIfNeeded().forPath("/sandrift/many");
      for (int i = 0; i < many; i += 1000) {
        List<CuratorOp> some = new ArrayList<>();
        for (int j = i; j < i + 1000; j++) {
          some.add(before.transactionOp().create().forPath(ofMany(j)));
        }
        before.transaction().forOperations(some);
      }
      try (CuratorFramework ours = settled(ensemble(US, false))) {
        assertThat(ours.getChildren().forPath("/sandrift/many")).hasSize(many);
        for (int i = 0; i < many; i += 999) {
          assertThat(ours.getACL().forPath(ofMany(i))).isEqualTo(US.exclusiveAcl());
        }
      }
    }
  }

  private static String ofMany(int number) {
    return "/sandrift/many/" + new UUID(number, number);
  }

  @Test
  @Tag("long")
  void aZooKeeperThatIsTooOldForUsersIsNamedAsTheCause(@TempDir File data) throws Exception {
    ZooKeeperServer old =
        new ZooKeeperServer(data, data, 500) {
          @Override
          public void submitRequest(Request request) {
            if (request.type == OpCode.whoAmI) {
              request.cnxn.close(ServerCnxn.DisconnectReason.SERVER_SHUTDOWN);
            } else {
              super.submitRequest(request);
            }
          }
        };
    ServerCnxnFactory listener =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    listener.startup(old);
    Ensemble ensemble = new Ensemble("127.0.0.1:" + listener.getLocalPort(), null, US, false);
    try (CuratorFramework client = started(ensemble)) {
      assertThatThrownBy(() -> ensemble.prepareAccess(client)).hasMessageContaining("3.7 or newer");
    } finally {
      listener.shutdown();
    }
  }

  @Test
  void aPasswordIsNotShown() {
    assertThat(ensemble(US, false).toString()).contains("digest:sandrift").doesNotContain("a pass");
  }

  private static void fill(CuratorFramework client) throws Exception {
    client.create().creatingParentsIfNeeded().forPath("/sandrift/volumes/a", new byte[] {7});
    client
        .create()
        .creatingParentsIfNeeded()
        .withMode(CreateMode.EPHEMERAL)
        .forPath("/sandrift/servers/one");
  }

  private Ensemble ensemble(@Nullable Identity identity, boolean isOpen) {
    return new Ensemble(server.getConnectString(), null, identity, isOpen);
  }

  private static CuratorFramework settled(Ensemble ensemble) throws Exception {
    CuratorFramework client = started(ensemble);
    ensemble.prepareAccess(client);
    return client;
  }

  private static CuratorFramework started(Ensemble ensemble) {
    CuratorFramework client = ensemble.client(SESSION);
    client.start();
    return client;
  }
}
