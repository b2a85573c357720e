package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.List;

/** Warns that a cluster-wide response is incomplete because some servers didn't answer. */
public final class MissingServersWarning {

  private MissingServersWarning() {}

  /** Warns on standard error about the servers that the answer lacks. */
  public static void print(List<MissingServer> missing, PrintWriter err) {
    for (MissingServer server : missing) {
      err.println(
          "sandrift: the result is incomplete: " + ControlCharacters.escapeLine(server.reason()));
    }
    err.flush();
  }

  /** The same for an answer that has no record. */
  public static void print(JsonNode answer, PrintWriter err) {
    print(
        answer
            .path("missing")
            .valueStream()
            .map(server -> Answer.of(server, MissingServer.class).value())
            .toList(),
        err);
  }
}
