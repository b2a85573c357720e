package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Set;

/**
 * Tells the distribution policies which machine (node) each server runs on, and how that machine's
 * control process rates the server.
 */
public interface NodeTopology {

  /** Each server is a node of its own, and has no rating. */
  NodeTopology NONE =
      new NodeTopology() {
        @Override
        public String node(ServerId server) {
          return server.value();
        }

        @Override
        public double rating(ServerId server) {
          return 1;
        }
      };

  /** The machine that a server runs on, which several servers may share. */
  String node(ServerId server);

  /**
   * The servers whose combined load is the load of this server's node, as its control process
   * reports them. Includes this server, which is the only element if no control process reports it.
   */
  default Set<ServerId> instances(ServerId server) {
    return Set.of(server);
  }

  /** The server's rating by its node's control process, 0 to 1; 1 if it has no rating. */
  double rating(ServerId server);
}
