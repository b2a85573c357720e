package io.sandrift.load.service;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import java.time.Clock;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a machine's load and its list of server instances ({@link NodeReport}) as the ephemeral
 * znode {@code /sandrift/nodes/<node>}. It writes when the instances, their status or an intake
 * (the server that takes a service's new clients) have changed, when a rating or the load has
 * changed enough, and at each heartbeat.
 *
 * <p>Runs on its own thread, {@code node-publish}.
 */
public final class NodePublisher implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodePublisher.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final double MIN_CHANGE = 0.05;

  private final CuratorFramework zookeeper;
  private final InstanceRatings ratings;
  private final Clock clock;
  private final Worker thread = new Worker("node-publish");

  /** Confined to {@code node-publish}. */
  private @Nullable NodeReport published;

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public NodePublisher(CuratorFramework zookeeper, InstanceRatings ratings, Clock clock) {
    this.zookeeper = zookeeper;
    this.ratings = ratings;
    this.clock = clock;
  }

  /** Begins to publish. */
  public void start() {
    thread.every(Duration.ZERO, CHECK_INTERVAL, this::publish);
  }

  /** Stops publishing; the znode vanishes with the session. May be called twice. */
  @Override
  public void close() {
    thread.close();
  }

  private void publish() {
    NodeReport report = ratings.report(clock.instant());
    if (!differs(published, report)) {
      return;
    }
    try {
      Ensemble.putEphemeral(
          zookeeper, NodeDirectory.NODES + "/" + report.node(), ServiceJson.encode(report));
      published = report;
    } catch (Exception e) {
      FaultHandler.reportIfBug("Publishing the node's report", e);
      published = null;
      LOG.warn("Could not publish the node's report: {}; retrying", e.toString());
    }
  }

  private static boolean differs(@Nullable NodeReport before, NodeReport now) {
    if (before == null
        || before.instances().size() != now.instances().size()
        || !before.intakes().equals(now.intakes())
        || Math.abs(before.load() - now.load()) > MIN_CHANGE
        || !before.at().plus(HEARTBEAT).isAfter(now.at())) {
      return true;
    }
    for (InstanceRating instance : now.instances()) {
      InstanceRating earlier = before.find(instance.instance());
      if (earlier == null
          || earlier.status() != instance.status()
          || !earlier.services().equals(instance.services())
          || Math.abs(earlier.rating() - instance.rating()) > MIN_CHANGE) {
        return true;
      }
    }
    return false;
  }
}
