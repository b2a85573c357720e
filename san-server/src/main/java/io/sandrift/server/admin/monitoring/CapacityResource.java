package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.disks.DiskCompression;
import io.sandrift.server.monitoring.trend.Capacity;
import io.sandrift.server.monitoring.trend.DiskSpaces;
import io.sandrift.server.monitoring.trend.Forecast;
import io.sandrift.server.monitoring.trend.Space;
import io.sandrift.server.monitoring.trend.WritableSpace;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.monitoring.CapacityView;
import io.sandrift.volume.api.monitoring.CapacityView.Growth;
import io.sandrift.volume.space.Headroom;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/capacity}: reports used, free and provisioned space, and forecasts when each
 * server will be full.
 */
public final class CapacityResource implements AdminResource {
  private static final Topic<PeerQueries.Nothing, ServerForecast> TOPIC =
      PeerQueries.topic("admin.forecast", PeerQueries.Nothing.class, ServerForecast.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A server's reply to the others: the part of its space that only it knows. */
  record ServerForecast(
      @JsonUnwrapped @Nullable Growth growth,
      @Nullable List<CapacityView.OfClass> classes,
      @Nullable Long savedBytes) {
    static final ServerForecast UNKNOWN = new ServerForecast(null, null, null);
  }

  private final Capacity capacity;
  private final DiskSpaces disks;
  private final WritableSpace writable;
  private final LongSupplier savedBytes;
  private final Supplier<List<ServerId>> forecasters;
  private final PeerQueries peers;

  /**
   * @param savedBytes what compression saves at this server
   * @param forecasters the running servers that keep trends
   */
  public CapacityResource(
      Capacity capacity,
      DiskSpaces disks,
      WritableSpace writable,
      LongSupplier savedBytes,
      Supplier<List<ServerId>> forecasters,
      PeerQueries peers) {
    this.capacity = capacity;
    this.disks = disks;
    this.writable = writable;
    this.savedBytes = savedBytes;
    this.forecasters = forecasters;
    this.peers = peers;
    peers.serve(TOPIC, (from, question) -> ownForecast());
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("capacity", "/v1/capacity").get("/v1/capacity", Role.VIEWER, this::show);
  }

  private void show(Exchange exchange) {
    long moreBytes = moreBytes(exchange);
    Map<ServerId, Space> spaces = capacity.servers();
    Map<ServerId, PeerQueries.Reply<ServerForecast>> forecasts =
        peers.askAll(forecasters.get(), TOPIC, new PeerQueries.Nothing(), TIMEOUT);
    List<CapacityView.Server> servers = new ArrayList<>();
    List<MissingServer> missing = new ArrayList<>();
    spaces.forEach(
        (id, space) -> {
          PeerQueries.Reply<ServerForecast> reply =
              forecasts.getOrDefault(
                  id, new PeerQueries.Reply<>(null, "server " + id + " is down"));
          ServerForecast forecast = ServerForecast.UNKNOWN;
          if (reply.view() != null) {
            forecast = reply.view();
          } else {
            missing.add(new MissingServer(id.value(), reply.missing()));
          }
          servers.add(
              new CapacityView.Server(
                  id.value(),
                  view(space),
                  forecast.savedBytes(),
                  forecast.growth(),
                  forecast.classes()));
        });
    Optional<CapacityView.Server> fullFirst =
        servers.stream()
            .filter(server -> fullInSeconds(server) < Long.MAX_VALUE)
            .min(Comparator.comparingLong(CapacityResource::fullInSeconds));
    List<String> warnings = new ArrayList<>(capacity.warnings(moreBytes));
    long saved = 0;
    for (CapacityView.Server server : servers) {
      long its = Objects.requireNonNullElse(server.savedBytes(), 0L);
      DiskCompression.risk("server " + server.id(), server.space().freeBytes(), its, 100)
          .ifPresent(warnings::add);
      saved += its;
    }
    exchange.answer(
        new CapacityView(
            view(Space.total(spaces.values(), capacity.provisionedBytes() + moreBytes)),
            unlessZero(saved),
            capacity.overcommitPercent(),
            servers,
            missing,
            fullFirst.map(CapacityView.Server::id).orElse(null),
            fullFirst.map(CapacityView.Server::growth).orElse(null),
            writable.headroom().stream().map(CapacityResource::view).toList(),
            warnings));
  }

  private ServerForecast ownForecast() {
    List<CapacityView.OfClass> classes =
        disks.classes().stream().map(CapacityResource::view).toList();
    return new ServerForecast(
        capacity.settledForecast().map(CapacityResource::growth).orElse(null),
        classes.isEmpty() ? null : classes,
        unlessZero(savedBytes.getAsLong()));
  }

  private static @Nullable Long unlessZero(long bytes) {
    return bytes == 0 ? null : bytes;
  }

  private static Growth growth(Forecast forecast) {
    return new Growth(
        Math.round(forecast.bytesPerSecond() * Duration.ofDays(1).toSeconds()),
        forecast.basis().toSeconds(),
        forecast.fullIn().map(Duration::toSeconds).orElse(null));
  }

  private static long fullInSeconds(CapacityView.Server server) {
    return Optional.ofNullable(server.growth()).map(Growth::fullInSeconds).orElse(Long.MAX_VALUE);
  }

  private static CapacityView.OfClass view(DiskSpaces.OfClass disks) {
    return new CapacityView.OfClass(
        view(disks.space()),
        disks.diskClass(),
        disks
            .forecast()
            .filter(forecast -> !forecast.isTooEarlyFor(disks.space()))
            .map(CapacityResource::growth)
            .orElse(null));
  }

  private static CapacityView.Bytes view(Space space) {
    return new CapacityView.Bytes(
        space.capacityBytes(), space.usedBytes(), space.freeBytes(), space.promisedBytes());
  }

  private static CapacityView.Writable view(Headroom headroom) {
    Long safeBytes =
        headroom.safeBytes().isPresent()
            ? Math.max(0, Math.min(headroom.safeBytes().getAsLong(), headroom.bytes()))
            : null;
    return new CapacityView.Writable(
        headroom.copies(), headroom.bytes(), headroom.anyZoneBytes(), safeBytes);
  }

  private static long moreBytes(Exchange exchange) {
    String text = exchange.parameter("addBytes").orElse("0");
    if (!text.matches("[0-9]{1,18}")) {
      throw new Problem(
          400,
          "parameter addBytes is '" + Words.shortened(text, 40) + "'; expected a number of bytes");
    }
    return Long.parseLong(text);
  }
}
