package io.sandrift.load.ensemble;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Runs one ZooKeeper for a test class, and gives each test an empty root in it. A test that stops
 * ZooKeeper starts a {@link TestingServer} of its own instead.
 *
 * <pre>
 * &#64;RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();
 *
 * private final CuratorFramework zookeeper = ENSEMBLE.client();
 * </pre>
 */
public final class FreshZooKeeper
    implements BeforeAllCallback,
        TestInstancePreConstructCallback,
        AfterEachCallback,
        AfterAllCallback {

  private final List<CuratorFramework> clients = new CopyOnWriteArrayList<>();

  private TestingServer server;
  private CuratorFramework rootMaker;
  private int tests;

  /** The address of ZooKeeper, with the path of this test's root. */
  public String connectString() {
    return server.getConnectString() + root();
  }

  /** A started client with a session of its own. It is closed after the test. */
  public CuratorFramework client() {
    CuratorFramework client = connect(connectString());
    clients.add(client);
    return client;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    server = TestZooKeeper.start();
    rootMaker = connect(server.getConnectString());
  }

  /** Runs before the test's fields are initialized, so that they can hold clients. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context)
      throws Exception {
    tests++;
    rootMaker.create().forPath(root());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    closeClients();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    closeClients();
    rootMaker.close();
    server.close();
  }

  private String root() {
    return "/test-" + tests;
  }

  private void closeClients() {
    clients.forEach(CuratorFramework::close);
    clients.clear();
  }

  private static CuratorFramework connect(String address) {
    CuratorFramework client = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100));
    client.start();
    return client;
  }
}
