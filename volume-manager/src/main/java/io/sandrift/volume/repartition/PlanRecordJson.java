package io.sandrift.volume.repartition;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@link PlanRecord}s and {@link MoveReport}s as compressed JSON for their znodes, and
 * decodes them.
 */
final class PlanRecordJson {

  /** Leaves space for the record to grow, since a plan must be able to record its end. */
  private static final int MAX_NEW_BYTES = ZnodeTable.MAX_VALUE_BYTES - (8 << 10);

  /** No server writes a longer report. */
  private static final int MAX_REPORT_BYTES = 64 << 10;

  /** The fields beside the plan, which is streamed. */
  private record Header(
      @JsonProperty(required = true) long id,
      @JsonProperty(required = true) PlanState state,
      long bytesPerSecond,
      @JsonSetter(nulls = Nulls.AS_EMPTY) String by,
      @JsonProperty(required = true) Instant created,
      @JsonSetter(nulls = Nulls.AS_EMPTY) String note,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Instant ended) {}

  private PlanRecordJson() {}

  /**
   * Encodes the record of a plan that is to begin.
   *
   * @throws CatalogException if the plan is too large for a znode
   */
  static byte[] encodeNew(PlanRecord record) {
    byte[] bytes = encode(record);
    if (bytes.length > MAX_NEW_BYTES) {
      throw new CatalogRefusedException(
          "the plan has "
              + record.plan().moves().size()
              + " moves, too many to be kept in ZooKeeper; plan for fewer volumes at a time, with"
              + " --volume");
    }
    return bytes;
  }

  static byte[] encode(PlanRecord record) {
    ObjectNode node =
        Json.MAPPER.valueToTree(
            new Header(
                record.id(),
                record.state(),
                record.bytesPerSecond(),
                record.by(),
                record.created(),
                record.note(),
                record.ended()));
    return compressed(node.set("plan", PlanJson.encode(record.plan())));
  }

  static PlanRecord decode(byte[] bytes, int version) {
    ObjectNode node = Json.MAPPER.createObjectNode();
    Plan plan = null;
    try (JsonParser parser = Json.MAPPER.createParser(plain(bytes))) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        if (name.equals("plan")) {
          plan = PlanJson.read(parser);
        } else {
          node.set(name, Json.MAPPER.readTree(parser));
        }
      }
      if (plan == null) {
        throw new IllegalArgumentException("it has no plan");
      }
      Header header = Json.MAPPER.treeToValue(node, Header.class);
      return new PlanRecord(
          header.id(),
          plan,
          header.state(),
          header.bytesPerSecond(),
          header.by(),
          header.created(),
          header.ended(),
          header.note(),
          version);
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedCatalogException("a repartition plan in ZooKeeper can't be read: " + e, e);
    }
  }

  static byte[] encode(MoveReport report) {
    return compressed(report);
  }

  static MoveReport decodeReport(byte[] bytes) {
    try (InputStream in = plain(bytes)) {
      return Json.read(in.readNBytes(MAX_REPORT_BYTES), MoveReport.class);
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedCatalogException("a repartition report in ZooKeeper can't be read: " + e, e);
    }
  }

  private static byte[] compressed(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(Json.bytes(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static InputStream plain(byte[] bytes) throws IOException {
    return new GZIPInputStream(new ByteArrayInputStream(bytes));
  }
}
