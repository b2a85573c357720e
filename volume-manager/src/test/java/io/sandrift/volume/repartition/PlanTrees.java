package io.sandrift.volume.repartition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** Reads the output of {@link PlanJson#encode}. */
final class PlanTrees {
  private PlanTrees() {}

  static Plan decode(JsonNode node) {
    try (JsonParser parser = node.traverse()) {
      parser.nextToken();
      return PlanJson.read(parser);
    } catch (IOException e) {
      throw new IllegalArgumentException("the plan can't be read: " + e.getMessage(), e);
    }
  }
}
