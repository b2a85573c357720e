package io.sandrift.server.scsi.disk;

import io.netty.buffer.Unpooled;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ScsiStatus;
import io.sandrift.server.scsi.unit.SharedUnit;
import io.sandrift.server.scsi.unit.UnitChange;
import io.sandrift.server.scsi.unit.UnitChanges.Outcome;
import io.sandrift.server.scsi.unit.UnitState;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A running SCSI command that changes the state that all servers of a logical unit share, such as
 * its reservations. An abort ends the command at once, because it has no I/O in flight, so two
 * nexuses (host sessions) that preempt each other don't wait for each other. Its change is then
 * dropped, unless it is being written already.
 */
final class PendingChange<R> implements Execution.Later {

  private final SharedUnit unit;
  private final UnitChange<R> change;
  private final Function<R, Response> answer;
  private final AtomicReference<@Nullable Consumer<Response>> waiting = new AtomicReference<>();

  /**
   * @param answer converts the change's outcome into the response for the nexus
   */
  PendingChange(SharedUnit unit, UnitChange<R> change, Function<R, Response> answer) {
    this.unit = unit;
    this.change = change;
    this.answer = answer;
  }

  @Override
  public void start(Execution.DataListener listener) {
    begin(response -> listener.done(response, Unpooled.EMPTY_BUFFER));
  }

  /** Makes the change; the listener is called exactly once. */
  void begin(Consumer<Response> listener) {
    waiting.set(listener);
    unit.change(this::unlessAborted, outcome -> end(response(outcome)));
  }

  /** Otherwise a REGISTER that waits in a queue could undo the fence that has aborted it. */
  private UnitChange.Step<R> unlessAborted(UnitState now) {
    UnitChange.Step<R> step = change.from(now);
    return waiting.get() == null ? new UnitChange.Step<>(Optional.empty(), step.answer()) : step;
  }

  @Override
  public void discard() {
    end(Response.of(ScsiStatus.BUSY));
  }

  private Response response(Outcome<R> outcome) {
    return outcome instanceof Outcome.Made<R> made
        ? answer.apply(made.answer())
        : Response.of(ScsiStatus.BUSY);
  }

  private void end(Response response) {
    Consumer<Response> listener = waiting.getAndSet(null);
    if (listener != null) {
      listener.accept(response);
    }
  }
}
