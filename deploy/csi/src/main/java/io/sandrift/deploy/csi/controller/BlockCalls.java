package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.api.snapshots.ChangeList;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.AdminClient;
import java.util.List;
import java.util.Objects;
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
        snapshots.find(request.getBaseSnapshotId()).name(),
        request.getStartingOffset(),
        request.getMaxResults(),
        out);
  }

  /** Ranges that have become zeros count as changed, but not as allocated. */
  private void send(
      String snapshot, String base, long start, int maxResults, Consumer<Csi.BlocksResponse> out) {
    SnapshotView view = snapshots.find(snapshot);
    String path = SnapshotCalls.pathOf(view);
    long size = view.sizeBytes();
    if (start < 0 || start > size) {
      throw CsiException.outOfRange(
          "the starting offset is outside the snapshot's " + size + " bytes");
    }
    if (maxResults < 0) {
      throw CsiException.invalid("max_results can't be negative");
    }
    int most = maxResults == 0 ? MAX_RANGES : Math.min(maxResults, MAX_RANGES);
    for (long offset = start; offset < size; ) {
      ChangeList page =
          cluster.get(
              path + "/changes?offset=" + offset + AdminClient.parameter("since", base),
              ChangeList.class);
      List<Csi.BlockRange> ranges =
          page.ranges().stream()
              .filter(range -> !base.isEmpty() || !range.zero())
              .map(
                  range ->
                      Csi.BlockRange.newBuilder()
                          .setByteOffset(range.offset())
                          .setSizeBytes(range.length())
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
      offset = Objects.requireNonNullElse(page.nextOffset(), size);
    }
  }
}
