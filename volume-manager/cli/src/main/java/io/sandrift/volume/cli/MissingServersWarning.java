package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;

/** Warns that a cluster-wide response is incomplete because some servers didn't answer. */
public final class MissingServersWarning {

  private MissingServersWarning() {}

  /** Warns on standard error about the servers that the answer lacks. */
  public static void print(JsonNode answer, PrintWriter err) {
    for (JsonNode server : answer.path("missing")) {
      err.println(
          "sandrift: the result is incomplete: "
              + ControlCharacters.escapeLine(server.path("reason").asText()));
    }
    err.flush();
  }
}
