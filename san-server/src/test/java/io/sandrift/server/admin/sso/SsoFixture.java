package io.sandrift.server.admin.sso;

import io.sandrift.load.ensemble.FreshZooKeeper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a mock provider, and a server whose single sign-on is switched on. */
@Timeout(120)
abstract class SsoFixture {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  final CuratorFramework zookeeper = ENSEMBLE.client();

  @TempDir Path directory;
  MockProvider provider;
  SsoServer server;

  @BeforeEach
  void start() throws IOException {
    provider = new MockProvider(null);
    server = new SsoServer(zookeeper, provider, directory.resolve("alpha"));
    server.set(server.settings()).succeeded();
  }

  @AfterEach
  void stop() {
    provider.close();
    server.close();
  }

  /** Starts a second server of the cluster, and waits until it has the settings. */
  SsoServer another() throws IOException {
    SsoServer other = new SsoServer(ENSEMBLE.client(), provider, directory.resolve("beta"));
    soon(other.sso.tokens()::isEnabled);
    return other;
  }

  static void soon(Callable<Boolean> condition) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(60)).until(condition);
  }
}
