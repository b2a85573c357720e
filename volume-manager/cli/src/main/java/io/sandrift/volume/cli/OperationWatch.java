package io.sandrift.volume.cli;

import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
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
  public Answer<OperationView> untilDone(String path) {
    for (long pause = STEP_NANOS / 8; ; pause = Math.min(2 * pause, STEP_NANOS)) {
      Answer<OperationView> answer = client.get(path, OperationView.class);
      OperationView operation = answer.value();
      printProgress(operation);
      if (operation.state().is(OperationState.DONE)) {
        return answer;
      }
      if (!operation.state().is(OperationState.RUNNING)
          && !operation.state().is(OperationState.PAUSED)) {
        throw new CommandFailure(ExitCode.FAILURE, operation.id() + ": " + detail(operation));
      }
      LockSupport.parkNanos(pause);
    }
  }

  /**
   * Returns the operation's detail text, which may quote an administrator's reason, or a plan's
   * purpose.
   */
  private static String detail(OperationView operation) {
    return ControlCharacters.escapeLine(operation.detail());
  }

  private void printProgress(OperationView operation) {
    String line = operation.state() + ": " + detail(operation);
    if (!line.equals(last)) {
      err.println(line);
      err.flush();
      last = line;
    }
  }
}
