package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.snapshots.ChangeList;
import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotRequest;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * The requests about snapshots that export and import send to a server. Refusals are {@link
 * CommandFailure}s.
 */
public final class VolumeSnapshots {

  private static final String SNAPSHOTS = "/v1/snapshots";

  /**
   * A snapshot. Its lineage and number distinguish it from an earlier snapshot of the same name.
   */
  public record Snapshot(
      SnapshotName name,
      String lineage,
      long number,
      Instant taken,
      long sizeBytes,
      boolean isPublished) {}

  /** A range in which two snapshots differ, and whether the newer has zeros there. */
  public record Change(long offset, long length, boolean isZero) {}

  /** Some changes, ascending, and where to ask for more; {@link Long#MAX_VALUE} after the last. */
  public record Changes(List<Change> ranges, long nextOffset) {}

  private final AdminClient server;

  VolumeSnapshots(AdminClient server) {
    this.server = server;
  }

  public Snapshot get(SnapshotName name) {
    return snapshot(view(name));
  }

  /** Whether the snapshot may have lost data. */
  public boolean isDamaged(SnapshotName name) {
    return view(name).damaged();
  }

  public boolean isDamaged(VolumeName volume) {
    return server
        .get(ApiPaths.VOLUMES + "/" + volume, VolumeView.class)
        .value()
        .features()
        .damaged();
  }

  /** Returns the snapshots of one volume. */
  public List<Snapshot> of(VolumeName volume) {
    return server
        .list(SNAPSHOTS + "?sizes=false&volume=" + volume, "snapshots", SnapshotList.class)
        .value()
        .snapshots()
        .stream()
        .map(VolumeSnapshots::snapshot)
        .toList();
  }

  public void take(SnapshotName name) {
    server.post(
        SNAPSHOTS, new SnapshotRequest(List.of(name.toString()), MissingNode.getInstance()));
  }

  public void delete(SnapshotName name) {
    server.delete(path(name));
  }

  public void publish(SnapshotName name) {
    server.put(path(name) + "/target", ApiRequest.empty());
  }

  public Snapshot unpublish(SnapshotName name) {
    return snapshot(server.delete(path(name) + "/target", SnapshotView.class).value());
  }

  public Changes changes(SnapshotName since, SnapshotName to, long offset) {
    return changesOf(path(to), since, offset);
  }

  /** Returns the changes between a snapshot and its volume's current state. */
  public Changes changesSince(SnapshotName since, long offset) {
    return changesOf(ApiPaths.VOLUMES + "/" + since.volume(), since, offset);
  }

  private Changes changesOf(String path, SnapshotName since, long offset) {
    ChangeList page =
        server
            .get(path + "/changes?since=" + since + "&offset=" + offset, ChangeList.class)
            .value();
    return new Changes(
        page.ranges().stream()
            .map(range -> new Change(range.offset(), range.length(), range.zero()))
            .toList(),
        Objects.requireNonNullElse(page.nextOffset(), Long.MAX_VALUE));
  }

  private SnapshotView view(SnapshotName name) {
    return server.get(path(name) + "?sizes=false", SnapshotView.class).value();
  }

  private static String path(SnapshotName name) {
    return SNAPSHOTS + "/" + name;
  }

  private static Snapshot snapshot(SnapshotView view) {
    return new Snapshot(
        SnapshotName.parse(view.name()),
        view.lineage(),
        view.number(),
        view.taken(),
        view.sizeBytes(),
        view.publication().published());
  }
}
