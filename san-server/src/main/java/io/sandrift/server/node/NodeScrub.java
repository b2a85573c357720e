package io.sandrift.server.node;

import io.sandrift.server.admin.cluster.ScrubResource;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Starts this server's disk scrubs and replica comparisons, and registers their metrics. */
record NodeScrub(DiskScrubs scrubs, CopyComparer comparer) {

  static NodeScrub start(NodeSettings settings, VolumeStage volumes) {
    DiskScrubs scrubs = volumes.upkeep().scrubs();
    CopyComparer comparer = volumes.upkeep().comparer();
    scrubs.start(
        settings.get(ServerSettings.STORE_SCRUB_INTERVAL),
        settings.get(ServerSettings.STORE_SCRUB_RATE),
        comparer::begin);
    Measurements metrics = volumes.data().load().measurements();
    metrics.register(ServerMetrics.STORE_DAMAGE_FOUND, () -> scrubs.report().foundBlocks());
    metrics.register(ServerMetrics.STORE_DAMAGED, () -> scrubs.report().damagedBlocks());
    metrics.register(ServerMetrics.SCRUB_DIFFERING, comparer::foundBytes);
    metrics.register(ServerMetrics.SCRUB_READ, scrubs::readBytes);
    metrics.register(
        ServerMetrics.SCRUB_ENDED,
        () ->
            Objects.requireNonNullElse(scrubs.progress().ended(), Instant.EPOCH).getEpochSecond());
    return new NodeScrub(scrubs, comparer);
  }

  Optional<String> problem() {
    return scrubs.report().problem();
  }

  ScrubResource resource(ServerStatus status, PeerQueries peers) {
    return new ScrubResource(status, peers, scrubs, scrubs::report, comparer);
  }
}
