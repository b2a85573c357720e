package io.sandrift.load.service;

import io.sandrift.load.pressure.PressureFormula;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import org.apache.curator.framework.CuratorFramework;

/**
 * Collects the load of the server instances that run on one machine (node). It receives their
 * status messages, rates how fit each instance is to take clients, and publishes the machine's load
 * and its list of instances in ZooKeeper. {@code sandrift monitor} runs it as a separate process,
 * which is also called the machine's control process.
 */
public final class NodeMonitor implements AutoCloseable {

  private final InstanceRatings ratings;
  private final ServiceListener listener;
  private final NodePublisher publisher;

  /**
   * Starts to listen and to publish.
   *
   * @param node the machine's name
   * @param address where instances send their messages, on the loopback interface
   * @param zookeeper the caller starts it, and closes it after this object
   * @throws IOException if listening fails, with a message that says what to do
   */
  public NodeMonitor(
      String node, InetSocketAddress address, CuratorFramework zookeeper, Clock clock)
      throws IOException {
    this.ratings = new InstanceRatings(node, PressureFormula.DEFAULT);
    this.listener = new ServiceListener(address, ratings, clock);
    this.publisher = new NodePublisher(zookeeper, ratings, clock);
    publisher.start();
  }

  /** The port that receives the messages. */
  public int port() {
    return listener.port();
  }

  /** Stops the listener and the publisher. May be called twice. */
  @Override
  public void close() {
    listener.close();
    publisher.close();
  }
}
