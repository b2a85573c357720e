package io.sandrift.server.admin.http;

import java.util.regex.Pattern;

/**
 * Restricts an admin API user to the volumes whose names begin with a prefix, and optionally to a
 * quota.
 *
 * @param prefix the beginning of the names of its volumes
 * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
 */
public record Scope(String prefix, long quotaBytes) {

  private static final Pattern PREFIX = Pattern.compile("[a-z0-9][a-z0-9-]{0,23}");

  public Scope {
    if (!PREFIX.matcher(prefix).matches()) {
      throw new IllegalArgumentException(
          "prefix '"
              + Exchange.shortened(prefix)
              + "' is not 1 to 24 lower-case letters, digits and hyphens, such as k8s-");
    }
    if (quotaBytes < 0) {
      throw new IllegalArgumentException("a quota can't be negative");
    }
  }

  /** Whether a volume of this name, or a snapshot's, is in the scope. */
  public boolean contains(String name) {
    return name.startsWith(prefix);
  }

  /** Whether one scope has some, but not all, of the other's names. */
  public boolean overlaps(Scope other) {
    return !prefix.equals(other.prefix) && (contains(other.prefix) || other.contains(prefix));
  }
}
