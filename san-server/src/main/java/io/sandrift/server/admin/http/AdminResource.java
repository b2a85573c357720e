package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * A group of related admin API routes, together with its part of the OpenAPI document.
 *
 * <p>Each implementation has a file {@code <SimpleName>.openapi.json} in its package, with {@code
 * paths} and {@code components}, which {@link OpenApi} merges with the others. Constructing the
 * server fails if a route has no description, or a description has no route.
 */
public interface AdminResource {

  /** Declares what the resource answers; called once, while the server is built. */
  void routes(AdminRoutes routes);

  /**
   * Adds generated content to this resource's OpenAPI part; called once, before the parts are
   * merged.
   */
  default void describe(ObjectNode part) {}
}
