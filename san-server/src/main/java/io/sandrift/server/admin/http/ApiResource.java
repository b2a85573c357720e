package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.monitoring.HealthView;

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
        .get("/v1", Role.ANYONE, exchange -> exchange.answerJson(links))
        .get("/v1/openapi.json", Role.ANYONE, exchange -> exchange.answerJson(document))
        .get("/health", Role.ANYONE, exchange -> exchange.answer(new HealthView("up", null, null)));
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
