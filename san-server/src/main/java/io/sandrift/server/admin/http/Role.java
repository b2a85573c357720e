package io.sandrift.server.admin.http;

import java.util.Locale;

/** A level of permission in the admin API. Each role includes the preceding ones. */
public enum Role implements RouteRule {
  /** Unauthenticated access: the server's health and the API description. */
  ANYONE,
  /** Look at everything but secrets. */
  VIEWER,
  /** Run the cluster: move sessions, drain servers, repartition, create and grow volumes. */
  OPERATOR,
  /** Make irreversible changes and grant access: delete volumes, manage users and access lists. */
  ADMIN;

  @Override
  public Role role() {
    return this;
  }

  /** Whether a caller of this role may do what {@code needed} may. */
  public boolean covers(Role needed) {
    return compareTo(needed) >= 0;
  }

  /** As it is written: {@code viewer}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
