package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The delivery state of one notification channel: the alerts already reported to it, the queued
 * messages, and the last attempt. Every server has a copy. Copies merge to the same result in any
 * order, so they need neither ZooKeeper nor a leader.
 *
 * @param told by {@link Alert#key}
 * @param messages the oldest first
 */
public record Outbox(Map<String, ReportedAlert> told, List<Message> messages, Attempt attempt) {
  public static final Outbox EMPTY = new Outbox(Map.of(), List.of(), new Attempt(0, "", "", 0, 0));

  /** Only the newest messages wait. The open alerts of a dropped message are queued again. */
  static final int MAX_MESSAGES = 50;

  static final Duration MESSAGES_KEPT = Duration.ofDays(1);
  private static final Duration ENDS_KEPT = Duration.ofDays(7);

  /** The delay after a first failure. It doubles up to {@link #MAX_RETRY}. */
  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);

  private static final Duration MAX_RETRY = Duration.ofMinutes(2);
  private static final int LAST_RESORT_EVERY = 16;

  /**
   * @param atMillis rises with each change, also if the servers' clocks differ
   */
  public record ReportedAlert(Alert alert, boolean open, long atMillis) {}

  /**
   * The latest attempt at a delivery.
   *
   * @param error empty if it succeeded
   * @param failures how many have failed in a row
   * @param deliveredMillis the time of the latest success; 0 if there was none
   */
  public record Attempt(
      long atMillis, String server, String error, int failures, long deliveredMillis) {}

  public Outbox {
    told = Map.copyOf(told);
    messages = List.copyOf(messages);
    Objects.requireNonNull(attempt);
  }

  /** Combines two copies, and drops what is too old. */
  public Outbox merged(Outbox other, long now) {
    Map<String, ReportedAlert> alerts = new HashMap<>(told);
    other.told.forEach(
        (key, theirs) ->
            alerts.merge(
                key,
                theirs,
                BinaryOperator.maxBy(
                    Comparator.comparingLong(ReportedAlert::atMillis)
                        .thenComparing(ReportedAlert::toString))));
    alerts.values().removeIf(each -> !each.open && now - each.atMillis > ENDS_KEPT.toMillis());
    List<Message> all =
        Stream.concat(messages.stream(), other.messages.stream())
            .collect(
                Collectors.toMap(
                    Message::id,
                    message -> message,
                    BinaryOperator.maxBy(
                        Comparator.comparing(Message::delivered)
                            .thenComparingLong(Message::atMillis))))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(Message::atMillis).thenComparing(Message::id))
            .toList();
    List<Message> kept =
        all.stream()
            .skip(Math.max(0, all.size() - MAX_MESSAGES))
            .filter(message -> now - message.atMillis() <= MESSAGES_KEPT.toMillis())
            .toList();
    all.subList(0, all.size() - kept.size()).forEach(dropped -> markUnreported(dropped, alerts));
    return new Outbox(
        alerts,
        kept,
        Collections.max(
            List.of(attempt, other.attempt),
            Comparator.comparingLong(Attempt::atMillis).thenComparing(Attempt::toString)));
  }

  /**
   * Marks the open alerts of an undelivered message as unreported again. Those of a reminder stay
   * reported.
   */
  private static void markUnreported(Message dropped, Map<String, ReportedAlert> alerts) {
    for (Alert alert : dropped.opened()) {
      ReportedAlert last = alerts.get(alert.key());
      boolean isReminder =
          alert.severity().equals("critical")
              && dropped.atMillis() - alert.sinceMillis() >= AlertSelection.REMINDER.toMillis();
      if (!isReminder && last != null && last.open && last.atMillis <= dropped.atMillis()) {
        alerts.put(alert.key(), new ReportedAlert(last.alert, false, last.atMillis + 1));
      }
    }
  }

  public List<Message> waiting() {
    return messages.stream()
        .filter(message -> !message.delivered() && !isOvertaken(message))
        .toList();
  }

  /**
   * Other messages may overtake a brief one, which must then not arrive after a later notification
   * about its alert.
   */
  private boolean isOvertaken(Message message) {
    return message.isBrief()
        && message.alerts().stream()
            .flatMap(alert -> Stream.ofNullable(told.get(alert.key())))
            .anyMatch(last -> last.atMillis > message.atMillis());
  }

  /**
   * The oldest message. Brief ones may be refused permanently, so they come last, and are tried in
   * rotation.
   */
  @Nullable Message next() {
    List<Message> waiting = waiting();
    if (waiting.isEmpty()) {
      return null;
    }
    int turn = attempt.failures % LAST_RESORT_EVERY + attempt.failures / LAST_RESORT_EVERY;
    Message brief = waiting.get(turn % waiting.size());
    return waiting.stream()
        .filter(message -> !message.isBrief())
        .findFirst()
        .orElse(isLastResort() ? brief.withoutText() : brief);
  }

  /** True after three refusals, and then rarely: the receiver may refuse everything for a while. */
  private boolean isLastResort() {
    return attempt.error.startsWith(Delivery.REFUSED) && attempt.failures % LAST_RESORT_EVERY == 3;
  }

  /** Queues one message. Two servers that queue the same changes give it the same id. */
  Outbox withMessage(String channelId, AlertChanges changes, long now) {
    Map<String, ReportedAlert> next = new HashMap<>(told);
    SortedSet<String> identity = new TreeSet<>();
    for (Alert alert :
        Stream.concat(changes.opened().stream(), changes.ended().stream()).toList()) {
      ReportedAlert before = told.get(alert.key());
      long former = before == null ? 0 : before.atMillis;
      identity.add(alert.key() + "@" + former);
      next.put(
          alert.key(),
          new ReportedAlert(alert, changes.opened().contains(alert), Math.max(now, former + 1)));
    }
    String id =
        UUID.nameUUIDFromBytes((channelId + identity).getBytes(StandardCharsets.UTF_8)).toString();
    long at =
        messages.isEmpty() ? now : Math.max(now, messages.get(messages.size() - 1).atMillis() + 1);
    Message message = new Message(id, at, changes.opened(), changes.ended(), false);
    return merged(new Outbox(next, List.of(message), attempt), now);
  }

  /**
   * @param message null for a heartbeat
   * @param error empty if it was delivered
   */
  Outbox withAttempt(@Nullable Message message, ServerId server, String error, long now) {
    long at = Math.max(now, attempt.atMillis + 1);
    boolean isDelivered = error.isEmpty();
    List<Message> changed = new ArrayList<>();
    if (message != null && isDelivered) {
      changed.add(message.asDelivered());
    } else if (message != null
        && error.startsWith(Delivery.REFUSED)
        && !message.isBrief()
        && (waiting().size() < MAX_MESSAGES / 4 || isLastResort())) {
      changed.add(message.asDelivered());
      changed.addAll(message.smaller());
    }
    return merged(
        new Outbox(
            Map.of(),
            changed,
            isDelivered
                ? new Attempt(at, server.value(), "", 0, now)
                : new Attempt(
                    at, server.value(), error, attempt.failures + 1, attempt.deliveredMillis)),
        now);
  }

  /** Whether a heartbeat or a message should go out now. */
  boolean isDue(Channel channel, long now) {
    // The attempt may be from a server whose clock is ahead.
    long age = Math.abs(now - attempt.atMillis);
    boolean mayRetry = attempt.failures > 0 && age >= retryMillis();
    Message next = next();
    return channel.kind() == Channel.Kind.HEARTBEAT
        ? mayRetry || age >= channel.everySeconds() * 1000
        : next != null
            && (attempt.failures == 0
                || mayRetry
                || (attempt.error.startsWith(Delivery.REFUSED)
                    && !next.isBrief()
                    && next.atMillis() > attempt.atMillis));
  }

  private long retryMillis() {
    return Math.min(
        MAX_RETRY.toMillis(), FIRST_RETRY.toMillis() << Math.min(10, attempt.failures - 1));
  }
}
