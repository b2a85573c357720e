package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.dashboard.Manual;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The readable subject and text lines of a notification. No part of it holds a line break or a
 * control character. Pure.
 *
 * @param subject such as {@code [Sandrift] CRITICAL: ServerDown (server-2)}
 */
record MessageText(String subject, List<String> lines) {
  private static final int MAX_NAMED = 3;

  /** Chat services refuse long messages. */
  private static final int MAX_LINES = 15;

  static MessageText of(Message message, String label, ChannelTransport courier) {
    List<String> lines = new ArrayList<>();
    for (Alert alert : message.opened()) {
      lines.add(
          "%s %s, since %s: %s. What to do: %s"
              .formatted(
                  alert.severity().toUpperCase(Locale.ROOT),
                  name(alert),
                  time(alert.sinceMillis()),
                  alert.summary(),
                  courier.dashboard().get() + Manual.procedure(alert.name())));
    }
    for (Alert alert : message.ended()) {
      lines.add(
          "ENDED %s, after about %s. It was: %s"
              .formatted(
                  name(alert),
                  Words.rounded(
                      Duration.ofMillis(Math.max(0, message.atMillis() - alert.sinceMillis()))),
                  alert.summary()));
    }
    int more = lines.size() - MAX_LINES;
    if (more > 0) {
      lines.subList(MAX_LINES, lines.size()).clear();
      lines.add("And " + more + " more; 'sandrift cluster alerts' lists those that are open.");
    } else if (lines.isEmpty()) {
      lines.add("This is a test. Alerts will arrive in the same way.");
    }
    lines.add("As of " + time(message.atMillis()) + ", sent by server " + courier.sender() + ".");
    return new MessageText(
        ControlCharacters.escapeLine("[" + label + "] " + headline(message)),
        lines.stream().map(ControlCharacters::escapeLine).toList());
  }

  private static String headline(Message message) {
    StringJoiner parts = new StringJoiner("; ").setEmptyValue("Test");
    if (!message.opened().isEmpty()) {
      boolean isCritical =
          message.opened().stream().anyMatch(alert -> alert.severity().equals("critical"));
      parts.add((isCritical ? "CRITICAL: " : "WARNING: ") + names(message.opened()));
    }
    if (!message.ended().isEmpty()) {
      parts.add("ENDED: " + names(message.ended()));
    }
    return parts.toString();
  }

  private static String names(List<Alert> alerts) {
    return alerts.stream().limit(MAX_NAMED).map(MessageText::name).collect(Collectors.joining(", "))
        + (alerts.size() > MAX_NAMED ? " and " + (alerts.size() - MAX_NAMED) + " more" : "");
  }

  private static String name(Alert alert) {
    return alert.server().isEmpty() ? alert.name() : alert.name() + " (" + alert.server() + ")";
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }

  String body() {
    return String.join("\n\n", lines);
  }
}
