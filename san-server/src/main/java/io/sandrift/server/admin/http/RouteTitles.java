package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Provides a readable title for each admin API route, for display with audit entries. A route's
 * title is the {@code summary} in its OpenAPI description, up to the first semicolon, colon or full
 * stop. Safe for all threads.
 */
public final class RouteTitles {
  private volatile Map<String, String> byAction = Map.of();

  /** Takes the titles from the assembled description, before the server listens. */
  void readFrom(JsonNode description) {
    Map<String, String> titles = new HashMap<>();
    for (var path : description.path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        String summary = operation.getValue().path("summary").asText();
        if (!summary.isEmpty()) {
          titles.put(
              operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
              summary.split("[;:.]( |$)", 2)[0]);
        }
      }
    }
    byAction = Map.copyOf(titles);
  }

  /**
   * @param action such as {@code POST /v1/servers/{id}/drain}
   * @return empty for a route that this version doesn't have
   */
  public Optional<String> of(String action) {
    return Optional.ofNullable(byAction.get(action));
  }
}
