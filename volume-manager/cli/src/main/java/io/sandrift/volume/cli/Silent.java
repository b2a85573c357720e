package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.Visible;
import java.io.PrintWriter;

/** The servers whose part is missing in an answer for the whole cluster. */
public final class Silent {

  private Silent() {}

  /** Warns on standard error about the servers that the answer lacks. */
  public static void tell(JsonNode answer, PrintWriter err) {
    for (JsonNode server : answer.path("missing")) {
      err.println("sandrift: not all is here: " + Visible.line(server.path("reason").asText()));
    }
    err.flush();
  }
}
