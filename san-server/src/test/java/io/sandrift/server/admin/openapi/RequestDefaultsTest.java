package io.sandrift.server.admin.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A generated client sends a field's {@code default} whenever its caller leaves the field out. So a
 * request's schema may have none where an absent field means "keep" or "inherit".
 */
class RequestDefaultsTest {

  /** Stored fields for which the server takes the same constant, whatever was stored before. */
  private static final Set<String> CONSTANT =
      Set.of(
          "put /v1/volumes/{name}/attachments/{host} exclusive",
          "put /v1/volumes/{name}/attachments/{host} readOnly",
          "post /v1/volumes/{name}/tokens exclusive",
          "post /v1/volumes/{name}/tokens readOnly",
          "post /v1/volumes/{name}/tokens expiresInSeconds",
          "post /v1/mirrors intervalSeconds",
          "put /v1/backup-targets/{target} encrypted",
          "put /v1/balance allowAside",
          "post /v1/backup-targets/{target}/expirations dryRun",
          "post /v1/repartition/plan rebalance",
          "post /v1/repartition/plans rebalance",
          "post /v1/sessions/{id}/move reason",
          "post /v1/mirrors/{mirror}/test suffix");

  private static final ObjectNode API = Json.MAPPER.createObjectNode();

  @BeforeAll
  static void read() throws Exception {
    Path shared = Path.of(AdminResource.class.getResource("openapi.json").toURI());
    try (Stream<Path> files = Files.walk(shared.getParent().getParent())) {
      for (Path file : files.filter(each -> each.toString().endsWith("openapi.json")).toList()) {
        Json.MAPPER.readerForUpdating(API).readValue(file.toFile());
      }
    }
  }

  @Test
  void onlyConstantsAndSwitchesOfTheRequestItselfHaveADefault() {
    List<String> found = new ArrayList<>();
    for (var path : API.path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        List<String> shown =
            fields(operation.getValue().path("responses")).stream().map(Map.Entry::getKey).toList();
        for (var field : fields(operation.getValue().path("requestBody"))) {
          JsonNode value = field.getValue().path("default");
          // Such as "force": it is off unless it is given, and no answer shows it as stored.
          boolean isSwitch =
              value.isBoolean() && !value.asBoolean() && !shown.contains(field.getKey());
          if (!value.isMissingNode()
              && !isSwitch
              && !isNoLimit(operation.getKey(), field.getKey(), value)) {
            found.add(String.join(" ", operation.getKey(), path.getKey(), field.getKey()));
          }
        }
      }
    }

    assertThat(found).isNotEmpty().isSubsetOf(CONSTANT);
  }

  /** The fields of all schemas that a part of the document has or refers to, at any depth. */
  private static List<Map.Entry<String, JsonNode>> fields(JsonNode part) {
    List<Map.Entry<String, JsonNode>> fields = new ArrayList<>();
    collect(part, new HashSet<>(), fields);
    return fields;
  }

  private static void collect(
      JsonNode node, Set<String> visited, List<Map.Entry<String, JsonNode>> fields) {
    String reference = node.path("$ref").asText();
    if (!reference.isEmpty() && visited.add(reference)) {
      collect(API.at(reference.substring(1)), visited, fields);
    }
    fields.addAll(node.path("properties").properties());
    node.forEach(child -> collect(child, visited, fields));
  }

  /** A rate of 0 sets no limit for the work that a request begins. */
  private static boolean isNoLimit(String method, String field, JsonNode value) {
    return method.equals("post") && field.equals("bytesPerSecond") && value.asLong(1) == 0;
  }
}
