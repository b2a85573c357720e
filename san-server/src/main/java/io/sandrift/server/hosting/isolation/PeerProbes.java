package io.sandrift.server.hosting.isolation;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.IsolationRule.ProbeResult;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes whether this server can reach any other server, or at least ZooKeeper. It pings the server
 * that answered last; only if there is none does it probe a few servers and ZooKeeper. Leases can't
 * show this: they also expire when the disk hangs, or when the few servers that share partitions
 * with this one die. Safe for all threads; never blocks.
 */
public final class PeerProbes {

  private static final Logger LOG = LoggerFactory.getLogger(PeerProbes.class);
  static final Topic<byte[], byte[]> PING = Topic.binary("isolation.ping");
  private static final byte[] NOTHING = {};
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  private final ServerId self;
  private final PeerRpc peers;
  private final CuratorFramework zookeeper;
  private final AtomicReference<@Nullable ServerId> answered = new AtomicReference<>();
  private final AtomicBoolean hasZooKeeperAnswered = new AtomicBoolean();

  public PeerProbes(ServerId self, PeerCalls peers, CuratorFramework zookeeper) {
    this.self = self;
    this.peers = new PeerRpc(peers);
    this.zookeeper = zookeeper;
  }

  /** Probes again, and returns the answers since the last call. */
  ProbeResult nextRound(Set<ServerId> servers) {
    ServerId last = answered.getAndSet(null);
    boolean hasZooKeeper = hasZooKeeperAnswered.getAndSet(false);
    if (last != null) {
      ask(last);
      return ProbeResult.A_SERVER;
    }
    List<ServerId> others = new ArrayList<>(servers);
    others.remove(self);
    Collections.shuffle(others);
    others.stream().limit(PeerLinkStates.MAX_PINGS).forEach(this::ask);
    askZooKeeper();
    return hasZooKeeper ? ProbeResult.ONLY_ZOOKEEPER : ProbeResult.NOBODY;
  }

  private void ask(ServerId server) {
    peers
        .ask(server, PING, NOTHING, ANSWER_TIMEOUT)
        .thenRun(() -> answered.set(server))
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Bypasses Curator, which would queue and retry the requests. */
  private void askZooKeeper() {
    try {
      zookeeper
          .getZookeeperClient()
          .getZooKeeper()
          .exists(
              Ensemble.ROOT,
              false,
              (code, path, context, stat) -> {
                if (code == Code.OK.intValue() || code == Code.NONODE.intValue()) {
                  hasZooKeeperAnswered.set(true);
                }
              },
              null);
    } catch (Exception e) {
      FaultHandler.reportIfBug("Probing ZooKeeper", e);
      LOG.debug("ZooKeeper can't be asked", e);
    }
  }
}
