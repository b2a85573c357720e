package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which raised and cleared alerts a notification channel still needs, by comparing the open
 * alerts with those already reported to it. It groups related alerts, so that one incident causes
 * one message. For one thread.
 */
final class AlertSelection {
  /** A server's alert ends this long after its return, together with those of its volumes. */
  static final Duration RETURN_WAIT = Duration.ofSeconds(30);

  /** Copies may be missing for this long after a server's return, as part of the same event. */
  static final Duration RESYNC_WAIT = Duration.ofMinutes(15);

  /** A critical alert is sent again this often. */
  static final Duration REMINDER = Duration.ofDays(1);

  /** Each volume in these alerts has its own cause, so they are sent again when one joins. */
  private static final List<AlertType> REPORTED_PER_VOLUME =
      List.of(
          AlertType.SCHEDULE_FAILING,
          AlertType.SNAPSHOT_LIMIT_NEAR,
          AlertType.BACKUP_FAILED,
          AlertType.BACKUP_OVERDUE,
          AlertType.BACKUP_VERIFICATION_FAILED,
          AlertType.BACKUP_AFTER_LOSS,
          AlertType.STANDBY_BEHIND);

  private static final Pattern SENTENCE_END = Pattern.compile("\\. ");

  private final Map<String, Long> lastSeenDown = new HashMap<>();
  private Map<String, Alert> open = Map.of();
  private long now;

  /** Takes this run's open alerts. */
  void observe(List<Alert> alerts, long nowMillis) {
    now = nowMillis;
    open = new LinkedHashMap<>();
    for (Alert alert : alerts) {
      open.putIfAbsent(alert.key(), alert);
      if (alert.is(AlertType.SERVER_DOWN)) {
        lastSeenDown.put(alert.key(), now);
      }
    }
    lastSeenDown.values().removeIf(at -> now - at > RESYNC_WAIT.toMillis());
  }

  /**
   * @param isAbsent whether a server is down or in maintenance; its own alerts neither open nor end
   */
  AlertChanges changes(
      Channel channel, Outbox outbox, List<Silence> silences, Predicate<String> isAbsent) {
    Map<String, Alert> told = new TreeMap<>();
    outbox.told().values().stream()
        .filter(Outbox.ReportedAlert::open)
        .forEach(each -> told.put(each.alert().key(), each.alert()));
    boolean explainsCopies = !lastSeenDown.isEmpty() || recentlyReportedServerDown(outbox);
    return new AlertChanges(
        open.values().stream()
            .filter(channel::wants)
            .filter(alert -> needsNotification(alert, outbox.told().get(alert.key()), silences))
            .filter(alert -> alert.is(AlertType.SERVER_DOWN) || !isUnknown(alert, isAbsent))
            .filter(alert -> !(explainsCopies && alert.is(AlertType.COPIES_MISSING)))
            .toList(),
        ended(told.values(), isAbsent));
  }

  private boolean needsNotification(
      Alert alert, Outbox.@Nullable ReportedAlert told, List<Silence> silences) {
    Instant at = Instant.ofEpochMilli(now);
    if (told == null
        || !told.open()
        || namesOtherTokens(alert, told.alert())
        || (alert.severity().equals("critical") && now - told.atMillis() >= REMINDER.toMillis())) {
      return !Silence.cover(silences, alert, at);
    }
    Alert joined = alert.without(told.alert().volumes());
    return REPORTED_PER_VOLUME.stream().anyMatch(alert::is)
        && !joined.volumes().isEmpty()
        && !Silence.cover(silences, joined, at);
  }

  /** One forgotten token must not hide the next. Each has a sentence; the last may be cut off. */
  private static boolean namesOtherTokens(Alert alert, Alert told) {
    return (alert.is(AlertType.TOKEN_EXPIRING) || alert.is(AlertType.TOKEN_EXPIRED))
        && SENTENCE_END
            .splitAsStream(alert.summary())
            .anyMatch(token -> !token.endsWith("...") && !told.summary().contains(token));
  }

  private boolean recentlyReportedServerDown(Outbox outbox) {
    return outbox.told().values().stream()
        .filter(each -> each.alert().is(AlertType.SERVER_DOWN))
        .anyMatch(each -> each.open() || now - each.atMillis() <= RESYNC_WAIT.toMillis());
  }

  /**
   * The cleared alerts to report. A server's return is held back briefly, until another alert
   * clears too, so that they share a message.
   */
  private List<Alert> ended(Collection<Alert> told, Predicate<String> isAbsent) {
    List<Alert> gone =
        told.stream()
            .filter(alert -> !open.containsKey(alert.key()) && !isUnknown(alert, isAbsent))
            .toList();
    return gone.stream().allMatch(this::hasJustReturned) ? List.of() : gone;
  }

  private boolean hasJustReturned(Alert alert) {
    // The server that returns has not seen its own alert.
    return alert.is(AlertType.SERVER_DOWN)
        && now - lastSeenDown.computeIfAbsent(alert.key(), key -> now) < RETURN_WAIT.toMillis();
  }

  private static boolean isUnknown(Alert alert, Predicate<String> isAbsent) {
    return !alert.server().isEmpty() && isAbsent.test(alert.server());
  }
}
