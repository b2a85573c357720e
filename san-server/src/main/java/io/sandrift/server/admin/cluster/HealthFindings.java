package io.sandrift.server.admin.cluster;

import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.ClusterStatusView.Health;
import io.sandrift.volume.dashboard.Manual;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the problems found by a live check of the cluster with the open alerts and the warnings,
 * into one list without duplicates. The overall health, the status command and the dashboard are
 * all derived from this list. Does no I/O.
 */
final class HealthFindings {

  /** Precedes the summary of an alert that is still open after its cause has ended. */
  private static final String RESOLVED =
      "this problem has ended, and its alert will clear shortly: ";

  /** The live check detects these conditions itself, sooner than the alerts and in more detail. */
  private static final List<AlertType> COVERED_BY_LIVE_CHECK =
      List.of(
          AlertType.VOLUME_UNREACHABLE,
          AlertType.WRITES_WAITING,
          AlertType.COPIES_MISSING,
          AlertType.ZOOKEEPER_AWAY);

  /**
   * @param isProblem whether it counts against the health
   */
  private record Entry(boolean isProblem, String summary, @Nullable Alert alert) {}

  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final List<String> causes;

  /**
   * @param causes the problems that the live check has found
   * @param gone the absent servers that these name
   */
  HealthFindings(
      List<String> causes,
      Set<String> gone,
      DeadDisks disks,
      List<String> warnings,
      List<Alert> alerts) {
    this.causes = causes;
    // A dead disk or a starved server explains the volumes' troubles, so it comes before them.
    alerts.stream()
        .filter(
            alert ->
                alert.is(AlertType.SERVER_STARVED)
                    || (DeadDisks.isAboutOne(alert) && !disks.isOver(alert)))
        .forEach(alert -> add(new Entry(isCritical(alert), alert.summary(), alert)));
    causes.forEach(cause -> add(new Entry(true, cause, null)));
    for (Alert alert : alerts) {
      boolean isCritical = isCritical(alert);
      if (COVERED_BY_LIVE_CHECK.stream().anyMatch(alert::is)) {
        if (causes.isEmpty()) {
          add(new Entry(isCritical, RESOLVED + alert.summary(), alert));
        }
      } else if (disks.isOver(alert)) {
        add(new Entry(isCritical, RESOLVED + alert.summary(), alert));
      } else if (!isAlreadyReported(alert, gone)) {
        add(new Entry(isCritical, alert.summary(), alert));
      }
    }
    warnings.forEach(warning -> add(new Entry(false, warning, null)));
  }

  private static boolean isCritical(Alert alert) {
    return alert.severity().equals("critical");
  }

  /**
   * Whether another entry covers this alert. The warnings report low space with newer figures, and
   * the live check names the servers that are down.
   */
  private static boolean isAlreadyReported(Alert alert, Set<String> gone) {
    return alert.is(AlertType.OVERCOMMITTED)
        || alert.is(AlertType.STORE_FILLING)
        || (alert.is(AlertType.SERVER_DOWN) && gone.contains(alert.server()));
  }

  private void add(Entry entry) {
    entries.putIfAbsent(entry.summary(), entry);
  }

  /**
   * @param isFailing whether some data can't be reached or written
   */
  Health health(boolean isFailing) {
    if (isFailing) {
      return Health.FAILING;
    }
    return summaries(true).isEmpty() ? Health.OK : Health.DEGRADED;
  }

  /**
   * @param byVolume the live check's problems, with a line for each volume
   */
  ClusterStatusView.Diagnosis diagnosis(List<String> byVolume) {
    List<String> all = summaries(true);
    List<String> problems =
        Stream.concat(byVolume.stream(), all.stream().filter(each -> !causes.contains(each)))
            .toList();
    return new ClusterStatusView.Diagnosis(
        problems,
        all,
        summaries(false),
        entries.values().stream().map(HealthFindings::view).toList());
  }

  private static ClusterStatusView.Finding view(Entry entry) {
    Alert alert = entry.alert();
    return new ClusterStatusView.Finding(
        entry.isProblem() ? "problem" : "warning",
        entry.summary(),
        alert == null
            ? null
            : new ClusterStatusView.OpenAlert(
                alert.name(),
                Manual.procedure(alert.name()),
                Instant.ofEpochMilli(alert.sinceMillis())));
  }

  private List<String> summaries(boolean ofProblems) {
    return entries.values().stream()
        .filter(each -> each.isProblem() == ofProblems)
        .map(Entry::summary)
        .toList();
  }
}
