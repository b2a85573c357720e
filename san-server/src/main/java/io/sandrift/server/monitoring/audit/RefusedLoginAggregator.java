package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Aggregates refused logins into a few audit entries, so that a flood of them can't fill the log.
 *
 * <p>A new kind of refusal is written at once. Its repetitions are counted, and written once a
 * minute. Beyond the limits on distinct refusals, they are only counted. Safe for all threads; does
 * no I/O.
 */
final class RefusedLoginAggregator {
  static final int MAX_DISTINCT = 20;

  /** Limits the refusals from one address, so that one host can't hide the others. */
  static final int MAX_PER_ADDRESS = 5;

  static final Duration PERIOD = Duration.ofMinutes(1);

  private final List<Run> runs = new ArrayList<>();

  /** Refusals that are alike. */
  private static final class Run {
    RefusedLogin last;
    long unwritten = 1;
    Instant written = Instant.EPOCH;

    Run(RefusedLogin first) {
      last = first;
    }

    boolean isDue(Instant now) {
      return Duration.between(written, now).abs().compareTo(PERIOD) >= 0;
    }
  }

  synchronized void add(RefusedLogin login) {
    if (addToItsRun(login)) {
      return;
    }
    long ofAddress =
        runs.stream().filter(run -> run.last.address().equals(login.address())).count();
    RefusedLogin kept =
        runs.size() < MAX_DISTINCT && ofAddress < MAX_PER_ADDRESS
            ? login
            : new RefusedLogin(
                login.at(),
                login.server(),
                "",
                "",
                "",
                "too many different ones to list; see the server's log");
    if (!addToItsRun(kept)) {
      runs.add(new Run(kept));
    }
  }

  private boolean addToItsRun(RefusedLogin login) {
    for (Run run : runs) {
      if (run.last.isLike(login)) {
        run.last = login;
        run.unwritten++;
        return true;
      }
    }
    return false;
  }

  /** The entries to write now, the oldest first. */
  synchronized List<JsonNode> takeDue(Instant now) {
    runs.removeIf(run -> run.isDue(now) && run.unwritten == 0);
    List<JsonNode> due = new ArrayList<>();
    for (Run run : runs) {
      if (run.isDue(now)) {
        due.add(run.last.entry(run.unwritten));
        run.unwritten = 0;
        run.written = now;
      }
    }
    due.sort(Comparator.comparing(AuditJson::at));
    return due;
  }
}
