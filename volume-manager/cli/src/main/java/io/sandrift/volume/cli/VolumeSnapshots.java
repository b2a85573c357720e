package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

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
    return snapshot(server.get(path(name) + "?sizes=false"));
  }

  /** Whether the snapshot may have lost data. */
  public boolean isDamaged(SnapshotName name) {
    return server.get(path(name) + "?sizes=false").has("damaged");
  }

  public boolean isDamaged(VolumeName volume) {
    return server.get(ApiPaths.VOLUMES + "/" + volume).has("damaged");
  }

  /** Returns the snapshots of one volume. */
  public List<Snapshot> of(VolumeName volume) {
    List<Snapshot> all = new ArrayList<>();
    server
        .list(SNAPSHOTS + "?sizes=false&volume=" + volume, "snapshots")
        .path("snapshots")
        .forEach(each -> all.add(snapshot(each)));
    return all;
  }

  public void take(SnapshotName name) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.putArray("names").add(name.toString());
    server.post(SNAPSHOTS, request);
  }

  public void delete(SnapshotName name) {
    server.delete(path(name));
  }

  public void publish(SnapshotName name) {
    server.put(path(name) + "/target", JsonNodeFactory.instance.objectNode());
  }

  public Snapshot unpublish(SnapshotName name) {
    return snapshot(server.delete(path(name) + "/target"));
  }

  public Changes changes(SnapshotName since, SnapshotName to, long offset) {
    return changesOf(path(to), since, offset);
  }

  /** Returns the changes between a snapshot and its volume's current state. */
  public Changes changesSince(SnapshotName since, long offset) {
    return changesOf(ApiPaths.VOLUMES + "/" + since.volume(), since, offset);
  }

  private Changes changesOf(String path, SnapshotName since, long offset) {
    JsonNode page = server.get(path + "/changes?since=" + since + "&offset=" + offset);
    List<Change> ranges = new ArrayList<>();
    for (JsonNode range : page.required("ranges")) {
      ranges.add(
          new Change(
              range.required("offset").asLong(),
              range.required("length").asLong(),
              range.path("zero").asBoolean()));
    }
    return new Changes(ranges, page.path("nextOffset").asLong(Long.MAX_VALUE));
  }

  private static String path(SnapshotName name) {
    return SNAPSHOTS + "/" + name;
  }

  private static Snapshot snapshot(JsonNode node) {
    return new Snapshot(
        SnapshotName.parse(node.required("name").asText()),
        node.required("lineage").asText(),
        node.required("number").asLong(),
        Instant.parse(node.required("taken").asText()),
        node.required("sizeBytes").asLong(),
        node.path("published").asBoolean());
  }
}
