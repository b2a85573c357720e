package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Polls a long-running operation of the admin API, and prints its progress until it ends. Used by
 * one thread.
 */
public final class OperationWatch {

  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final AdminClient client;
  private final PrintWriter err;
  private String last = "";

  public OperationWatch(AdminClient client, PrintWriter err) {
    this.client = client;
    this.err = err;
  }

  /**
   * Returns when the operation is done, or when the user ends the program.
   *
   * @param path of the operation
   * @return the operation's final state
   * @throws CommandFailure if the operation ended without success
   */
  public JsonNode untilDone(String path) {
    for (long pause = STEP_NANOS / 8; ; pause = Math.min(2 * pause, STEP_NANOS)) {
      JsonNode operation = client.get(path);
      printProgress(operation);
      switch (operation.path("state").asText()) {
        case "running", "paused" -> LockSupport.parkNanos(pause);
        case "done" -> {
          return operation;
        }
        default ->
            throw new CommandFailure(
                ExitCode.FAILURE, operation.path("id").asText() + ": " + detail(operation));
      }
    }
  }

  /**
   * Returns the operation's detail text, which may quote an administrator's reason, or a plan's
   * purpose.
   */
  private static String detail(JsonNode operation) {
    return ControlCharacters.escapeLine(operation.path("detail").asText());
  }

  private void printProgress(JsonNode operation) {
    String line = operation.path("state").asText() + ": " + detail(operation);
    if (!line.equals(last)) {
      err.println(line);
      err.flush();
      last = line;
    }
  }
}
