package io.sandrift.volume.lineage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * A lineage (a volume with its snapshots and clones) as it is stored in its znode, with its JSON
 * encoding. Volumes are listed once, as {@link LineageMembers} describes. Branches (linear
 * histories of a volume) and points (snapshots) refer to the volumes by their index in that list:
 *
 * <pre>
 *   a branch  [number, origin, volume or -1]
 *   a point   [number, branch, volume, name, taken in ms, size, state, published, schedule, coordinator]
 * </pre>
 *
 * @param names the keys of the volumes that exist
 * @param transactions the random ids of the latest transactions, from which a writer learns whether
 *     a transaction whose answer was lost took effect
 */
record StoredLineage(Lineage lineage, Map<VolumeId, VolumeName> names, List<Long> transactions) {

  private static final int TRANSACTIONS_KEPT = 32;

  /** Indexed by their stored numbers. */
  private static final List<SnapshotPoint.State> STATES =
      List.of(SnapshotPoint.State.TAKING, SnapshotPoint.State.READY, SnapshotPoint.State.NAMELESS);

  static StoredLineage plain(VolumeId id) {
    return new StoredLineage(Lineage.plain(id), Map.of(), List.of());
  }

  /**
   * @param volumes includes the volumes that are new in the lineage
   */
  StoredLineage next(Lineage changed, Collection<Volume> volumes, long transaction) {
    Map<VolumeId, VolumeName> allNames = new HashMap<>(names);
    volumes.forEach(volume -> allNames.put(volume.id(), volume.key()));
    return new StoredLineage(
        changed,
        allNames,
        Stream.concat(Stream.of(transaction), transactions.stream())
            .limit(TRANSACTIONS_KEPT)
            .toList());
  }

  byte[] encode() {
    ObjectNode record =
        JsonNodeFactory.instance
            .objectNode()
            .put("format", LineageMembers.FORMAT)
            .put("id", lineage.id().toString())
            .put("number", lineage.number())
            .put("made", lineage.made());
    ArrayNode volumes = record.putArray("volumes");
    Map<VolumeId, Integer> places = new HashMap<>();
    ToIntFunction<VolumeId> place =
        volume -> places.computeIfAbsent(volume, id -> append(id, volumes));
    ArrayNode branches = record.putArray("branches");
    for (Branch branch : lineage.branches()) {
      branches
          .addArray()
          .add(branch.number())
          .add(branch.origin())
          .add(branch.volume() == null ? -1 : place.applyAsInt(branch.volume()));
    }
    ArrayNode points = record.putArray("points");
    for (SnapshotPoint point : lineage.points()) {
      points
          .addArray()
          .add(point.number())
          .add(point.branch())
          .add(place.applyAsInt(point.volume()))
          .add(point.name())
          .add(point.taken().toEpochMilli())
          .add(point.sizeBytes())
          .add(STATES.indexOf(point.state()))
          .add(point.isPublished() ? 1 : 0)
          .add(point.schedule())
          .add(point.coordinator());
    }
    transactions.forEach(record.putArray("transactions")::add);
    return record.toString().getBytes(StandardCharsets.UTF_8);
  }

  private int append(VolumeId id, ArrayNode volumes) {
    ObjectNode member = volumes.addObject().put("id", id.toString());
    VolumeName name = names.get(id);
    if (name != null) {
      member.put("name", name.value());
    }
    return volumes.size() - 1;
  }

  /**
   * @throws CatalogException if the znode is not a valid lineage, or has a newer format
   */
  static StoredLineage decode(ChildData znode) {
    JsonNode record = LineageMembers.parse(znode);
    try {
      List<VolumeId> volumes = new ArrayList<>();
      Map<VolumeId, VolumeName> names = new HashMap<>();
      Set<VolumeId> deleted = new HashSet<>();
      for (JsonNode member : record.required("volumes")) {
        VolumeId id = VolumeId.parse(member.required("id").asText());
        volumes.add(id);
        if (member.has("name")) {
          names.put(id, new VolumeName(member.path("name").asText()));
        } else {
          deleted.add(id);
        }
      }
      Lineage lineage =
          new Lineage(
              VolumeId.parse(record.required("id").asText()),
              znode.getStat().getVersion(),
              record.required("number").asLong(),
              record.required("made").asLong(),
              list(record.required("branches"), row -> branch(row, volumes)),
              list(record.required("points"), row -> point(row, volumes)));
      return new StoredLineage(
          LineageRules.without(lineage, deleted),
          names,
          list(record.required("transactions"), JsonNode::asLong));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper can't be read: " + e, e);
    }
  }

  private static Branch branch(JsonNode row, List<VolumeId> volumes) {
    int place = row.required(2).asInt();
    return new Branch(
        row.required(0).asLong(), row.required(1).asLong(), place < 0 ? null : volumes.get(place));
  }

  private static SnapshotPoint point(JsonNode row, List<VolumeId> volumes) {
    return new SnapshotPoint(
        row.required(0).asLong(),
        row.required(1).asLong(),
        volumes.get(row.required(2).asInt()),
        row.required(3).asText(),
        Instant.ofEpochMilli(row.required(4).asLong()),
        row.required(5).asLong(),
        STATES.get(row.required(6).asInt()),
        row.required(7).asBoolean(),
        row.required(8).asText(),
        row.required(9).asLong());
  }

  private static <T> List<T> list(JsonNode array, Function<JsonNode, T> decoder) {
    List<T> list = new ArrayList<>();
    array.forEach(element -> list.add(decoder.apply(element)));
    return list;
  }
}
