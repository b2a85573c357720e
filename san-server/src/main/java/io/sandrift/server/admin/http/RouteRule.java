package io.sandrift.server.admin.http;

import java.util.Map;
import java.util.Optional;

/**
 * The authorization rule of an admin API route, which says who may call it.
 *
 * <p>A {@link Role} is itself such a rule. It refuses users who are restricted to a prefix of
 * volume names; {@code Role.ADMIN.orPrefix()} admits them too.
 */
public interface RouteRule {

  /** Authenticates callers that have no user account: hosts, and paired sites. */
  @FunctionalInterface
  interface Hosts {
    /**
     * @param path the values of the route's variables
     * @return the name for the audit log; empty if the token gives no right to this request
     */
    Optional<String> identify(Map<String, String> path, String token);

    /** Only tokens that begin with this are passed to {@link #identify}. */
    default String prefix() {
      return Tokens.HOST_PREFIX;
    }
  }

  /** A rule that also admits users with a prefix, or hosts. */
  record Extended(Role role, boolean allowsPrefix, Hosts hosts) implements RouteRule {}

  Role role();

  /** Whether users of that role who are bound to a {@link Scope} may call the route. */
  default boolean allowsPrefix() {
    return false;
  }

  default Hosts hosts() {
    return (path, token) -> Optional.empty();
  }

  /**
   * Also lets in users with a prefix, if they have the role. {@link ScopeCheck} checks the names in
   * their requests. The endpoint must show them only what they {@linkplain Caller#sees see}.
   */
  default RouteRule orPrefix() {
    return new Extended(role(), true, hosts());
  }

  /** Also lets in these hosts. The endpoint must check what a {@link Caller#isHost} asks for. */
  default RouteRule orHost(Hosts hosts) {
    return new Extended(role(), allowsPrefix(), hosts);
  }
}
