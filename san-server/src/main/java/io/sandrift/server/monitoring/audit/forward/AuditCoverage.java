package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.audit.AuditView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says of each absent or replaced server whether a copy stands in for it in a search of the audit
 * log, or whether the result is incomplete. Pure.
 *
 * @param missing the servers without a copy, or with one that had fallen behind
 * @param copies the newest copy of each absent server
 */
public record AuditCoverage(List<MissingServer> missing, List<AuditView.Copy> copies) {

  /** Covers the pause between two confirmations, and the time to notice that a server is gone. */
  static final Duration MAX_LAG = CopyDestination.CONFIRM_EVERY.multipliedBy(2);

  /**
   * @param absent the servers that didn't answer, each with the last time at which it may have run
   * @param known the copies at the servers that answered
   */
  public static AuditCoverage of(Map<MissingServer, Instant> absent, List<AuditView.Copy> known) {
    List<MissingServer> missing = new ArrayList<>();
    List<AuditView.Copy> copies = new ArrayList<>();
    absent.forEach(
        (server, lastRan) -> {
          Optional<AuditView.Copy> newest =
              known.stream()
                  .filter(copy -> copy.server().equals(server.server()))
                  .max(Comparator.comparing(AuditView.Copy::completeAt));
          newest.ifPresent(copies::add);
          if (newest.isEmpty() || newest.get().completeAt().plus(MAX_LAG).isBefore(lastRan)) {
            missing.add(server);
          }
        });
    return new AuditCoverage(missing, copies);
  }

  /**
   * Adds the replaced logs of which no copy is complete.
   *
   * @param completeLogs see {@link AuditCopies#completeLogs}; one for each server that answered
   */
  public AuditCoverage withReplaced(
      List<ReplacedLogs.Replaced> replaced, List<Map<String, Instant>> completeLogs) {
    List<MissingServer> all = new ArrayList<>(missing);
    for (ReplacedLogs.Replaced lost : replaced) {
      Optional<Instant> completeAt =
          completeLogs.stream()
              .flatMap(logs -> Stream.ofNullable(logs.get(lost.log())))
              .max(Comparator.naturalOrder());
      if (completeAt.filter(time -> !time.plus(MAX_LAG).isBefore(lost.lastRan())).isEmpty()) {
        all.add(gap(lost, completeAt));
      }
    }
    return new AuditCoverage(all, copies);
  }

  private static MissingServer gap(ReplacedLogs.Replaced lost, Optional<Instant> completeAt) {
    return new MissingServer(
        lost.server(),
        "server %s was replaced, and the changes and logins that went to it %suntil %s may be missing"
            .formatted(
                lost.server(),
                completeAt
                    .map(time -> "from " + time.truncatedTo(ChronoUnit.SECONDS) + " ")
                    .orElse(""),
                lost.lastRan().truncatedTo(ChronoUnit.SECONDS)));
  }
}
