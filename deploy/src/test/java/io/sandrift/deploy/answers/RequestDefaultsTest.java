package io.sandrift.deploy.answers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A generated client sends a field's {@code default} whenever its caller leaves the field out. So a
 * request's schema may have none where an absent field means "keep" or "inherit".
 */
@Tag("gate")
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
          "post /v1/mirrors/{mirror}/test suffix");

  private static ApiDescription api;

  @BeforeAll
  static void read() throws Exception {
    api =
        ApiDescription.of(
            new ClassFileImporter()
                .withImportOption(
                    at -> !at.contains("/test-classes/") && !at.contains("-tests.jar"))
                .importPackages("io.sandrift.server.admin"));
  }

  @Test
  void onlyConstantsAndSwitchesOfTheRequestItselfHaveADefault() {
    List<String> found = new ArrayList<>();
    for (var path : api.document().path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        List<String> shown =
            fields(operation.getValue().path("responses")).stream().map(Map.Entry::getKey).toList();
        for (var field : fields(operation.getValue().path("requestBody"))) {
          JsonNode value = api.resolved(field.getValue()).path("default");
          // Such as "force": it is off unless it is given, and no answer shows it as stored.
          boolean isSwitch =
              value.isBoolean() && !value.asBoolean() && !shown.contains(field.getKey());
          if (!value.isMissingNode() && !isSwitch) {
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
      collect(api.document().at(reference.substring(1)), visited, fields);
    }
    fields.addAll(node.path("properties").properties());
    node.forEach(child -> collect(child, visited, fields));
  }
}
