package io.sandrift.server.admin.http;

import io.sandrift.volume.text.Words;
import java.util.List;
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

  /**
   * Parses a role that a user can have.
   *
   * @throws IllegalArgumentException if the text names none
   */
  public static Role ofUser(String text) {
    for (Role role : List.of(VIEWER, OPERATOR, ADMIN)) {
      if (role.toString().equals(text.toLowerCase(Locale.ROOT))) {
        return role;
      }
    }
    throw new IllegalArgumentException(
        "role '" + Words.shortened(text, 60) + "' is none of viewer, operator, admin");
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
