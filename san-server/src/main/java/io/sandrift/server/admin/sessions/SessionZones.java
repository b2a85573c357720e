package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.partition.PartitionState;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the zones of a session's host and its server, and the share of its reads that cross zones.
 * Answers from memory.
 */
record SessionZones(Zones zones, SessionData data) {

  /** Null if only one zone is involved. */
  SessionView.@Nullable Zones of(SessionInfo session) {
    String server = zones.of(new ServerId(session.server()));
    String host =
        session.initiatorAddress().map(InetAddress::getHostAddress).map(zones::ofHost).orElse("");
    boolean isFar = !host.isEmpty() && !server.isEmpty() && !host.equals(server);
    if (isFar || zones.servers().size() > 1) {
      return new SessionView.Zones(host, server, isFar ? 1 : fetchedShare(session, server));
    }
    return null;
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
