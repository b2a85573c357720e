package io.sandrift.volume.cli;

import io.sandrift.volume.api.sessions.PolicyList;
import io.sandrift.volume.text.SpellingSuggestion;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;

/**
 * Warns when a command names a service class that no volume has. Any name is accepted as a class,
 * so a typo would otherwise go unnoticed.
 */
public final class UnusedClassWarning {
  private UnusedClassWarning() {}

  public static void print(String name, AdminClient client, PrintWriter err) {
    Set<String> used = client.get("/v1/policies", PolicyList.class).value().volumeCounts().keySet();
    if (used.contains(name)) {
      return;
    }
    err.printf(
        "No volume is of class '%s' yet; %s'sandrift volume create NAME --size 10GiB --service-class %s' makes one.%n",
        name,
        SpellingSuggestion.to(name, List.copyOf(used))
            .map(near -> "did you mean '" + near + "'? Otherwise ")
            .orElse(""),
        name);
    err.flush();
  }
}
