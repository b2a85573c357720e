package io.sandrift.server.scsi.sbc;

import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The base class for SCSI commands that work on many blocks. It runs them asynchronously, as a
 * sequence of bounded steps.
 *
 * <p>A step may complete at once on the same thread, or later on another. A completion enters the
 * loop if it is not running, and otherwise only leaves a mark, so the stack does not grow. After a
 * few consecutive steps the loop moves to the executor, to avoid blocking an event loop. There it
 * requeues behind other work after the same number of steps.
 *
 * <p>Steps and the end are sequential, though on changing threads; subclasses need no lock.
 */
public abstract class SteppedWork {

  /** The most bytes that one step should handle. */
  public static final int STEP_BYTES = 1 << 20;

  private static final int STEPS_IN_A_ROW = 4;

  private final Executor executor;
  private final AtomicInteger marks = new AtomicInteger();
  private volatile boolean stopped;
  private @Nullable Response failure;
  private @Nullable ResponseListener listener;

  protected SteppedWork(Executor executor) {
    this.executor = executor;
  }

  /** Whether there is a step to do. */
  protected abstract boolean hasNext();

  /** Begins the next step; it ends with {@link #stepped()} or {@link #failed}, called once. */
  protected abstract void step();

  /** Frees the work's resources after the last step. */
  protected void release() {}

  /** The response when all steps are done. */
  protected Response result() {
    return Response.GOOD;
  }

  /** Starts the work. */
  public final void begin(ResponseListener whenDone) {
    this.listener = whenDone;
    enter();
  }

  /** Ends the work before its next step. */
  public void stop() {
    stopped = true;
  }

  /** Whether the work was stopped. A step with several parts may then end early. */
  protected final boolean isStopped() {
    return stopped;
  }

  /** Reports that the current step has succeeded. */
  protected final void stepped() {
    enter();
  }

  /** Reports that the current step has failed. No further step runs. */
  protected final void failed(Response response) {
    failure = response;
    enter();
  }

  /**
   * Returns a completion that ends the step: with success on OK, and otherwise with the response
   * that {@code unit} gives for the error.
   */
  protected final IoCompletion ending(BlockUnit unit, boolean writing) {
    return status -> {
      Response response = unit.response(status, writing);
      if (response.isSuccess()) {
        stepped();
      } else {
        failed(response);
      }
    };
  }

  private void enter() {
    if (marks.getAndIncrement() == 0) {
      loop();
    }
  }

  private void loop() {
    int steps = 0;
    do {
      if (failure != null) {
        end(failure);
        return;
      }
      if (stopped) {
        end(Response.of(ScsiStatus.TASK_ABORTED));
        return;
      }
      if (!hasNext()) {
        end(result());
        return;
      }
      if (steps++ == STEPS_IN_A_ROW) {
        // The mark stays set, so a completion doesn't enter the loop before the executor
        // resumes it.
        try {
          executor.execute(this::loop);
        } catch (RejectedExecutionException stopping) {
          end(Response.of(ScsiStatus.BUSY));
        }
        return;
      }
      step();
    } while (marks.decrementAndGet() != 0);
  }

  private void end(Response response) {
    release();
    if (listener != null) {
      listener.done(response);
    }
  }
}
