package io.sandrift.deploy.images;

import io.sandrift.volume.cli.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Undoes a command's setup steps, in reverse order. Safe for all threads: after Ctrl-C a shutdown
 * hook closes it while the command still runs.
 */
public final class Cleanup implements AutoCloseable {

  /** A setup step, or its reversal. */
  public interface Step {
    void run() throws IOException;
  }

  private record Undo(Step step, String advice) {}

  private final PrintWriter err;
  private final ArrayDeque<Undo> undos = new ArrayDeque<>();
  private boolean isClosed;

  public Cleanup(PrintWriter err) {
    this.err = err;
  }

  /**
   * Runs a step and records how to undo it, so that Ctrl-C can't come between the two.
   *
   * @param advice shown to the user if the step can't be undone
   */
  public synchronized void setUp(Step step, Step undo, String advice) throws IOException {
    requireOpen();
    step.run();
    undos.push(new Undo(undo, advice));
  }

  /** As {@link #setUp}, for a session. */
  public synchronized <T> T open(Supplier<T> open, Consumer<T> close) throws IOException {
    requireOpen();
    T opened = open.get();
    undos.push(new Undo(() -> close.accept(opened), "a session didn't end in order"));
    return opened;
  }

  private void requireOpen() throws IOException {
    if (isClosed) {
      throw new IOException("interrupted");
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    while (!undos.isEmpty()) {
      Undo undo = undos.pop();
      try {
        undo.step().run();
      } catch (IOException | CommandFailure e) {
        err.println("sandrift: " + undo.advice() + " (" + e.getMessage() + ")");
        err.flush();
      }
    }
  }
}
