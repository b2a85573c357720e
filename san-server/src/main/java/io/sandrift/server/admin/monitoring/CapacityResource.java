package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.trend.Capacity;
import io.sandrift.server.monitoring.trend.DiskSpaces;
import io.sandrift.server.monitoring.trend.Forecast;
import io.sandrift.server.monitoring.trend.Space;
import io.sandrift.server.monitoring.trend.WritableSpace;
import io.sandrift.volume.space.Headroom;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/capacity}: reports used, free and provisioned space, and forecasts when each
 * server will be full.
 */
public final class CapacityResource implements AdminResource {
  private static final String TOPIC = "admin.forecast";
  private static final String CLASSES = "classes";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Capacity capacity;
  private final DiskSpaces disks;
  private final WritableSpace writable;
  private final Supplier<List<ServerId>> forecasters;
  private final PeerQueries peers;

  /**
   * @param forecasters the running servers that keep trends
   */
  public CapacityResource(
      Capacity capacity,
      DiskSpaces disks,
      WritableSpace writable,
      Supplier<List<ServerId>> forecasters,
      PeerQueries peers) {
    this.capacity = capacity;
    this.disks = disks;
    this.writable = writable;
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
    Map<ServerId, PeerQueries.Reply> forecasts =
        peers.askAll(forecasters.get(), TOPIC, JsonNodeFactory.instance.objectNode(), TIMEOUT);
    ObjectNode answer =
        view(Space.total(spaces.values(), capacity.provisionedBytes() + moreBytes))
            .put("overcommitPercent", capacity.overcommitPercent());
    ArrayNode servers = answer.putArray("servers");
    ArrayNode missing = answer.putArray("missing");
    spaces.forEach(
        (id, space) -> {
          ObjectNode server = servers.addObject().put("id", id.value()).setAll(view(space));
          PeerQueries.Reply reply =
              forecasts.getOrDefault(id, new PeerQueries.Reply(null, "server " + id + " is down"));
          if (reply.view() instanceof ObjectNode forecast) {
            server.setAll(forecast);
            if (fullInSeconds(forecast) < fullInSeconds(answer)) {
              answer.put("fullFirst", id.value()).setAll(forecast);
              answer.remove(CLASSES);
            }
          } else {
            missing.addObject().put("server", id.value()).put("reason", reply.missing());
          }
        });
    ArrayNode headrooms = answer.putArray("writable");
    for (Headroom headroom : writable.headroom()) {
      ObjectNode view =
          headrooms
              .addObject()
              .put("copies", headroom.copies())
              .put("bytes", headroom.bytes())
              .put("anyZoneBytes", headroom.anyZoneBytes());
      headroom
          .safeBytes()
          .ifPresent(safe -> view.put("safeBytes", Math.max(0, Math.min(safe, headroom.bytes()))));
    }
    capacity.warnings(moreBytes).forEach(answer.putArray("warnings")::add);
    exchange.answer(answer);
  }

  private ObjectNode ownForecast() {
    ObjectNode view =
        withForecast(JsonNodeFactory.instance.objectNode(), capacity.settledForecast());
    for (DiskSpaces.OfClass its : disks.classes()) {
      view.withArray(CLASSES)
          .add(
              withForecast(
                  view(its.space()).put("diskClass", its.diskClass()),
                  its.forecast().filter(forecast -> !forecast.isTooEarlyFor(its.space()))));
    }
    return view;
  }

  private static ObjectNode withForecast(ObjectNode view, Optional<Forecast> known) {
    known.ifPresent(
        forecast -> {
          view.put(
                  "growthBytesPerDay",
                  Math.round(forecast.bytesPerSecond() * Duration.ofDays(1).toSeconds()))
              .put("basisSeconds", forecast.basis().toSeconds());
          forecast.fullIn().ifPresent(time -> view.put("fullInSeconds", time.toSeconds()));
        });
    return view;
  }

  private static long fullInSeconds(JsonNode view) {
    return view.path("fullInSeconds").asLong(Long.MAX_VALUE);
  }

  private static ObjectNode view(Space space) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("capacityBytes", space.capacityBytes())
        .put("usedBytes", space.usedBytes())
        .put("freeBytes", space.freeBytes())
        .put("promisedBytes", space.promisedBytes());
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
