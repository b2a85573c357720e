package io.sandrift.server.monitoring.alert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * An open alert: a problem of one server or of the cluster that has been raised and not yet
 * cleared.
 *
 * @param name of its {@link AlertType}, or of a type that only a newer version knows
 * @param server the server that it concerns; empty for an alert of the cluster
 * @param updatedMillis when the summary was written
 */
public record Alert(
    String name,
    String severity,
    String server,
    String summary,
    List<String> volumes,
    long sinceMillis,
    long updatedMillis) {
  static Alert of(Finding finding, String server, long sinceMillis, long nowMillis) {
    return new Alert(
        finding.type().toString(),
        finding.type().severity,
        server,
        finding.summary(),
        finding.volumes(),
        sinceMillis,
        nowMillis);
  }

  /** An alert that is derived from a known state, and isn't recorded. */
  public static Alert since(Instant since, AlertType type, String server, String summary) {
    return of(new Finding(type, summary), server, since.toEpochMilli(), since.toEpochMilli());
  }

  /** A key that is unique among the open alerts, and doesn't change while the alert is open. */
  public String key() {
    return name + "/" + server;
  }

  /** The same alert, about its other volumes only. */
  public Alert without(List<String> some) {
    List<String> others = volumes.stream().filter(volume -> !some.contains(volume)).toList();
    return new Alert(name, severity, server, summary, others, sinceMillis, updatedMillis);
  }

  /** The same alert with another summary, and without its volumes. */
  public Alert withSummary(String words) {
    return new Alert(name, severity, server, words, List.of(), sinceMillis, updatedMillis);
  }

  /** The same alert, with at most so many characters of its summary, and so many volumes. */
  Alert shortened(int characters, int maxVolumes) {
    return new Alert(
        name,
        severity,
        server,
        Words.shortened(summary, characters),
        volumes.stream().limit(maxVolumes).toList(),
        sinceMillis,
        updatedMillis);
  }

  public boolean is(AlertType type) {
    return name.equals(type.toString());
  }

  JsonNode raised() {
    return event(sinceMillis, "alert raised", "alert " + name + " raised: " + summary);
  }

  JsonNode cleared(long nowMillis) {
    return event(
        nowMillis,
        "alert cleared",
        "alert "
            + name
            + " cleared after "
            + Words.rounded(Duration.ofMillis(Math.max(0, nowMillis - sinceMillis))));
  }

  private JsonNode event(long atMillis, String action, String words) {
    ObjectNode entry =
        AlertState.event(AuditKind.ALERT, atMillis, server, action, name, words)
            .put("severity", severity);
    volumes.forEach(entry.putArray("volumes")::add);
    return entry;
  }
}
