package io.sandrift.volume.repartition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes a repartition {@link Plan} as JSON, for the admin API and for files. */
public final class PlanJson {

  /** The format that this version writes, and the newest that it reads. */
  public static final int FORMAT = 1;

  private record Written(
      int format,
      String purpose,
      long bytes,
      long leastBytes,
      List<Move> moves,
      List<ServerEffect> servers) {}

  private PlanJson() {}

  public static ObjectNode encode(Plan plan) {
    return Json.MAPPER.valueToTree(
        new Written(
            FORMAT, plan.purpose(), plan.bytes(), plan.leastBytes(), plan.moves(), plan.effects()));
  }

  /**
   * Reads the output of {@link #encode} as a stream: memory holds only the moves, whatever else the
   * text contains.
   *
   * @param parser at the plan's beginning; afterwards at its end
   * @throws IllegalArgumentException if it is not a valid plan, or has a newer format; the message
   *     says what was expected
   * @throws IOException if the text ends early, or is not JSON
   */
  public static Plan read(JsonParser parser) throws IOException {
    return new PlanReader(parser).read();
  }
}
