package io.sandrift.server.admin.http;

import io.sandrift.volume.catalog.VolumeName;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request.
 *
 * @param name the user, or {@code local} for a caller on this machine when authentication is off
 * @param role the caller's permissions
 * @param address the request's source address
 * @param scope null if the role holds for the whole cluster
 */
public record Caller(String name, Role role, String address, @Nullable Scope scope) {

  public Caller(String name, Role role, String address) {
    this(name, role, address, null);
  }

  /** On a route that needs a role: whether a {@link RouteRule.Hosts} has let it in instead. */
  public boolean isHost() {
    return role == Role.ANYONE;
  }

  /** Whether lists may show the caller this volume. */
  public boolean sees(VolumeName volume) {
    return scope == null || scope.contains(volume.value());
  }
}
