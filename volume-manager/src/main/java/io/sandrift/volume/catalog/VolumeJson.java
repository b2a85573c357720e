package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/**
 * Encodes a {@link Volume} as the JSON in its znode, and decodes it. The record's version is not in
 * the JSON; it is the znode's version.
 */
final class VolumeJson {

  /**
   * The newest format, for volumes that are deleted, protected or being copied, or whose name or
   * target is not their key. An older server must refuse these, or it would serve or delete them
   * wrongly.
   */
  static final int FORMAT = 3;

  /**
   * The format of clones, and of volumes that have had a snapshot. A server that doesn't know
   * lineages must refuse these volumes, or it would free shared data when one is deleted.
   */
  private static final int IN_LINEAGE = 2;

  /** The fields that {@link #addStatus} writes. The field {@code name} holds the key. */
  private static final List<String> OF_STATUS =
      List.of(
          "shownName",
          "target",
          "protected",
          "deletion",
          "copy",
          "origin",
          "restores",
          "hadOtherCacheMode");

  /** The format of all other volumes, which all versions read. */
  private static final int PLAIN = 1;

  /**
   * The properties that every record of format 1 has. Other properties are omitted while they have
   * their default, so a server that doesn't know them reads the same record as before.
   */
  private static final List<String> IN_ALL =
      List.of("sizeBytes", "blockBytes", "stripeUnitBytes", "partitions", "serviceClass");

  private VolumeJson() {}

  static byte[] encode(Volume volume) {
    return bytes(object(volume, volume.isClone()));
  }

  /**
   * Encodes a volume that has changed.
   *
   * @param before its previous record; fields that a newer version has added to it are kept
   */
  static byte[] encode(Volume volume, byte[] before) throws IOException {
    ObjectNode record = (ObjectNode) Json.MAPPER.readTree(before);
    return over(record, object(volume, record.has("lineage")));
  }

  /** Encodes a volume that gets its first snapshot, and likewise keeps unknown fields. */
  static byte[] encodeInLineage(Volume volume, byte[] before) throws IOException {
    return over((ObjectNode) Json.MAPPER.readTree(before), object(volume, true));
  }

  private static byte[] over(ObjectNode added, ObjectNode object) {
    VolumeProperties.ALL.forEach(property -> added.remove(property.field()));
    added.remove(List.of("format", "id", "name", "created", Labels.FIELD, RequestedCopies.FIELD));
    added.remove(OF_STATUS);
    return bytes(object.setAll(added));
  }

  private static ObjectNode object(Volume volume, boolean isInLineage) {
    ObjectNode properties = VolumeProperties.write(volume.spec());
    ObjectNode object =
        Json.MAPPER
            .createObjectNode()
            .put("format", isInLineage ? IN_LINEAGE : PLAIN)
            .put("id", volume.id().toString())
            .put("name", volume.key().value());
    IN_ALL.forEach(field -> object.set(field, properties.remove(field)));
    object.put("created", volume.created().toString());
    if (isInLineage) {
      object.put("lineage", volume.lineage().toString());
    }
    for (VolumeProperty property : VolumeProperties.ALL) {
      JsonNode value = properties.path(property.field());
      if (!value.isMissingNode() && !property.isDefault(value)) {
        object.set(property.field(), value);
      }
    }
    addStatus(object, volume);
    return object.setAll(properties.retain(Labels.FIELD, RequestedCopies.FIELD));
  }

  private static void addStatus(ObjectNode object, Volume volume) {
    VolumeStatus status = volume.status();
    if (!status.origin().isEmpty()) {
      object.put("origin", status.origin());
    }
    if (status.restores() > 0) {
      object.put("restores", status.restores());
    }
    if (status.hadOtherCacheMode()) {
      object.put("hadOtherCacheMode", true);
    }
    if (!volume.name().equals(status.key())
        || !status.target().equals(status.key())
        || status.isProtected()) {
      object
          .put("format", FORMAT)
          .put("shownName", volume.name().value())
          .put("target", status.target().value())
          .put("protected", status.isProtected());
    }
    if (status.copy() != null) {
      object.put("format", FORMAT).set("copy", Json.MAPPER.valueToTree(status.copy()));
    }
    if (volume.isDeleted()) {
      object.put("format", FORMAT).set("deletion", Json.MAPPER.valueToTree(volume.deletion()));
    }
  }

  private static VolumeStatus status(JsonNode object, VolumeName key) throws IOException {
    return new VolumeStatus(
        key,
        new VolumeName(object.path("target").asText(key.value())),
        object.path("origin").asText(),
        object.path("protected").asBoolean(),
        object.path("restores").asInt(),
        object.has("deletion")
            ? Json.MAPPER.treeToValue(object.get("deletion"), VolumeStatus.Deletion.class)
            : null,
        object.has("copy") ? Json.MAPPER.treeToValue(object.get("copy"), PendingCopy.class) : null,
        object.path("hadOtherCacheMode").asBoolean());
  }

  private static byte[] bytes(JsonNode object) {
    return object.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * @throws UnreadableVolumeException if the bytes are not a valid record, or have a newer format
   */
  static Volume decode(byte[] bytes, int version) {
    try {
      JsonNode object = Json.MAPPER.readTree(bytes);
      int format = object.required("format").asInt();
      if (format > FORMAT) {
        throw new UnreadableVolumeException(
            "a volume's record has format "
                + format
                + ", this version reads up to "
                + FORMAT
                + "; run the version that wrote it, or a newer one");
      }
      IN_ALL.forEach(object::required);
      VolumeId id = VolumeId.parse(object.required("id").asText());
      VolumeName key = new VolumeName(object.required("name").asText());
      boolean isInLineage = format == IN_LINEAGE || (format == FORMAT && object.has("lineage"));
      return new Volume(
          id,
          VolumeProperties.read(
              new VolumeName(object.path("shownName").asText(key.value())), object),
          Instant.parse(object.required("created").asText()),
          version,
          isInLineage ? VolumeId.parse(object.required("lineage").asText()) : id,
          status(object, key));
    } catch (IOException | IllegalArgumentException | DateTimeParseException e) {
      throw new UnreadableVolumeException("a volume's record in ZooKeeper can't be read: " + e, e);
    }
  }
}
