package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.SpellingSuggestion;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns when a command names a service class that no volume has. Any name is accepted as a class,
 * so a typo would otherwise go unnoticed.
 */
public final class UnusedClassWarning {
  private UnusedClassWarning() {}

  public static void print(String name, AdminClient client, PrintWriter err) {
    JsonNode counts = client.get("/v1/policies").path("volumeCounts");
    if (!counts.isObject() || counts.has(name)) {
      return;
    }
    List<String> used = new ArrayList<>();
    counts.fieldNames().forEachRemaining(used::add);
    err.printf(
        "No volume is of class '%s' yet; %s'sandrift volume create NAME --size 10GiB --service-class %s' makes one.%n",
        name,
        SpellingSuggestion.to(name, used)
            .map(near -> "did you mean '" + near + "'? Otherwise ")
            .orElse(""),
        name);
    err.flush();
  }
}
