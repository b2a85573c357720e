package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.sample.Sample;
import io.sandrift.server.monitoring.waits.Probes;
import io.sandrift.server.net.OwnLink;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.server.store.space.StoreUsage;
import java.util.List;
import java.util.Optional;

/**
 * Supplies the counters of sessions, partitions and the store that {@link ServerSampler} reads once
 * in each sampling window. Must not block.
 */
public interface MeasuredServer {

  /** The sessions that are here now, discovery sessions left out. */
  List<MeasuredSession> sessions();

  /**
   * A number that changes when a session begins, ends or gets a command. Much cheaper than {@link
   * #sessions}.
   */
  default long sessionsVersion() {
    return sessions().hashCode();
  }

  /** The partitions of which this server is the primary, and that have been used. */
  List<MeasuredResource> resources();

  StoreActivity storeActivity();

  StoreUsage storeUsage();

  /** The sum of the minimum IOPS of the volumes that have sessions here. */
  default long guaranteedIops() {
    return 0;
  }

  /** The probes of this server's waits; asked for once. */
  default Probes probes() {
    return Probes.NONE;
  }

  /** The link to the other servers; empty on loopback. */
  default Optional<OwnLink> link() {
    return Optional.empty();
  }

  /** The last samples of the other servers that are alive. */
  default List<Sample> otherServers() {
    return List.of();
  }
}
