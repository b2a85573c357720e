package io.sandrift.server.admin.http;

import io.sandrift.volume.catalog.VolumeName;
import org.jspecify.annotations.Nullable;

/**
 * The identity and permissions of the sender of an admin API request.
 *
 * @param name the user, or {@code local} for a caller on this machine when authentication is off
 * @param role the caller's permissions
 * @param address the request's source address
 * @param scope null if the role holds for the whole cluster
 * @param subject the identity provider's id of a person who has signed in there; otherwise null
 */
public record Caller(
    String name, Role role, String address, @Nullable Scope scope, @Nullable String subject) {

  public Caller(String name, Role role, String address) {
    this(name, role, address, null, null);
  }

  /** Tells callers apart. Two people of an identity provider may have the same name. */
  String identity() {
    return subject == null ? name : "sso:" + subject;
  }

  /**
   * Whether the caller is a host that {@link RouteRule.Hosts} has admitted, rather than a user.
   * Meaningful only on a route that requires a role.
   */
  public boolean isHost() {
    return role == Role.ANYONE;
  }

  /** Whether lists may show the caller this volume. */
  public boolean sees(VolumeName volume) {
    return scope == null || scope.contains(volume.value());
  }
}
