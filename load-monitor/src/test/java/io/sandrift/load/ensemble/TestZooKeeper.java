package io.sandrift.load.ensemble;

import io.sandrift.load.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;

/** Starts ZooKeepers inside the test's process, on ports that stay theirs while they are down. */
public final class TestZooKeeper {
  /** For the ports of an ensemble, which a single ZooKeeper doesn't open. */
  private static final int UNUSED = -1;

  private TestZooKeeper() {}

  public static TestingServer start() throws Exception {
    return new TestingServer(Ports.next());
  }

  /** Starts one whose data outlive it. */
  public static TestingServer startOn(Path data, int port) throws Exception {
    return new TestingServer(
        new InstanceSpec(Files.createDirectories(data).toFile(), port, UNUSED, UNUSED, false, -1),
        true);
  }

  /** Closes a ZooKeeper, and starts an empty one on its port. */
  public static TestingServer replace(TestingServer lost) throws Exception {
    lost.close();
    return new TestingServer(lost.getPort());
  }
}
