package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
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

  private static final String OVER = "over, and its alert clears soon: ";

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
          add(new Entry(isCritical, OVER + alert.summary(), alert));
        }
      } else if (disks.isOver(alert)) {
        add(new Entry(isCritical, OVER + alert.summary(), alert));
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
   * @param byVolume the live check's problems, with a line for each volume
   * @param isFailing whether some data can't be reached or written
   */
  void addTo(ObjectNode answer, List<String> byVolume, boolean isFailing) {
    List<String> all = summaries(true);
    answer.put("health", isFailing ? "failing" : all.isEmpty() ? "ok" : "degraded");
    Stream.concat(byVolume.stream(), all.stream().filter(each -> !causes.contains(each)))
        .forEach(answer.putArray("problems")::add);
    all.forEach(answer.putArray("causes")::add);
    summaries(false).forEach(answer.putArray("warnings")::add);
    ArrayNode views = answer.putArray("findings");
    for (Entry entry : entries.values()) {
      ObjectNode view =
          views
              .addObject()
              .put("level", entry.isProblem() ? "problem" : "warning")
              .put("summary", entry.summary());
      Alert alert = entry.alert();
      if (alert != null) {
        view.put("alert", alert.name())
            .put("procedure", Manual.procedure(alert.name()))
            .put("since", Instant.ofEpochMilli(alert.sinceMillis()).toString());
      }
    }
  }

  private List<String> summaries(boolean ofProblems) {
    return entries.values().stream()
        .filter(each -> each.isProblem() == ofProblems)
        .map(Entry::summary)
        .toList();
  }
}
