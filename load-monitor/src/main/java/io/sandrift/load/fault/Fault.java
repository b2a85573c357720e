package io.sandrift.load.fault;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;

/**
 * One unexpected exception.
 *
 * @param number counts the faults of this process, from 1
 * @param work what failed, as the subject of a sentence: "A task on thread history"
 */
public record Fault(long number, Instant time, String thread, String work, Throwable exception) {

  /** A heading, and the stack trace with all causes. */
  public String describe() {
    StringWriter trace = new StringWriter();
    exception.printStackTrace(new PrintWriter(trace));
    return "Fault %d at %s [%s]: %s failed\n%s".formatted(number, time, thread, work, trace);
  }
}
