package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.IsolationWatch;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.path.PathFault;
import io.sandrift.server.net.path.PathWatch;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Supplies the network path monitor, {@link PathWatch}, with the servers and hosts to ping, and
 * with the known network splits. Safe for all threads.
 */
record NodePaths(ServerId self, ClusterStage cluster, NodeData data, IsolationWatch isolation)
    implements PathWatch.Surroundings {

  @Override
  public Map<ServerId, PathWatch.Addresses> servers(UnaryOperator<String> addressOf) {
    return cluster.membership().members().stream()
        .filter(member -> !member.id().equals(self))
        .collect(
            Collectors.toMap(
                Member::id, member -> cluster.portals().networks().addressesOf(member, addressOf)));
  }

  @Override
  public boolean isRemoved(ServerId server) {
    return data.departures().isRemoved(server);
  }

  @Override
  public Set<String> hosts() {
    return cluster.portals().server().listSessions().stream()
        .filter(session -> !session.identity().isDiscovery())
        .map(Session::clientAddress)
        .filter(address -> !address.isLoopbackAddress())
        .distinct()
        .map(InetAddress::getHostAddress)
        .collect(Collectors.toSet());
  }

  @Override
  public Map<ServerId, PathFault> splits() {
    return data.splits().faults();
  }

  @Override
  public boolean standsAside() {
    return isolation.isIsolated();
  }
}
