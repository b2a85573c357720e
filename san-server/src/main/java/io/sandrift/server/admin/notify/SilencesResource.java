package io.sandrift.server.admin.notify;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.notify.NotifyTables;
import io.sandrift.server.monitoring.notify.policy.Silence;
import io.sandrift.volume.api.notify.SilenceList;
import io.sandrift.volume.api.notify.SilenceRequest;
import io.sandrift.volume.api.notify.SilenceView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/notifications/silences}: manages silences, which suppress the notifications of
 * matching alerts for a limited time.
 */
public final class SilencesResource implements AdminResource {
  private static final String PATH = "/v1/notifications/silences";
  private static final Duration MAX_DURATION = Duration.ofDays(90);
  private static final int MAX_SILENCES = 200;
  private static final int MAX_REASON_CHARACTERS = 200;

  private final NotifyTables tables;
  private final ZooKeeperStatus zookeeper;
  private final InstantSource clock;

  public SilencesResource(NotifyTables tables, ZooKeeperStatus zookeeper, InstantSource clock) {
    this.tables = tables;
    this.zookeeper = zookeeper;
    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("silences", PATH)
        .get(PATH, Role.VIEWER, this::list)
        .post(PATH, Role.OPERATOR, this::add)
        .delete(PATH + "/{silence}", Role.OPERATOR, this::remove);
  }

  private void list(Exchange exchange) {
    exchange.answer(
        new SilenceList(
            tables.silences(clock.instant()).stream().map(SilencesResource::view).toList(),
            Stream.of(AlertType.values()).map(AlertType::toString).sorted().toList()));
  }

  private void add(Exchange exchange) {
    SilenceRequest body = exchange.body(SilenceRequest.class);
    Instant now = clock.instant();
    Silence silence = Problem.checked(422, () -> silence(body, exchange.caller().name(), now));
    zookeeper.require();
    if (tables.silences(now).size() >= MAX_SILENCES) {
      throw new Problem(409, "a cluster has at most " + MAX_SILENCES + " silences; end some");
    }
    tables.add(silence);
    exchange.created(PATH + "/" + silence.id(), view(silence));
  }

  private static Silence silence(SilenceRequest body, String user, Instant now) {
    long seconds = body.seconds();
    String alert = alertName(body.alert());
    if (seconds < 1 || seconds > (alert.isEmpty() ? MAX_DURATION : Durations.FOREVER).toSeconds()) {
      throw new IllegalArgumentException(
          "a silence of "
              + seconds
              + " s is out of range; expected 1s to 90d, or longer for one alert");
    }
    String server = body.server();
    String volume = body.volume().toLowerCase(Locale.ROOT);
    String reason = body.reason();
    if (reason.length() > MAX_REASON_CHARACTERS) {
      throw new IllegalArgumentException(
          "a reason has at most " + MAX_REASON_CHARACTERS + " characters");
    }
    return new Silence(
        UUID.randomUUID().toString().substring(0, 8),
        alert,
        server.isEmpty() ? "" : new ServerId(server).value(),
        volume.isEmpty() ? "" : new VolumeName(volume).value(),
        now.plusSeconds(seconds).truncatedTo(ChronoUnit.MILLIS),
        ControlCharacters.escapeLine(reason),
        user);
  }

  private static String alertName(String typed) {
    List<String> names = Stream.of(AlertType.values()).map(AlertType::toString).sorted().toList();
    return typed.isEmpty()
        ? ""
        : names.stream()
            .filter(typed::equalsIgnoreCase)
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "there is no alert '"
                            + Exchange.shortened(typed)
                            + "'; expected one of "
                            + String.join(", ", names)));
  }

  private void remove(Exchange exchange) {
    zookeeper.require();
    String id = exchange.path("silence");
    tables.silences(clock.instant()).stream()
        .filter(silence -> silence.id().equals(id))
        .forEach(silence -> exchange.concerns(silence.volume()));
    if (!tables.removeSilence(id)) {
      throw new Problem(
          404,
          "there is no silence '"
              + Exchange.shortened(id)
              + "'; 'sandrift notify silences' shows them");
    }
    exchange.done();
  }

  private static SilenceView view(Silence silence) {
    return new SilenceView(
        silence.id(),
        silence.alert(),
        silence.server(),
        silence.volume(),
        silence.until(),
        silence.reason(),
        silence.by());
  }
}
