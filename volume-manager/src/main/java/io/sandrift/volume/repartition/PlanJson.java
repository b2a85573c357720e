package io.sandrift.volume.repartition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** A {@link Plan} as JSON, for the admin API and for files. */
public final class PlanJson {

  /** The format that this version writes, and the newest that it reads. */
  static final int FORMAT = 1;

  private PlanJson() {}

  public static ObjectNode encode(Plan plan) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("format", FORMAT)
            .put("purpose", plan.purpose())
            .put("bytes", plan.bytes())
            .put("leastBytes", plan.leastBytes());
    ArrayNode moves = node.putArray("moves");
    for (Move move : plan.moves()) {
      moves
          .addObject()
          .put("volume", move.volume().value())
          .put("volumeId", move.volumeId().toString())
          .put("partition", move.partition())
          .put("from", move.from().value())
          .put("to", move.to().value())
          .put("bytes", move.bytes());
    }
    ArrayNode effects = node.putArray("servers");
    for (ServerEffect effect : plan.effects()) {
      effects
          .addObject()
          .put("server", effect.server().value())
          .put("partitionsBefore", effect.partitionsBefore())
          .put("partitionsAfter", effect.partitionsAfter())
          .put("usedBytesBefore", effect.usedBytesBefore())
          .put("usedBytesAfter", effect.usedBytesAfter())
          .put("capacityBytes", effect.capacityBytes())
          .put("pressureBefore", effect.pressureBefore())
          .put("pressureAfter", effect.pressureAfter());
    }
    return node;
  }

  /**
   * Reads the output of {@link #encode}.
   *
   * @throws IllegalArgumentException if it is not a valid plan, or has a newer format; the message
   *     says what was expected
   */
  public static Plan decode(JsonNode node) {
    try (JsonParser parser = node.traverse()) {
      parser.nextToken();
      return read(parser);
    } catch (IOException e) {
      throw new IllegalArgumentException("the plan can't be read: " + e.getMessage(), e);
    }
  }

  /**
   * As {@link #decode}, but streaming: memory holds only the moves, whatever else the text
   * contains.
   *
   * @param parser at the plan's beginning; afterwards at its end
   * @throws IOException if the text ends early, or is not JSON
   */
  public static Plan read(JsonParser parser) throws IOException {
    return new PlanReader(parser).read();
  }
}
