package io.sandrift.deploy.images.export;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.images.Copy;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * The header of an export file: which snapshot it holds, and the volume's geometry.
 *
 * @param base the snapshot that an incremental export is relative to; null in a full export
 * @param isDamaged whether the snapshot may have lost data before it was exported
 */
public record ExportHeader(
    SnapshotIdentity snapshot,
    @Nullable SnapshotIdentity base,
    Instant taken,
    long sizeBytes,
    int blockBytes,
    boolean isDamaged) {

  public ExportHeader {
    if (blockBytes < 512
        || Integer.bitCount(blockBytes) != 1
        || sizeBytes < 1
        || sizeBytes % blockBytes != 0) {
      throw new IllegalArgumentException(
          "no volume has " + sizeBytes + " bytes in blocks of " + blockBytes);
    }
  }

  /** The number of volume bytes that the export covers; unknown for an incremental export. */
  public long coveredBytes() {
    return base == null ? sizeBytes : Copy.UNKNOWN;
  }

  /**
   * Encodes the header with an odd length. The whole export then has an odd length, and cannot be
   * mistaken for a raw image.
   */
  byte[] encode() {
    ObjectNode node = Json.MAPPER.createObjectNode();
    put(node.putObject("snapshot"), snapshot);
    if (base != null) {
      put(node.putObject("base"), base);
    }
    if (isDamaged) {
      node.put("damaged", true);
    }
    String text =
        node.put("taken", taken.toString())
            .put("sizeBytes", sizeBytes)
            .put("blockBytes", blockBytes)
            .toString();
    return (text.length() % 2 == 0 ? text + " " : text).getBytes(StandardCharsets.US_ASCII);
  }

  static ExportHeader decode(byte[] bytes) throws IOException {
    try {
      JsonNode node = Json.MAPPER.readTree(bytes);
      return new ExportHeader(
          identity(node.required("snapshot")),
          node.has("base") ? identity(node.path("base")) : null,
          Instant.parse(node.required("taken").asText()),
          node.path("sizeBytes").asLong(),
          node.path("blockBytes").asInt(),
          node.path("damaged").asBoolean());
    } catch (IOException | IllegalArgumentException | DateTimeParseException e) {
      throw new IOException(
          "the export's header is invalid: "
              + ControlCharacters.escapeLine(String.valueOf(e.getMessage())),
          e);
    }
  }

  private static void put(ObjectNode node, SnapshotIdentity identity) {
    node.put("name", identity.name().toString()).put("id", identity.id());
  }

  private static SnapshotIdentity identity(JsonNode node) {
    return new SnapshotIdentity(
        SnapshotName.parse(node.path("name").asText()), node.path("id").asText());
  }

  @Override
  public String toString() {
    return (base == null
            ? "Full export of " + snapshot
            : "Incremental export of " + snapshot + " since " + base)
        + ", taken "
        + taken.truncatedTo(ChronoUnit.SECONDS)
        + ", "
        + new ByteSize(sizeBytes)
        + (isDamaged ? "; damaged: it may have lost data" : "");
  }
}
