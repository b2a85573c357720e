package io.sandrift.volume.partition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Encodes a {@link PartitionMap} as JSON, and decodes it. Servers are named once, in a list, and
 * entries refer to them by index: {@code [epoch, [replicas], [in sync]]}, followed by {@code true}
 * if blank. So the largest map, 1024 partitions, stays two orders of magnitude below ZooKeeper's
 * limit for a znode.
 */
final class PartitionMapJson {

  /** The newest format. A map has it only while some entry is blank. */
  static final int FORMAT = 3;

  /** The format of all other maps, and of pointers. Format 1 is the same without replicas. */
  private static final int REPLICAS = 2;

  /** ZooKeeper's default limit for one znode's data (jute.maxbuffer). */
  static final int MAX_BYTES = 0xfffff;

  private PartitionMapJson() {}

  /**
   * @throws CatalogException if the map is too large for a znode
   */
  static byte[] encode(StoredMap stored) {
    PartitionMap map = stored.map();
    Map<ServerId, Integer> numbers = new LinkedHashMap<>();
    ObjectNode node =
        Json.MAPPER
            .createObjectNode()
            .put("format", map.hasBlankEntries() ? FORMAT : REPLICAS)
            .put("volume", map.volume().toString());
    if (stored.isRead()) {
      node.put("firstVersion", stored.firstVersion());
    }
    ArrayNode servers = node.putArray("servers");
    ArrayNode entries = node.putArray("entries");
    for (PartitionState entry : map.entries()) {
      ArrayNode encoded = entries.addArray().add(entry.epoch());
      for (List<ServerId> list : List.of(entry.replicas(), entry.inSync())) {
        ArrayNode references = encoded.addArray();
        for (ServerId server : list) {
          Integer number = numbers.get(server);
          if (number == null) {
            number = numbers.size();
            numbers.put(server, number);
            servers.add(server.value());
          }
          references.add(number);
        }
      }
      if (entry.isBlank()) {
        encoded.add(true);
      }
    }
    byte[] bytes = node.toString().getBytes(StandardCharsets.UTF_8);
    if (bytes.length >= MAX_BYTES) {
      throw new CatalogRefusedException(
          "the partition map of volume "
              + map.volume()
              + " takes "
              + bytes.length
              + " bytes, ZooKeeper holds less than "
              + MAX_BYTES
              + "; use fewer partitions or replicas");
    }
    return bytes;
  }

  /** Encodes the pointer from a volume's name to its map's own znode. */
  static byte[] pointer(VolumeId map) {
    ObjectNode node =
        Json.MAPPER.createObjectNode().put("format", REPLICAS).put("map", map.toString());
    return node.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the id that a {@link #pointer} names; empty for any other content, which {@link
   * #decode} handles.
   */
  static Optional<VolumeId> pointsTo(byte[] bytes) {
    try {
      JsonNode node = Json.MAPPER.readTree(bytes);
      return node.path("format").asInt() == REPLICAS && node.has("map")
          ? Optional.of(VolumeId.parse(node.path("map").asText()))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static StoredMap decode(ChildData znode) {
    return decode(znode.getData(), znode.getStat().getVersion());
  }

  /**
   * @throws CatalogException if the bytes are not a valid partition map, or have a newer format
   */
  static StoredMap decode(byte[] bytes, int znodeVersion) {
    try (JsonParser parser = Json.MAPPER.createParser(bytes)) {
      ObjectNode node = Json.MAPPER.createObjectNode();
      PartitionStateParser rows = new PartitionStateParser();
      PartitionStateParser.expect(JsonToken.START_OBJECT, parser.nextToken());
      for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
        JsonToken value = parser.nextToken();
        if (field.equals("entries")
            && value == JsonToken.START_ARRAY
            && node.path("format").asInt() <= FORMAT) {
          rows.read(parser);
        } else {
          node.set(field, Json.MAPPER.<JsonNode>readTree(parser));
        }
      }
      requireKnown(node.required("format").asInt());
      List<ServerId> servers = new ArrayList<>();
      node.required("servers").forEach(server -> servers.add(new ServerId(server.asText())));
      VolumeId volume = VolumeId.parse(node.required("volume").asText());
      int firstVersion = node.path("firstVersion").asInt();
      return new StoredMap(
          new PartitionMap(volume, firstVersion + znodeVersion, rows.entries(servers)),
          node.has("firstVersion") ? firstVersion : null);
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new DamagedCatalogException("a partition map in ZooKeeper can't be read: " + e, e);
    }
  }

  private static void requireKnown(int format) {
    if (format > FORMAT) {
      throw new DamagedCatalogException(
          "a partition map has format "
              + format
              + ", this version reads up to "
              + FORMAT
              + "; run the version that wrote it, or a newer one");
    }
  }
}
