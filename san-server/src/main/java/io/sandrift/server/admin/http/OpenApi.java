package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminRoutes.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Assembles the admin API's OpenAPI document, and checks that it matches the routes.
 *
 * <p>It joins what the build has generated: the shared part, {@code openapi.json}, and the paths of
 * this server's resources. It adds each operation's role from its route, and the errors that every
 * operation may return.
 */
final class OpenApi {

  private static final String PROBLEM = "#/components/responses/Problem";
  private static final Set<String> METHODS = Set.of("get", "post", "put", "patch", "delete");

  private OpenApi() {}

  /**
   * @throws IllegalStateException if two parts describe the same, or the parts and the routes
   *     differ
   */
  static ObjectNode assemble(List<AdminResource> resources, List<Route> routes) {
    if (!(read(OpenApi.class, "openapi.json") instanceof ObjectNode document)) {
      throw new IllegalStateException("the build has not generated openapi.json");
    }
    for (AdminResource resource : resources) {
      Class<?> type = resource.getClass();
      JsonNode part = read(type, type.getSimpleName() + ".openapi.json");

      merge(document.withObject("/paths"), part.path("paths"), type);
    }
    compare(document.path("paths"), routes);
    for (Route route : routes) {
      if (route.described()) {
        JsonNode operation =
            document.path("paths").path(route.path()).path(lowerCase(route.method()));
        complete((ObjectNode) operation, route.role());
      }
    }
    return document;
  }

  /** The names of the query parameters that each described route takes. */
  static Map<Route, Set<String>> parameters(ObjectNode document, List<Route> routes) {
    Map<Route, Set<String>> parameters = new HashMap<>();
    for (Route route : routes) {
      if (route.described()) {
        JsonNode path = document.path("paths").path(route.path());
        Set<String> names = new TreeSet<>();
        addQuery(document, path.path("parameters"), names);
        addQuery(document, path.path(lowerCase(route.method())).path("parameters"), names);
        parameters.put(route, names);
      }
    }
    return parameters;
  }

  private static void addQuery(ObjectNode document, JsonNode parameters, Set<String> names) {
    for (JsonNode parameter : parameters) {
      String reference = parameter.path("$ref").asText();
      JsonNode meant = reference.isEmpty() ? parameter : document.at(reference.substring(1));
      if (meant.path("in").asText().equals("query")) {
        names.add(meant.path("name").asText());
      }
    }
  }

  private static void complete(ObjectNode operation, Role role) {
    operation.put("x-role", role.toString());
    ObjectNode responses = operation.withObject("/responses");
    if (role != Role.ANYONE) {
      operation.putArray("security").addObject().putArray("token");
      responses.withObject("/401").put("$ref", PROBLEM);
      responses.withObject("/403").put("$ref", PROBLEM);
    }
    responses.withObject("/default").put("$ref", PROBLEM);
  }

  private static void merge(ObjectNode whole, JsonNode part, Class<?> origin) {
    for (var entry : part.properties()) {
      if (whole.has(entry.getKey())) {
        throw new IllegalStateException(
            origin.getSimpleName() + " describes " + entry.getKey() + ", as another part does");
      }
      whole.set(entry.getKey(), entry.getValue());
    }
  }

  private static void compare(JsonNode paths, List<Route> routes) {
    Set<String> described = new TreeSet<>();
    for (var path : paths.properties()) {
      for (var operation : path.getValue().properties()) {
        if (METHODS.contains(operation.getKey())) {
          described.add(operation.getKey() + " " + path.getKey());
        }
      }
    }
    Set<String> declared = new TreeSet<>();
    for (Route route : routes) {
      if (route.described()) {
        declared.add(lowerCase(route.method()) + " " + route.path());
      }
    }
    Set<String> difference = new TreeSet<>(described);
    difference.removeAll(declared);
    if (!difference.isEmpty()) {
      throw new IllegalStateException("described, but no route: " + difference);
    }
    declared.removeAll(described);
    if (!declared.isEmpty()) {
      throw new IllegalStateException(
          "routes that no file in src/main/openapi describes: " + declared);
    }
  }

  /** A missing node if there is no such file, as for a resource that has only pages. */
  private static JsonNode read(Class<?> beside, String name) {
    try (InputStream stream = beside.getResourceAsStream(name)) {
      return stream == null ? MissingNode.getInstance() : Json.MAPPER.readTree(stream);
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }

  private static String lowerCase(String method) {
    return method.toLowerCase(Locale.ROOT);
  }
}
