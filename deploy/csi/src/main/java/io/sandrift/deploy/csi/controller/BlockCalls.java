package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.cli.AdminClient;
import java.util.List;
import java.util.function.Consumer;

/**
 * Implements the CSI SnapshotMetadata service, which tells backup programs which blocks of a
 * snapshot are allocated or have changed.
 */
final class BlockCalls {

  private static final int VARIABLE_LENGTH = 2;
  private static final int MAX_RANGES = 4096;

  private final ClusterApiClient cluster;
  private final SnapshotCalls snapshots;

  BlockCalls(ClusterApiClient cluster, SnapshotCalls snapshots) {
    this.cluster = cluster;
    this.snapshots = snapshots;
  }

  void allocated(Csi.AllocatedRequest request, Consumer<Csi.BlocksResponse> out) {
    send(request.getSnapshotId(), "", request.getStartingOffset(), request.getMaxResults(), out);
  }

  void changed(Csi.DeltaRequest request, Consumer<Csi.BlocksResponse> out) {
    send(
        request.getTargetSnapshotId(),
        snapshots.find(request.getBaseSnapshotId()).path("name").asText(),
        request.getStartingOffset(),
        request.getMaxResults(),
        out);
  }

  /** Ranges that have become zeros count as changed, but not as allocated. */
  private void send(
      String snapshot, String base, long start, int maxResults, Consumer<Csi.BlocksResponse> out) {
    JsonNode view = snapshots.find(snapshot);
    String path = SnapshotCalls.pathOf(view);
    long size = view.path("sizeBytes").asLong();
    if (start < 0 || start > size) {
      throw CsiException.outOfRange(
          "the starting offset is outside the snapshot's " + size + " bytes");
    }
    if (maxResults < 0) {
      throw CsiException.invalid("max_results can't be negative");
    }
    int most = maxResults == 0 ? MAX_RANGES : Math.min(maxResults, MAX_RANGES);
    for (long offset = start; offset < size; ) {
      JsonNode page =
          cluster.get(path + "/changes?offset=" + offset + AdminClient.parameter("since", base));
      List<Csi.BlockRange> ranges =
          page.path("ranges")
              .valueStream()
              .filter(range -> !base.isEmpty() || !range.path("zero").asBoolean())
              .map(
                  range ->
                      Csi.BlockRange.newBuilder()
                          .setByteOffset(range.path("offset").asLong())
                          .setSizeBytes(range.path("length").asLong())
                          .build())
              .toList();
      for (int from = 0; from < ranges.size(); from += most) {
        out.accept(
            Csi.BlocksResponse.newBuilder()
                .setBlockMetadataType(VARIABLE_LENGTH)
                .setVolumeCapacityBytes(size)
                .addAllBlockMetadata(ranges.subList(from, Math.min(ranges.size(), from + most)))
                .build());
      }
      offset = page.path("nextOffset").asLong(size);
    }
  }
}
