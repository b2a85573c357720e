package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Serves the admin API's entry points: the index of links at {@code /v1}, the OpenAPI document, and
 * {@code /health}, which shows that the server responds.
 */
final class ApiResource implements AdminResource {

  private ObjectNode links = JsonNodeFactory.instance.objectNode();
  private ObjectNode document = JsonNodeFactory.instance.objectNode();

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("openapi", "/v1/openapi.json")
        .link("health", "/health")
        .get("/v1", Role.ANYONE, exchange -> exchange.answer(links))
        .get("/v1/openapi.json", Role.ANYONE, exchange -> exchange.answer(document))
        .get(
            "/health",
            Role.ANYONE,
            exchange -> exchange.answer(JsonNodeFactory.instance.objectNode().put("status", "up")));
  }

  /**
   * Sets the data that are known only after all routes are declared. Called before the server
   * listens.
   */
  void complete(AdminRoutes routes, ObjectNode description) {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    routes.links().forEach(all::put);
    links = all;
    document = description;
    routes.titles().readFrom(description);
  }
}
