package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.HandlerType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Collects the routes of all resources. A path's variables stand in braces: {@code
 * /v1/volumes/{name}}. Each route states its {@link RouteRule}; the server enforces it before the
 * endpoint is called.
 */
public final class AdminRoutes {

  /** Longest body of most requests. */
  static final int MAX_BODY_BYTES = 64 << 10;

  /** Longest body where a repartition plan of thousands of moves is sent. */
  private static final int MAX_LONG_BODY_BYTES = 16 << 20;

  /** Answers one request, on one of the server's threads, which may wait a bounded time. */
  @FunctionalInterface
  public interface Endpoint {
    /**
     * @throws Problem for every answer that is an error; another exception is answered with 500
     */
    void answer(Exchange exchange) throws Exception;
  }

  /**
   * @param method upper case
   * @param path with its variables in braces
   * @param described whether the OpenAPI document has it; pages for people aren't described
   * @param mostBodyBytes the largest body that is read from an authorized caller
   * @param changes whether its requests are audited, and may have an idempotency key
   */
  record Route(
      String method,
      String path,
      RouteRule rule,
      Endpoint endpoint,
      boolean described,
      int mostBodyBytes,
      boolean changes) {

    Route(String method, String path, RouteRule rule, Endpoint endpoint, boolean described) {
      this(method, path, rule, endpoint, described, MAX_BODY_BYTES, !method.equals("GET"));
    }

    Role role() {
      return rule.role();
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private final Map<String, String> links = new LinkedHashMap<>();
  private final RouteTitles titles = new RouteTitles();

  /** Reads; must change nothing. */
  public AdminRoutes get(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("GET", path, rule, endpoint, true));
  }

  /** Creates something, or begins some work. */
  public AdminRoutes post(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("POST", path, rule, endpoint, true));
  }

  /** As {@link #post}, with a body of up to 16 MiB. */
  public AdminRoutes postLong(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("POST", path, rule, endpoint, true, MAX_LONG_BODY_BYTES, true));
  }

  /** As {@link #post}, but the endpoint itself decides what to audit. */
  public AdminRoutes postUnaudited(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("POST", path, rule, endpoint, true, MAX_BODY_BYTES, false));
  }

  /** A POST of the protocol between two clusters; not in the OpenAPI document. */
  public AdminRoutes internal(String path, RouteRule rule, boolean isAudited, Endpoint endpoint) {
    return add(new Route("POST", path, rule, endpoint, false, MAX_BODY_BYTES, isAudited));
  }

  /** Sets something; asking twice is like asking once. */
  public AdminRoutes put(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("PUT", path, rule, endpoint, true));
  }

  /** Changes a part of something. */
  public AdminRoutes patch(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("PATCH", path, rule, endpoint, true));
  }

  /** Deletes. */
  public AdminRoutes delete(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("DELETE", path, rule, endpoint, true));
  }

  /** A page or file for people's browsers; not in the OpenAPI document. */
  public AdminRoutes page(String path, RouteRule rule, Endpoint endpoint) {
    return add(new Route("GET", path, rule, endpoint, false));
  }

  /**
   * Answers, for every method, what no earlier route does; not in the OpenAPI document.
   *
   * @param path ends in a variable in angle brackets, which may hold slashes
   */
  public AdminRoutes otherwise(String path, RouteRule rule, Endpoint endpoint) {
    for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
      add(new Route(method, path, rule, endpoint, false));
    }
    return this;
  }

  /**
   * A stream of server-sent events. It holds no thread, and ends when the token that opened it
   * becomes invalid. The request is refused if too many streams are open.
   *
   * @param subscription reads the request, and returns what to call once the stream is open
   */
  public AdminRoutes events(
      String path, RouteRule rule, Function<Exchange, Consumer<EventStream>> subscription) {
    return get(
        path,
        rule,
        exchange -> {
          if (exchange.context().method().equals(HandlerType.HEAD)) {
            exchange.context().contentType("text/event-stream");
            return;
          }
          Consumer<EventStream> onOpen = subscription.apply(exchange);
          exchange.requireStreamSlot();
          EventStream.open(
              exchange.context(),
              stream -> {
                exchange.opened(stream);
                onOpen.accept(stream);
              });
        });
  }

  /** Names a path in the list that {@code GET /v1} gives. */
  public AdminRoutes link(String name, String path) {
    if (links.putIfAbsent(name, path) != null) {
      throw new IllegalStateException("two links are named '" + name + "'");
    }
    return this;
  }

  /**
   * Calls another GET route as the same caller, and returns its response; empty if this server has
   * no such route.
   *
   * @param request a path without variables, and perhaps a query that needs no decoding
   */
  public Optional<JsonNode> read(Exchange outer, String request) throws Exception {
    String[] parts = request.split("\\?", 2);
    for (Route route : routes) {
      if (route.method().equals("GET")
          && route.path().equals(parts[0])
          && outer.caller().role().covers(route.role())) {
        return Optional.ofNullable(outer.include(route, parts.length < 2 ? "" : parts[1]));
      }
    }
    return Optional.empty();
  }

  /** The titles of all routes, including those that are declared later. */
  public RouteTitles titles() {
    return titles;
  }

  List<Route> all() {
    return routes;
  }

  Map<String, String> links() {
    return links;
  }

  private AdminRoutes add(Route route) {
    Objects.requireNonNull(route.endpoint());
    for (Route other : routes) {
      if (other.method().equals(route.method()) && other.path().equals(route.path())) {
        throw new IllegalStateException("two routes are " + route.method() + " " + route.path());
      }
    }
    routes.add(route);
    return this;
  }
}
