package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster.Server;

/** The ways in which a test makes a server fail, and brings it back. */
public enum Loss {
  KILL,
  SIGSTOP,
  CUT_FROM_PEERS,
  CUT_FROM_PEERS_AND_ZOOKEEPER,
  FULL_DISK,
  FAILED_DISK,
  HUNG_DISK,
  EMPTIED_DISK,
  ORDERLY_STOP;

  /**
   * @param isSilent whether a cut leaves the connections open
   */
  public void inflict(FragileCluster cluster, Server server, boolean isSilent) throws Exception {
    switch (this) {
      case KILL, EMPTIED_DISK -> server.kill();
      case SIGSTOP -> server.pause();
      case CUT_FROM_PEERS -> cluster.cutFromPeers(server, isSilent);
      case CUT_FROM_PEERS_AND_ZOOKEEPER -> {
        cluster.cutFromZooKeeper(server, isSilent);
        cluster.cutFromPeers(server, isSilent);
      }
      case FULL_DISK -> cluster.disk(server).fill();
      case FAILED_DISK -> cluster.disk(server).fail();
      case HUNG_DISK -> cluster.disk(server).hang();
      case ORDERLY_STOP ->
          assertThat(server.terminate()).as("exit code of %s", server.id()).isZero();
    }
  }

  public void repair(FragileCluster cluster, Server server) throws Exception {
    switch (this) {
      case KILL, ORDERLY_STOP -> server.restart();
      case SIGSTOP -> server.resume();
      case CUT_FROM_PEERS, CUT_FROM_PEERS_AND_ZOOKEEPER -> cluster.reconnect(server);
      case FULL_DISK, HUNG_DISK -> cluster.disk(server).repair();
      case FAILED_DISK -> {
        // A process never recovers from a failed sync.
        server.kill();
        cluster.disk(server).repair();
        server.restart();
      }
      case EMPTIED_DISK -> {
        // Until its registration ends, the server's id belongs to the old directory.
        cluster.copies().awaitUnregistered(server);
        server.setVariable("SANDRIFT_STORE_REPLACES", cluster.disk(server).empty());
        server.restart();
      }
    }
  }

  public boolean isCut() {
    return this == CUT_FROM_PEERS || this == CUT_FROM_PEERS_AND_ZOOKEEPER;
  }
}
