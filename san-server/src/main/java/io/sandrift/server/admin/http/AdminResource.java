package io.sandrift.server.admin.http;

/**
 * A group of related admin API routes, together with its part of the OpenAPI document.
 *
 * <p>The build makes each implementation's {@code <SimpleName>.openapi.json} from its file in
 * {@code src/main/openapi}, and {@link OpenApi} joins them. Constructing the server fails if a
 * route has no description, or a description has no route.
 */
public interface AdminResource {

  /** Declares what the resource answers; called once, while the server is built. */
  void routes(AdminRoutes routes);
}
