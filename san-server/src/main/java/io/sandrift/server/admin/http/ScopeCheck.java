package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Refuses requests in which a user with a {@link Scope} names a volume or snapshot outside that
 * scope.
 *
 * <p>It also refuses every route whose {@link RouteRule} doesn't allow a prefix, so a new route is
 * closed to such users until someone has considered what it reveals.
 */
final class ScopeCheck {

  private static final List<String> NAMING_VARIABLES = List.of("name", "snapshot");
  private static final List<String> NAMING_PARAMETERS = List.of("volume", "since");
  private static final List<String> NAMING_FIELDS = List.of("name", "names", "from");

  private ScopeCheck() {}

  /**
   * @throws Problem 403 unless the route, its path and its query are inside the caller's scope
   */
  static void requireRoute(Exchange exchange, RouteRule rule) {
    Scope scope = exchange.caller().scope();
    if (scope == null) {
      return;
    }
    if (!rule.allowsPrefix()) {
      throw refusal(exchange.caller(), scope, "may not " + exchange.action());
    }
    Map<String, String> path = exchange.context().pathParamMap();
    Stream.concat(
            NAMING_VARIABLES.stream().map(path::get).filter(Objects::nonNull),
            NAMING_PARAMETERS.stream().flatMap(name -> exchange.parameter(name).stream()))
        .forEach(name -> requireOwn(exchange.caller(), scope, name));
  }

  /**
   * @throws Problem 403 if the body names a volume or snapshot outside the caller's scope
   */
  static void requireBody(Caller caller, JsonNode body) {
    Scope scope = caller.scope();
    if (scope == null) {
      return;
    }
    for (String field : NAMING_FIELDS) {
      JsonNode value = body.path(field);
      if (value.isArray()) {
        value.forEach(name -> requireOwn(caller, scope, name.asText()));
      } else if (body.hasNonNull(field)) {
        requireOwn(caller, scope, value.asText());
      }
    }
  }

  private static void requireOwn(Caller caller, Scope scope, String name) {
    if (!scope.contains(name)) {
      throw refusal(caller, scope, "may not use '" + Exchange.shortened(name) + "'");
    }
  }

  private static Problem refusal(Caller caller, Scope scope, String what) {
    return new Problem(
        403,
        "out-of-scope",
        "user '"
            + caller.name()
            + "' is bound to volumes whose names begin with '"
            + scope.prefix()
            + "', and "
            + what);
  }
}
