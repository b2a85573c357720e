package io.sandrift.server.admin.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.ProblemView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Writes the parts of the OpenAPI document, which the server joins. Each {@code <Resource>.yaml}
 * becomes {@code <Resource>.openapi.json} beside its class, and {@code shared.yaml} gets all
 * schemas.
 *
 * <p>A resource's file has a {@code tag} and OpenAPI's {@code paths}, with these short forms:
 *
 * <ul>
 *   <li>{@code record: VolumeView} in a request body or a response stands for its JSON content,
 *       with the {@code example} beside it. Such a body is required unless it says otherwise.
 *   <li>{@code problems: [404, 409]} in an operation stands for the responses with these errors.
 *   <li>A name among the {@code parameters} refers to one in {@code shared.yaml}. A variable of the
 *       path that isn't listed is a string.
 * </ul>
 */
public final class OpenApiGenerator {

  private static final String PACKAGE = "io/sandrift/server/admin";
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private final RecordSchemas schemas;
  private final Map<String, String> classNames;
  private final ObjectNode shared;
  private final Set<String> operationIds = new HashSet<>();

  private OpenApiGenerator(RecordSources sources, ObjectNode shared) throws IOException {
    this.schemas = new RecordSchemas(sources);
    this.classNames = sources.classesBelow(ApiRequest.class.getPackageName());
    this.shared = shared;
  }

  /**
   * @param arguments the folder of the YAML files, that of the classes, and those of the records'
   *     sources
   */
  public static void main(String[] arguments) throws IOException {
    Path input = Path.of(arguments[0]);
    Path output = Path.of(arguments[1]).resolve(PACKAGE);
    Path sharedFile = input.resolve("shared.yaml");
    OpenApiGenerator generator =
        new OpenApiGenerator(
            new RecordSources(Stream.of(arguments).skip(2).map(Path::of).toList()),
            read(sharedFile));
    Map<Path, ObjectNode> parts = new LinkedHashMap<>();
    try (Stream<Path> files = Files.walk(input)) {
      for (Path file :
          files
              .filter(each -> Files.isRegularFile(each) && !each.equals(sharedFile))
              .sorted()
              .toList()) {
        parts.put(
            output.resolve(input.relativize(file).toString().replace(".yaml", ".openapi.json")),
            generator.part(read(file)));
      }
    }
    parts.put(output.resolve("http/openapi.json"), generator.sharedWithSchemas());
    for (Map.Entry<Path, ObjectNode> part : parts.entrySet()) {
      generator.finish(part.getValue());
      Files.createDirectories(part.getKey().getParent());
      Files.write(part.getKey(), Json.bytes(part.getValue()));
    }
  }

  /** Jackson's reader of YAML doesn't follow aliases. */
  private static ObjectNode read(Path file) throws IOException {
    return Json.MAPPER.valueToTree(
        new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file)));
  }

  private ObjectNode part(ObjectNode file) {
    String tag = file.path("tag").asText();
    if (!shared.path("tags").findValuesAsText("name").contains(tag)) {
      throw new IllegalStateException("shared.yaml has no tag '" + tag + "'");
    }
    file.path("paths")
        .forEachEntry(
            (path, item) -> {
              expandParameters(item);
              item.forEachEntry(
                  (method, operation) -> {
                    if (operation instanceof ObjectNode object) {
                      expandOperation(method + " " + path, object, tag);
                      addVariables(path, item, object);
                    }
                  });
            });
    return file.retain("paths");
  }

  private void expandOperation(String route, ObjectNode operation, String tag) {
    String id = operation.path("operationId").asText();
    if (!id.matches("[a-z][A-Za-z]+") || !operationIds.add(id)) {
      throw new IllegalStateException(
          route + " needs an operationId of its own, such as createVolume");
    }
    operation.putArray("tags").add(tag);
    expandParameters(operation);
    if (operation.path("requestBody") instanceof ObjectNode body) {
      body.putIfAbsent("required", BooleanNode.TRUE);
      expandRecord(body);
    }
    ObjectNode responses = operation.withObjectProperty("responses");
    responses.forEach(response -> expandRecord((ObjectNode) response));
    operation
        .path("problems")
        .forEach(
            status ->
                responses.putObject(status.asText()).put("$ref", "#/components/responses/Problem"));
    operation.remove("problems");
  }

  private static void expandParameters(JsonNode owner) {
    if (owner.path("parameters") instanceof ArrayNode parameters) {
      for (int i = 0; i < parameters.size(); i++) {
        if (parameters.get(i).isTextual()) {
          parameters.set(
              i,
              parameters
                  .objectNode()
                  .put("$ref", "#/components/parameters/" + parameters.get(i).asText()));
        }
      }
    }
  }

  private void addVariables(String path, JsonNode item, ObjectNode operation) {
    List<String> listed =
        Stream.concat(
                item.path("parameters").valueStream(), operation.path("parameters").valueStream())
            .map(each -> each.has("$ref") ? target(each.path("$ref").asText()) : each)
            .filter(each -> each.path("in").asText().equals("path"))
            .map(each -> each.path("name").asText())
            .toList();
    int position = 0;
    for (String name : VARIABLE.matcher(path).results().map(found -> found.group(1)).toList()) {
      if (!listed.contains(name)) {
        operation
            .withArrayProperty("parameters")
            .insertObject(position++)
            .put("name", name)
            .put("in", "path")
            .put("required", true)
            .putObject("schema")
            .put("type", "string");
      }
    }
  }

  private void expandRecord(ObjectNode body) {
    JsonNode record = body.remove("record");
    if (record != null) {
      ObjectNode content = body.putObject("content").putObject("application/json");
      content.set("schema", schemas.reference(recordNamed(record.asText())));
      if (body.has("example")) {
        content.set("example", body.remove("example"));
      }
    }
  }

  private Class<?> recordNamed(String name) {
    try {
      return Class.forName(classNames.getOrDefault(name, name));
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the admin API has no record " + name, e);
    }
  }

  /** Where the file has a schema of a record's name, its keywords are added to the record's. */
  private ObjectNode sharedWithSchemas() {
    schemas.reference(ProblemView.class);
    ObjectNode all = shared.withObject("/components/schemas");
    schemas
        .all()
        .forEach((name, schema) -> all.set(name, schema.setAll(all.withObjectProperty(name))));
    return shared;
  }

  /** Checks the references, and completes the examples. */
  private void finish(ObjectNode part) {
    part.findValues("$ref").forEach(reference -> target(reference.asText()));
    Examples examples = new Examples(shared);
    part.findValues("application/json")
        .forEach(content -> examples.complete(content.path("example"), content.path("schema")));
  }

  private JsonNode target(String reference) {
    return shared.requiredAt(reference.substring(1));
  }
}
