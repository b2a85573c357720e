package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A rule that suppresses the notifications of matching alerts until a given time. Empty criteria
 * match everything.
 *
 * @param alert the name of an alert
 * @param by the user who set it
 */
public record Silence(
    String id,
    String alert,
    String server,
    String volume,
    Instant until,
    String reason,
    String by) {

  public boolean holdsAt(Instant now) {
    return now.isBefore(until);
  }

  /** An alert about several volumes is silenced by volume only if each of them is. */
  static boolean cover(List<Silence> silences, Alert alert, Instant now) {
    Set<String> volumes =
        silences.stream()
            .filter(each -> each.holdsAt(now))
            .filter(each -> each.alert.isEmpty() || each.alert.equals(alert.name()))
            .filter(each -> each.server.isEmpty() || each.server.equals(alert.server()))
            .map(Silence::volume)
            .collect(Collectors.toSet());
    return volumes.contains("")
        || (!alert.volumes().isEmpty() && volumes.containsAll(alert.volumes()));
  }
}
