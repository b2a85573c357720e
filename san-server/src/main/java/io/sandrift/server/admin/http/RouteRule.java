package io.sandrift.server.admin.http;

import io.sandrift.server.net.peer.Feature;
import java.util.Optional;

/**
 * Who may call a route, and what it needs of the cluster. A {@link Role} alone is the rule that is
 * closed to users with a prefix and needs no feature: {@code Role.ADMIN.orPrefix()} opens it.
 */
public interface RouteRule {

  /**
   * @param refusal what can't be done without the feature, as in "volumes can't be renamed"
   */
  record Need(Feature feature, String refusal) {}

  /** A rule that says more than its role. */
  record Stated(Role role, boolean allowsPrefix, Optional<Need> need) implements RouteRule {}

  Role role();

  /** Whether users of that role who are bound to a {@link Scope} may call the route. */
  default boolean allowsPrefix() {
    return false;
  }

  default Optional<Need> need() {
    return Optional.empty();
  }

  /**
   * Also lets in users with a prefix, if they have the role. {@link ScopeCheck} checks the names in
   * their requests. The endpoint must show them only what they {@linkplain Caller#sees see}.
   */
  default RouteRule orPrefix() {
    return new Stated(role(), true, need());
  }

  /** Answers 409 while any server, running or absent, lacks the feature. */
  default RouteRule needing(Feature feature, String refusal) {
    return new Stated(role(), allowsPrefix(), Optional.of(new Need(feature, refusal)));
  }
}
