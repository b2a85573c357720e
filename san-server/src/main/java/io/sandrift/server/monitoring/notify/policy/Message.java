package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One notification, which lists the alerts that were raised and cleared at about the same time.
 *
 * @param id stays the same when the message is sent again, also by another server
 * @param delivered a delivered message keeps no alerts
 */
public record Message(
    String id, long atMillis, List<Alert> opened, List<Alert> ended, boolean delivered) {

  private static final String BRIEF = ".brief";

  /** What {@code notify test} sends. It is the only message without alerts. */
  public static Message test(Instant now) {
    return new Message(
        UUID.randomUUID().toString(), now.toEpochMilli(), List.of(), List.of(), false);
  }

  Message asDelivered() {
    return new Message(id, atMillis, List.of(), List.of(), true);
  }

  List<Alert> alerts() {
    return Stream.concat(opened.stream(), ended.stream()).toList();
  }

  /** Whether it has only one alert and was refused, so that it may go without its text. */
  boolean isBrief() {
    return id.endsWith(BRIEF);
  }

  /** What replaces a message that was refused: its halves, or its only alert as a brief one. */
  List<Message> smaller() {
    List<Alert> all = alerts();
    int half = all.size() / 2;
    return half == 0
        ? List.of(new Message(id + BRIEF, atMillis, opened, ended, false))
        : List.of(part(".1", all.subList(0, half)), part(".2", all.subList(half, all.size())));
  }

  Message withoutText() {
    return new Message(id, atMillis, brief(opened), brief(ended), false);
  }

  private Message part(String suffix, List<Alert> some) {
    return new Message(
        id + suffix,
        atMillis,
        opened.stream().filter(some::contains).toList(),
        ended.stream().filter(some::contains).toList(),
        false);
  }

  private static List<Alert> brief(List<Alert> alerts) {
    return alerts.stream()
        .map(
            alert ->
                alert.withSummary(
                    "this channel refused the details; see 'sandrift cluster alerts'"))
        .toList();
  }
}
