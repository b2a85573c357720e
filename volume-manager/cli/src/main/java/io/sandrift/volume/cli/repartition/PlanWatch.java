package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanProgressView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Polls a repartition plan, and prints its progress until it ends. Used by one thread. */
final class PlanWatch {

  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final AdminClient client;
  private final PrintWriter err;
  private final boolean isTerminal = Terminal.console().isPresent();
  private String last = "";

  PlanWatch(AdminClient client, PrintWriter err) {
    this.client = client;
    this.err = err;
  }

  /** Returns when the plan is over, or when the user ends the program. */
  void untilOver(long id) {
    while (true) {
      PlanProgressView plan = RepartitionCommand.progress(client, id).value();
      show(plan);
      if (plan.run().hasEnded()) {
        if (isTerminal) {
          err.println();
          err.flush();
        }
        return;
      }
      LockSupport.parkNanos(STEP_NANOS);
    }
  }

  private void show(PlanProgressView plan) {
    StringBuilder line =
        new StringBuilder()
            .append(plan.run().state())
            .append(": ")
            .append(plan.movesMade())
            .append(" of ")
            .append(plan.run().moves())
            .append(" moves, ")
            .append(new ByteSize(plan.bytesMoved()))
            .append(" of ")
            .append(new ByteSize(plan.run().bytes()))
            .append(", ")
            .append(new ByteSize(plan.currentBytesPerSecond()))
            .append("/s");
    if (plan.secondsLeft() != null) {
      line.append(", ").append(plan.secondsLeft()).append(" s left");
    }
    if (plan.obstacle() != null) {
      line.append("; ").append(ControlCharacters.escapeLine(plan.obstacle()));
    }
    if (isTerminal) {
      err.print("\r" + line + "\u001b[K");
    } else if (!last.contentEquals(line)) {
      err.println(line);
    }
    err.flush();
    last = line.toString();
  }
}
