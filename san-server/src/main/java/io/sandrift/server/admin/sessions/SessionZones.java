package io.sandrift.server.admin.sessions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.volume.partition.PartitionState;
import java.net.InetAddress;
import java.util.List;

/**
 * Adds zone information to a session's JSON: the zones of its host and its server, and the share of
 * its reads that cross zones. It adds nothing if only one zone is involved, and answers from
 * memory.
 */
record SessionZones(Zones zones, SessionData data) {

  ObjectNode addTo(ObjectNode view, SessionInfo session) {
    String server = zones.of(new ServerId(session.server()));
    String host =
        session.initiatorAddress().map(InetAddress::getHostAddress).map(zones::ofHost).orElse("");
    boolean isFar = !host.isEmpty() && !server.isEmpty() && !host.equals(server);
    if (isFar || zones.servers().size() > 1) {
      view.putObject("zones")
          .put("host", host)
          .put("server", server)
          .put("crossingShare", isFar ? 1 : fetchedShare(session, server));
    }
    return view;
  }

  /** The share of the partitions that the session's server reads from another zone. */
  private double fetchedShare(SessionInfo session, String zone) {
    ServerId server = new ServerId(session.server());
    boolean isSnapshot = session.volume().contains(":");
    List<PartitionState> partitions = data.partitions(session);
    long fetched =
        partitions.stream()
            .filter(entry -> isSnapshot || !entry.inSync().contains(server))
            .filter(entry -> !zones.of(entry.primary()).equals(zone))
            .count();
    return Math.rint(100.0 * fetched / Math.max(1, partitions.size())) / 100;
  }
}
