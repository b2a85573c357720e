package io.sandrift.server.monitoring.alert;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns the findings of one server, or of the cluster, into alerts without flapping. An alert is
 * raised only after its problem has lasted for the type's delay, and cleared only after the problem
 * has been gone for a while. Does no I/O; for one thread.
 */
final class AlertDebouncer {
  /** How long a problem must be gone before its alert is cleared. */
  static final Duration CLEAR_DELAY = Duration.ofSeconds(AlertType.SKIP_DELAYS ? 10 : 20);

  /**
   * The minimum interval between updates of a summary's figures, because each update writes to
   * ZooKeeper.
   */
  static final Duration MIN_UPDATE_INTERVAL = Duration.ofMinutes(1);

  /** A problem counts as continuous if it pauses for no more than its delay divided by this. */
  private static final int PAUSE_DIVISOR = 10;

  private final String server;
  private final Map<AlertType, Seen> seen = new HashMap<>();
  private final Map<String, Long> calmSince = new HashMap<>();

  private record Seen(long first, long last) {}

  /**
   * @param server empty for the cluster
   */
  AlertDebouncer(String server) {
    this.server = server;
  }

  /** Returns the alerts that should be open, given the alerts that are open now. */
  List<Alert> next(List<Alert> open, List<Finding> findings, long nowMillis) {
    // Timestamps in the future were recorded before the clock was set back.
    seen.values().removeIf(its -> its.last() > nowMillis);
    calmSince.values().removeIf(since -> since > nowMillis);
    Map<String, Alert> unseen = new HashMap<>();
    open.forEach(alert -> unseen.put(alert.name(), alert));
    List<Alert> next = new ArrayList<>();
    for (Finding finding : findings) {
      Seen its =
          seen.merge(
              finding.type(),
              new Seen(nowMillis, nowMillis),
              (old, now) -> new Seen(old.first(), now.last()));
      Alert alert = unseen.remove(finding.type().toString());
      if (alert != null) {
        boolean isStale =
            !alert.summary().equals(finding.summary())
                && Math.abs(nowMillis - alert.updatedMillis()) >= MIN_UPDATE_INTERVAL.toMillis();
        next.add(isStale ? Alert.of(finding, server, alert.sinceMillis(), nowMillis) : alert);
      } else if (AlertType.SKIP_DELAYS
          || nowMillis - its.first() >= finding.type().delay.toMillis()) {
        next.add(Alert.of(finding, server, nowMillis, nowMillis));
      }
    }
    seen.entrySet()
        .removeIf(
            each ->
                nowMillis - each.getValue().last()
                    > each.getKey().delay.toMillis() / PAUSE_DIVISOR);
    calmSince.keySet().retainAll(unseen.keySet());
    for (Alert alert : unseen.values()) {
      if (nowMillis - calmSince.computeIfAbsent(alert.name(), name -> nowMillis)
          < CLEAR_DELAY.toMillis()) {
        next.add(alert);
      }
    }
    return next;
  }
}
