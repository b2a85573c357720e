package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.monitor.LoadMonitor;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the cluster's used, free and provisioned space, with warnings and a forecast of when this
 * server will be full. It uses the load samples that this server already has, and asks no other
 * server. Safe for all threads.
 */
public final class Capacity {
  /** Less is too little for a new file system. */
  private static final long MIN_USEFUL_BYTES = 16 << 20;

  private static final int MAX_WARNINGS = 10;
  private static final Duration FORECAST_LIFE = Duration.ofMinutes(1);
  private static final Duration FIRST_SAMPLE_TIMEOUT = LoadMonitor.WINDOW.multipliedBy(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** A disk's own alert says better why a server has no space, and gets this long to open. */
  private static final int ROUNDS_FOR_DISK_ALERT = 5;

  private final ServerId self;
  private final Supplier<SystemLoad> load;
  private final ProvisionedSpace provisioned;
  private final TrendFile trend;
  private final Supplier<List<Alert>> alerts;
  private final int overcommitPercent;
  private final InstantSource clock;

  /** Guarded by this. */
  private Optional<Forecast> forecast = Optional.empty();

  private Instant forecastAt = Instant.EPOCH;
  private int roundsWithoutSpace;

  /**
   * @param trend this server's own trend
   * @param alerts the open alerts
   * @param overcommitPercent how much of the space may be provisioned without a warning
   */
  public Capacity(
      ServerId self,
      Supplier<SystemLoad> load,
      ProvisionedSpace provisioned,
      TrendFile trend,
      Supplier<List<Alert>> alerts,
      int overcommitPercent,
      InstantSource clock) {
    this.self = self;
    this.load = load;
    this.provisioned = provisioned;
    this.trend = trend;
    this.alerts = alerts;
    this.overcommitPercent = overcommitPercent;
    this.clock = clock;
  }

  /** Returns the warnings that would apply if this many more bytes were provisioned. */
  public List<String> warnings(long moreBytes) {
    List<String> warnings = new ArrayList<>();
    overcommit(moreBytes).map(Finding::summary).ifPresent(warnings::add);
    servers()
        .forEach(
            (server, space) ->
                SpaceRules.filling(server, space).map(Finding::summary).ifPresent(warnings::add));
    // Only each server itself has its forecast, classes and disks, so use the servers' alerts.
    alerts.get().stream()
        .filter(
            alert ->
                alert.is(AlertType.STORE_FULL_SOON)
                    || (alert.is(AlertType.OVERCOMMITTED) && !alert.server().isEmpty())
                    || (alert.is(AlertType.STORE_FILLING) && SpaceRules.isOfAPart(alert)))
        .map(Alert::summary)
        .forEach(warnings::add);
    return warnings.stream().limit(MAX_WARNINGS).toList();
  }

  /**
   * Finds overcommitted space. Also empty while a server that has just started hasn't reported its
   * space.
   */
  public Optional<Finding> overcommit(long moreBytes) {
    // A server that is down, or whose disks are missing, counts with neither its space nor its
    // copies.
    Map<ServerId, Space> present = servers();
    present.values().removeIf(space -> space.capacityBytes() == 0);
    long promised = provisionedBytes() - provisioned.bytesBeside(present.keySet());
    return isKnown()
        ? SpaceRules.overcommit(present, promised + moreBytes, overcommitPercent)
        : Optional.empty();
  }

  /** Returns the problems with this server's space. */
  public synchronized List<Finding> ownFindings() {
    Space space = own().orElse(null);
    if (space == null) {
      return List.of();
    }
    roundsWithoutSpace = space.capacityBytes() > 0 || lacksADisk() ? 0 : roundsWithoutSpace + 1;
    if (roundsWithoutSpace > ROUNDS_FOR_DISK_ALERT) {
      return List.of(SpaceRules.noSpace(self));
    }
    return Stream.concat(
            SpaceRules.filling(self, space).stream(),
            forecast().flatMap(its -> SpaceRules.fullSoon(self, space, its)).stream())
        .toList();
  }

  private boolean lacksADisk() {
    return alerts.get().stream()
        .filter(alert -> alert.server().equals(self.value()))
        .anyMatch(
            alert ->
                alert.is(AlertType.DISK_MISSING)
                    || alert.is(AlertType.DISK_FAILED)
                    || alert.is(AlertType.DISK_HUNG));
  }

  /** How long until this server is full; ten years if it isn't filling, or that isn't known yet. */
  public Duration fullIn() {
    return forecast().flatMap(Forecast::fullIn).orElse(Forecast.HORIZON);
  }

  /** The forecast, once there is enough history to show it to people. */
  public Optional<Forecast> settledForecast() {
    return own().flatMap(space -> forecast().filter(its -> !its.isTooEarlyFor(space)));
  }

  public synchronized Optional<Forecast> forecast() {
    Instant now = clock.instant();
    if (forecast.isEmpty()
        || Duration.between(forecastAt, now).abs().compareTo(FORECAST_LIFE) >= 0) {
      forecast = own().flatMap(space -> Forecast.of(trend, space.freeBytes(), now));
      forecastAt = now;
    }
    return forecast;
  }

  public long provisionedBytes() {
    return provisioned.totalBytes();
  }

  public int overcommitPercent() {
    return overcommitPercent;
  }

  /** The running servers that have reported their space, by id. */
  public Map<ServerId, Space> servers() {
    Map<ServerId, Space> spaces = new TreeMap<>();
    for (ServerLoad server : running()) {
      Sample sample = server.sample();
      if (sample != null) {
        spaces.put(
            server.server(),
            new Space(
                sample.capacityBytes(), sample.usedBytes(), provisioned.bytesAt(server.server())));
      }
    }
    return spaces;
  }

  /** The cluster's free space. Right after the start, this waits for the server's first sample. */
  public long freeBytes() {
    long end = System.nanoTime() + FIRST_SAMPLE_TIMEOUT.toNanos();
    while (own().isEmpty() && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return Space.total(servers().values(), 0).freeBytes();
  }

  /** Whether no server has free space for new data. False while one hasn't reported its space. */
  public boolean isFull() {
    return isKnown()
        && servers().values().stream().allMatch(space -> space.freeBytes() < MIN_USEFUL_BYTES);
  }

  private boolean isKnown() {
    List<ServerLoad> running = running();
    return !running.isEmpty() && running.stream().allMatch(server -> server.sample() != null);
  }

  private List<ServerLoad> running() {
    return load.get().servers().values().stream()
        .filter(server -> server.liveness() != Liveness.DEAD)
        .toList();
  }

  private Optional<Space> own() {
    return Optional.ofNullable(servers().get(self));
  }
}
