package io.sandrift.server.admin.monitoring;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.trend.Quantity;
import io.sandrift.server.monitoring.trend.TrendFile;
import io.sandrift.server.monitoring.trend.TrendReading;
import io.sandrift.server.monitoring.trend.Trends;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.monitoring.TrendsView;
import io.sandrift.volume.text.Words;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/trends}: the recorded history of load and space, for one server or the cluster.
 * Other servers' records fill the gaps in the cluster's history from when this server was down.
 */
public final class TrendsResource implements AdminResource {
  private static final Topic<Period, byte[]> TOPIC =
      PeerQueries.topic("admin.trends", Period.class, byte[].class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration DEFAULT_PERIOD = Duration.ofDays(1);
  private static final int MAX_POINTS = 750;
  private static final int MAX_PEERS_ASKED = 2;

  /**
   * Asks for the encoded readings of a period. All times are in seconds.
   *
   * @param cluster whether it means the cluster's trend, and not the server's own
   */
  record Period(boolean cluster, long since, long until, long step) {}

  private final Trends trends;
  private final ServerId self;
  private final Supplier<List<ServerId>> servers;
  private final PeerQueries peers;
  private final InstantSource clock;

  /**
   * @param servers the running servers that keep trends
   */
  public TrendsResource(
      Trends trends,
      ServerId self,
      Supplier<List<ServerId>> servers,
      PeerQueries peers,
      InstantSource clock) {
    this.trends = trends;
    this.self = self;
    this.servers = servers;
    this.peers = peers;
    this.clock = clock;
    peers.serve(TOPIC, (from, question) -> answer(question));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("trends", "/v1/trends").get("/v1/trends", Role.VIEWER, this::show);
  }

  private void show(Exchange exchange) {
    Instant now = clock.instant();
    Instant until = exchange.time("until").filter(now::isAfter).orElse(now);
    Instant since = exchange.time("since").orElse(until.minus(DEFAULT_PERIOD));
    if (since.isAfter(until)) {
      throw new Problem(
          400,
          "the period begins at "
              + since
              + ", after its end at "
              + until
              + "; give an earlier since");
    }
    int points = exchange.number("points", 1, MAX_POINTS, MAX_POINTS);
    String server = exchange.parameter("server").orElse("");
    Duration step = TrendFile.stepFor(since, until, now, points);
    NavigableMap<Long, TrendReading> readings = gather(server, since, until, step);
    // A trend that is younger than the period is shown in finer steps.
    while (!readings.isEmpty()) {
      Instant first = Instant.ofEpochSecond(Math.max(since.getEpochSecond(), readings.firstKey()));
      Duration finer = TrendFile.stepFor(first, until, now, points);
      if (finer.compareTo(step) >= 0) {
        break;
      }
      step = finer;
      readings = gather(server, first, until, step);
    }
    exchange.answer(view(server, step.toSeconds(), readings));
  }

  /**
   * Returns the readings, keyed by the start of their time step. If several servers have a reading
   * for a step, the one that covers the most time wins.
   */
  private NavigableMap<Long, TrendReading> gather(
      String server, Instant since, Instant until, Duration step) {
    Period question =
        new Period(
            server.isEmpty(), since.getEpochSecond(), until.getEpochSecond(), step.toSeconds());
    NavigableMap<Long, TrendReading> readings = new TreeMap<>();
    for (byte[] answer :
        server.isEmpty()
            ? askSeveral(question)
            : List.of(peers.ask(find(server), TOPIC, question, TIMEOUT))) {
      for (ByteBuffer rows = ByteBuffer.wrap(answer); rows.hasRemaining(); ) {
        TrendReading reading = TrendReading.decode(rows);
        readings.merge(
            reading.epochSecond() - reading.epochSecond() % step.toSeconds(),
            reading,
            (one, other) -> other.seconds() > one.seconds() ? other : one);
      }
    }
    return readings;
  }

  private List<byte[]> askSeveral(Period question) {
    List<byte[]> answers = new ArrayList<>(List.of(answer(question)));
    List<ServerId> others =
        servers.get().stream().filter(id -> !id.equals(self)).limit(MAX_PEERS_ASKED).toList();
    for (PeerQueries.Reply<byte[]> reply :
        peers.askAll(others, TOPIC, question, TIMEOUT).values()) {
      if (reply.view() != null) {
        answers.add(reply.view());
      }
    }
    return answers;
  }

  private ServerId find(String server) {
    List<ServerId> known = servers.get();
    return known.stream()
        .filter(id -> id.value().equalsIgnoreCase(server))
        .findAny()
        .orElseThrow(
            () ->
                new Problem(
                    404,
                    "no running server '%s' keeps a trend; these do: %s"
                        .formatted(Words.shortened(server, 63), Words.listed(known))));
  }

  private byte[] answer(Period question) {
    TrendFile file = question.cluster() ? trends.cluster() : trends.own();
    List<TrendReading> readings =
        file.read(
            Instant.ofEpochSecond(question.since()),
            Instant.ofEpochSecond(question.until()),
            Duration.ofSeconds(question.step()));
    ByteBuffer rows = ByteBuffer.allocate(readings.size() * TrendReading.BYTES);
    readings.forEach(reading -> reading.encode(rows));
    return rows.array();
  }

  private static TrendsView view(
      String server, long stepSeconds, NavigableMap<Long, TrendReading> readings) {
    List<Long> times =
        readings.isEmpty()
            ? List.of()
            : Stream.iterate(
                    readings.firstKey(), at -> at <= readings.lastKey(), at -> at + stepSeconds)
                .toList();
    Map<String, List<@Nullable Number>> series = new LinkedHashMap<>();
    for (Quantity quantity : Quantity.ALL) {
      List<@Nullable Number> values = new ArrayList<>();
      times.forEach(at -> values.add(value(quantity, readings.get(at))));
      series.put(quantity.series.toString(), values);
    }
    return new TrendsView(server, stepSeconds, times, series);
  }

  private static @Nullable Number value(Quantity quantity, @Nullable TrendReading reading) {
    if (reading == null
        || (quantity.overTime == Quantity.Rule.BY_OPERATIONS
            && reading.get(Quantity.OPERATIONS) == 0)) {
      return null;
    }
    if (reading.get(quantity) >= 100) {
      return Math.round(reading.get(quantity));
    }
    return Math.round(reading.get(quantity) * 1000) / 1000.0;
  }
}
