package io.sandrift.load.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.SampleFormatException;
import io.sandrift.load.sample.SampleJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Service messages and node reports as JSON, one line each. Fields that a newer version added are
 * ignored.
 */
final class ServiceJson {

  /** The size limit of a line. */
  static final int MAX_BYTES = 64 << 10;

  /** Size limit for the sample in a message, which needs no long lists. */
  private static final int SAMPLE_BYTES = 8 << 10;

  private static final int MAX_SERVICES = 64;

  /** Maximum number of intakes reported; a cluster has one per service type. */
  private static final int MAX_INTAKES = 256;

  private ServiceJson() {}

  static byte[] encode(ServiceMessage message) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("instance", message.instance().value())
            .put("status", message.status().name());
    services(node, message.services());
    node.set("sample", SampleJson.tree(message.sample(), SAMPLE_BYTES));
    intakes(node, message.intakes());
    IntakeClaim claim = message.claim();
    if (claim != null) {
      node.putObject("claim")
          .put("service", claim.service())
          .put("epoch", claim.epoch())
          .put("previous", text(claim.previous()))
          .put("wanted", text(claim.wanted()));
    }
    return bytes(node);
  }

  static ServiceMessage message(byte[] bytes) throws ServiceFormatException {
    try {
      JsonNode node = read(bytes);
      return new ServiceMessage(
          new ServerId(node.required("instance").asText()),
          OperationalStatus.valueOf(node.required("status").asText()),
          services(node),
          SampleJson.decode(node.required("sample")),
          intakes(node),
          claim(node.path("claim")));
    } catch (SampleFormatException | IllegalArgumentException e) {
      throw new ServiceFormatException("no service message: " + e.getMessage(), e);
    }
  }

  static byte[] encode(NodeReport report) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("node", report.node())
            .put("at", report.at().toString())
            .put("load", report.load());
    ArrayNode instances = node.putArray("instances");
    for (InstanceRating instance : report.instances()) {
      ObjectNode one =
          instances
              .addObject()
              .put("instance", instance.instance().value())
              .put("status", instance.status().name())
              .put("pressure", instance.pressure())
              .put("rating", instance.rating());
      services(one, instance.services());
    }
    intakes(node, report.intakes());
    return bytes(node);
  }

  static NodeReport report(byte[] bytes) throws ServiceFormatException {
    try {
      JsonNode node = read(bytes);
      List<InstanceRating> instances = new ArrayList<>();
      for (JsonNode one : node.path("instances")) {
        instances.add(
            new InstanceRating(
                new ServerId(one.required("instance").asText()),
                OperationalStatus.valueOf(one.required("status").asText()),
                services(one),
                one.path("pressure").asDouble(),
                one.path("rating").asDouble()));
      }
      return new NodeReport(
          node.required("node").asText(),
          Instant.parse(node.required("at").asText()),
          node.path("load").asDouble(),
          instances,
          intakes(node));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new ServiceFormatException("no report of a node: " + e.getMessage(), e);
    }
  }

  private static void intakes(ObjectNode node, List<NodeIntake> intakes) {
    ArrayNode array = node.putArray("intakes");
    intakes.stream()
        .limit(MAX_INTAKES)
        .forEach(
            each ->
                array
                    .addObject()
                    .put("service", each.service())
                    .put("intake", text(each.intake()))
                    .put("epoch", each.epoch()));
  }

  private static List<NodeIntake> intakes(JsonNode node) {
    List<NodeIntake> intakes = new ArrayList<>();
    for (JsonNode one : node.path("intakes")) {
      intakes.add(
          new NodeIntake(
              one.required("service").asText(), server(one, "intake"), one.path("epoch").asLong()));
    }
    return intakes;
  }

  private static @Nullable IntakeClaim claim(JsonNode claim) {
    return claim.isObject()
        ? new IntakeClaim(
            claim.required("service").asText(),
            claim.path("epoch").asLong(),
            server(claim, "previous"),
            server(claim, "wanted"))
        : null;
  }

  private static @Nullable String text(@Nullable ServerId server) {
    return server == null ? null : server.value();
  }

  private static @Nullable ServerId server(JsonNode node, String field) {
    return node.path(field).isTextual() ? new ServerId(node.path(field).asText()) : null;
  }

  private static void services(ObjectNode node, Set<String> services) {
    services.stream().sorted().limit(MAX_SERVICES).forEach(node.putArray("services")::add);
  }

  private static Set<String> services(JsonNode node) {
    Set<String> services = new HashSet<>();
    node.path("services").forEach(service -> services.add(service.asText()));
    return services;
  }

  private static byte[] bytes(ObjectNode node) {
    return node.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static JsonNode read(byte[] bytes) throws ServiceFormatException {
    if (bytes.length > MAX_BYTES) {
      throw new ServiceFormatException(bytes.length + " bytes; at most " + MAX_BYTES + " are read");
    }
    try {
      return Json.MAPPER.readTree(bytes);
    } catch (IOException e) {
      throw new ServiceFormatException("no JSON: " + e.getMessage(), e);
    }
  }
}
