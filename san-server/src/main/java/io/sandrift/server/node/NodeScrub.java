package io.sandrift.server.node;

import io.sandrift.server.admin.cluster.ScrubResource;
import io.sandrift.server.admin.query.PeerQuestions;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.replication.repair.BlockRepairer;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.scrub.Scrubber;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** This server's scrub, repairs and comparisons, with their metrics. */
record NodeScrub(Scrubber scrubber, BlockRepairer mender, CopyComparer comparer) {

  static NodeScrub start(
      NodeSettings settings, StorageStage storage, VolumeStage volumes, OpenParts parts) {
    Scrubber scrubber = storage.store().scrubber();
    scrubber.start(
        settings.get(ServerSettings.STORE_SCRUB_INTERVAL),
        settings.get(ServerSettings.STORE_SCRUB_RATE));
    BlockRepairer mender = volumes.mender();
    mender.start();
    CopyComparer comparer = volumes.comparer();
    scrubber.watch(comparer::begin);
    Measurements metrics = volumes.load().measurements();
    metrics.tell(ServerMetrics.STORE_DAMAGE_FOUND, storage.store().damage()::foundBlocks);
    metrics.tell(ServerMetrics.STORE_DAMAGED, () -> mender.report().damagedBlocks());
    metrics.tell(ServerMetrics.SCRUB_DIFFERING, comparer::foundBytes);
    metrics.tell(ServerMetrics.SCRUB_READ, scrubber::readBytes);
    metrics.tell(
        ServerMetrics.SCRUB_ENDED,
        () ->
            Objects.requireNonNullElse(scrubber.progress().ended(), Instant.EPOCH)
                .getEpochSecond());
    return new NodeScrub(scrubber, mender, comparer);
  }

  Optional<String> problem() {
    return mender.report().problem();
  }

  ScrubResource resource(ServerStatus status, PeerQuestions peers) {
    return new ScrubResource(status, peers, scrubber, mender::report, comparer);
  }
}
