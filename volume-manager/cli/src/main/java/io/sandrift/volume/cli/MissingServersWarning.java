package io.sandrift.volume.cli;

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
}
