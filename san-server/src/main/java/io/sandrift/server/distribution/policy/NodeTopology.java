package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Set;

/**
 * Tells the policies that distribute clients which machine (node) each server runs on, and how fit
 * each server is to take clients. That rating comes from the machine's control process ({@code
 * sandrift monitor}), an optional process that combines the load of the servers on one machine.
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
