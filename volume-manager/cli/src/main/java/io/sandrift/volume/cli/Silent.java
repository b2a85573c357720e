package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.Visible;
import java.io.PrintWriter;

/**
 * Warns that a cluster-wide response is incomplete because some servers didn't answer.
 */
public final class Silent {

  private Silent() {}

  /** Warns on standard error about the servers that the answer lacks. */
  public static void tell(JsonNode answer, PrintWriter err) {
    for (JsonNode server : answer.path("missing")) {
      err.println("sandrift: the result is incomplete: " + Visible.line(server.path("reason").asText()));
    }
    err.flush();
  }
}
