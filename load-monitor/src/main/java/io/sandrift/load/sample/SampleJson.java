package io.sandrift.load.sample;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Sample} as JSON, for gossip and service messages. Numbers keep five significant
 * digits. Fields that a newer version added are ignored, and fields that an older version omits are
 * 0.
 */
public final class SampleJson {

  /** The size limit of a sample, for both writing and reading. */
  public static final int MAX_BYTES = 64 << 10;

  private static final MathContext FIVE_DIGITS = new MathContext(5);
  private static final int MAX_TEXT = 256;
  private static final int MAX_LOCALITY = 64;

  private SampleJson() {}

  /**
   * Encodes a sample in at most {@code maxBytes}; the lightest resources and sessions are left out
   * until it fits. Without any of them a sample takes less than 1 KiB.
   */
  public static byte[] encode(Sample sample, int maxBytes) {
    List<ObjectNode> resources = sample.resources().stream().map(SampleJson::resource).toList();
    List<ObjectNode> clients = sample.clients().stream().map(SampleJson::client).toList();
    ObjectNode numbers = numbers(sample);
    int left = maxBytes - length(numbers) - "\"resources\":[],\"clients\":[],".length();
    // Each list may use half of the space, plus the space that the other list doesn't
    // need.
    int resourceBytes = resources.stream().mapToInt(SampleJson::length).sum();
    int clientBytes = clients.stream().mapToInt(SampleJson::length).sum();
    int forResources = Math.max(left / 2, left - clientBytes);
    fill(numbers.putArray("resources"), resources, forResources);
    fill(numbers.putArray("clients"), clients, left - Math.min(resourceBytes, forResources));
    return numbers.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Reads what {@link #encode} wrote, here or in another version. */
  public static Sample decode(byte[] bytes) throws SampleFormatException {
    if (bytes.length > MAX_BYTES) {
      throw new SampleFormatException(
          "a sample of " + bytes.length + " bytes; at most " + MAX_BYTES + " are read");
    }
    try {
      return decode(Json.MAPPER.readTree(bytes));
    } catch (IOException e) {
      throw new SampleFormatException("a sample that is no JSON: " + e.getMessage(), e);
    }
  }

  /** Reads a sample that is a part of a larger message. */
  public static Sample decode(JsonNode node) throws SampleFormatException {
    try {
      List<ResourceLoad> resources = new ArrayList<>();
      for (JsonNode resource : node.path("resources")) {
        resources.add(
            new ResourceLoad(
                text(resource, "name"),
                number(resource, "ops"),
                number(resource, "bytes"),
                number(resource, "queue")));
      }
      List<SessionLoad> clients = new ArrayList<>();
      for (JsonNode client : node.path("clients")) {
        clients.add(client(client));
      }
      double knee = number(node, "knee");
      return new Sample(
          new ServerId(text(node, "server")),
          node.path("sequence").asLong(),
          Instant.parse(text(node, "at")),
          Duration.ofMillis(node.path("windowMillis").asLong()),
          node.path("sessions").asInt(),
          number(node, "inFlight"),
          knee > 0 ? knee : 1,
          number(node, "reads"),
          number(node, "writes"),
          number(node, "readBytes"),
          number(node, "writtenBytes"),
          number(node, "p50Micros"),
          number(node, "p99Micros"),
          number(node, "unloadedP99Micros"),
          number(node, "cpu"),
          number(node, "network"),
          node.path("dirtyBytes").asLong(),
          number(node, "flushMillis"),
          number(node, "storeStalled"),
          number(node, "gcPause"),
          node.path("usedBytes").asLong(),
          node.path("capacityBytes").asLong(),
          resources,
          clients,
          (long) number(node, "guaranteedIops"),
          node.has("waits") ? waits(node.path("waits")) : null,
          node.has("link") ? link(node.path("link")) : null);
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new SampleFormatException("an invalid sample: " + e.getMessage(), e);
    }
  }

  /** A sample as a part of a larger message, at most {@code maxBytes} long. */
  public static JsonNode tree(Sample sample, int maxBytes) {
    try {
      return Json.MAPPER.readTree(encode(sample, maxBytes));
    } catch (IOException e) {
      throw new IllegalStateException("what was just encoded can't be read", e);
    }
  }

  private static ObjectNode numbers(Sample sample) {
    ObjectNode node = JsonNodeFactory.instance.objectNode();
    node.put("server", sample.server().value())
        .put("sequence", sample.sequence())
        .put("at", Instant.ofEpochMilli(sample.takenAt().toEpochMilli()).toString())
        .put("windowMillis", sample.window().toMillis())
        .put("sessions", sample.sessions());
    put(node, "inFlight", sample.inFlight());
    put(node, "knee", sample.knee());
    put(node, "reads", sample.readsPerSecond());
    put(node, "writes", sample.writesPerSecond());
    put(node, "readBytes", sample.readBytesPerSecond());
    put(node, "writtenBytes", sample.writtenBytesPerSecond());
    put(node, "p50Micros", sample.latencyP50Micros());
    put(node, "p99Micros", sample.latencyP99Micros());
    put(node, "unloadedP99Micros", sample.unloadedP99Micros());
    put(node, "cpu", sample.cpu());
    put(node, "network", sample.network());
    node.put("dirtyBytes", sample.dirtyBytes());
    put(node, "flushMillis", sample.flushMillis());
    put(node, "storeStalled", sample.storeStalled());
    put(node, "gcPause", sample.gcPause());
    if (sample.guaranteedIops() > 0) {
      node.put("guaranteedIops", sample.guaranteedIops());
    }
    Waits waits = sample.waits();
    if (waits != null) {
      put(node.putObject("waits"), waits);
    }
    Link link = sample.link();
    if (link != null) {
      put(node.putObject("link"), link);
    }
    return node.put("usedBytes", sample.usedBytes()).put("capacityBytes", sample.capacityBytes());
  }

  private static void put(ObjectNode node, Link link) {
    put(node, "in", link.traffic().received());
    put(node, "out", link.traffic().sent());
    put(node, "speed", link.speed());
    node.put("set", link.isSpeedSet()).put("hosts", link.carriesHosts()).put("full", link.isFull());
  }

  private static Link link(JsonNode node) {
    return new Link(
        new Traffic(number(node, "in"), number(node, "out")),
        number(node, "speed"),
        node.path("set").asBoolean(),
        node.path("hosts").asBoolean(),
        node.path("full").asBoolean());
  }

  private static void put(ObjectNode node, SessionTraffic traffic) {
    put(node, "read", traffic.readBytes());
    put(node, "written", traffic.writtenBytes());
    put(node, "copies", traffic.data().copies());
    node.put("following", name(traffic.following()));
    ObjectNode led = node.putObject("led");
    ObjectNode held = node.putObject("held");
    traffic
        .data()
        .shares()
        .forEach(
            (server, share) -> {
              putUnlessZero(led, server.value(), share.led());
              put(held, server.value(), share.held());
            });
  }

  private static SessionTraffic traffic(JsonNode node) {
    Map<ServerId, DataSpread.Share> shares = new HashMap<>();
    for (Map.Entry<String, JsonNode> held : node.path("held").properties()) {
      shares.put(
          new ServerId(held.getKey()),
          new DataSpread.Share(number(node.path("led"), held.getKey()), finite(held.getValue())));
    }
    return new SessionTraffic(
        number(node, "read"),
        number(node, "written"),
        new DataSpread(number(node, "copies"), shares),
        Arrays.stream(Following.values())
            .filter(each -> name(each).equals(node.path("following").asText()))
            .findAny()
            .orElse(Following.NOTHING));
  }

  private static void put(ObjectNode node, Waits waits) {
    putUnlessZero(node, "linkMillis", waits.linkMillis());
    putUnlessZero(node, "peersMillis", waits.peersMillis());
    putUnlessZero(node, "diskMillis", waits.diskMillis());
    putUnlessZero(node, "processorMillis", waits.processorMillis());
    putUnlessZero(node, "usualMillis", waits.usualProcessorMillis());
    putUnlessZero(node, "loopDelayMillis", waits.loopDelayMillis());
    putUnlessZero(node, "failed", waits.failedShare());
    putUnlessZero(node, "onLink", waits.onLink());
    putUnlessZero(node, "heldByHosts", waits.heldByHosts());
    Impairment impairment = waits.impairment();
    if (impairment != null) {
      ObjectNode impaired = node.putObject("impaired").put("by", name(impairment.cause()));
      put(impaired, "pressure", impairment.pressure());
      put(impaired, "capacity", impairment.capacity());
    }
  }

  private static Waits waits(JsonNode node) {
    return new Waits(
        number(node, "linkMillis"),
        number(node, "peersMillis"),
        number(node, "diskMillis"),
        number(node, "processorMillis"),
        number(node, "failed"),
        number(node, "onLink"),
        number(node, "heldByHosts"),
        impairment(node.path("impaired")),
        number(node, "usualMillis"),
        number(node, "loopDelayMillis"));
  }

  /** Returns null also for a cause that only a newer version knows. */
  private static @Nullable Impairment impairment(JsonNode node) {
    for (Bottleneck cause : Bottleneck.values()) {
      if (name(cause).equals(node.path("by").asText())) {
        return new Impairment(cause, number(node, "pressure"), number(node, "capacity"));
      }
    }
    return null;
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode resource(ResourceLoad load) {
    ObjectNode node = JsonNodeFactory.instance.objectNode().put("name", bounded(load.resource()));
    put(node, "ops", load.operationsPerSecond());
    put(node, "bytes", load.bytesPerSecond());
    put(node, "queue", load.queue());
    return node;
  }

  private static ObjectNode client(SessionLoad load) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("session", bounded(load.session()))
            .put("client", bounded(load.client()))
            .put("service", bounded(load.service()))
            .put("since", Instant.ofEpochMilli(load.since().toEpochMilli()).toString());
    put(node, "ops", load.operationsPerSecond());
    put(node, "bytes", load.bytesPerSecond());
    put(node, "queue", load.queue());
    putUnlessZero(node, "linkMillis", load.linkMillis());
    putUnlessZero(node, "failed", load.failedShare());
    ServerId home = load.homeServer();
    if (home != null) {
      node.put("home", home.value());
    }
    if (load.isHostAtHome()) {
      node.put("hostAtHome", true);
    }
    if (!load.zone().isEmpty()) {
      node.put("zone", load.zone());
    }
    SessionTraffic traffic = load.traffic();
    if (traffic != null) {
      put(node.putObject("traffic"), traffic);
    }
    ObjectNode locality = node.putObject("locality");
    load.locality().entrySet().stream()
        .sorted(Map.Entry.<ServerId, Double>comparingByValue().reversed())
        .limit(MAX_LOCALITY)
        .forEach(share -> put(locality, share.getKey().value(), share.getValue()));
    return node;
  }

  private static SessionLoad client(JsonNode node) {
    Map<ServerId, Double> locality = new HashMap<>();
    node.path("locality")
        .properties()
        .forEach(share -> locality.put(new ServerId(share.getKey()), finite(share.getValue())));
    return new SessionLoad(
        text(node, "session"),
        text(node, "client"),
        text(node, "service"),
        Instant.parse(text(node, "since")),
        number(node, "ops"),
        number(node, "bytes"),
        number(node, "queue"),
        locality,
        number(node, "linkMillis"),
        number(node, "failed"),
        node.has("home") ? new ServerId(text(node, "home")) : null,
        node.path("hostAtHome").asBoolean(),
        node.path("zone").asText(""),
        node.has("traffic") ? traffic(node.path("traffic")) : null);
  }

  private static void fill(ArrayNode array, List<ObjectNode> from, int bytes) {
    int left = bytes;
    for (ObjectNode node : from) {
      left -= length(node);
      if (left < 0) {
        return;
      }
      array.add(node);
    }
  }

  /** Returns the encoded length, including a separating comma. */
  private static int length(ObjectNode node) {
    return node.toString().getBytes(StandardCharsets.UTF_8).length + 1;
  }

  private static void put(ObjectNode node, String name, double value) {
    double kept =
        Double.isFinite(value) ? BigDecimal.valueOf(value).round(FIVE_DIGITS).doubleValue() : 0;
    if (kept == Math.rint(kept) && Math.abs(kept) < 1e15) {
      node.put(name, (long) kept);
    } else {
      node.put(name, kept);
    }
  }

  /** Leaves out what has decayed to nearly 0, because samples of large clusters are small. */
  private static void putUnlessZero(ObjectNode node, String name, double value) {
    if (value >= 1e-4) {
      put(node, name, value);
    }
  }

  private static String text(JsonNode node, String name) {
    return node.required(name).asText();
  }

  private static double number(JsonNode node, String name) {
    return finite(node.path(name));
  }

  private static double finite(JsonNode node) {
    double value = node.asDouble();
    return Double.isFinite(value) ? Math.max(0, value) : 0;
  }

  private static String bounded(String text) {
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
  }
}
