package io.sandrift.server.iscsi;

import java.time.Duration;

/**
 * Resource limits and timeouts for all initiators of a server.
 *
 * @param connections TCP connections at once, 1 or more; further ones are closed on arrival
 * @param sessions sessions at once, 1 to 65535, discovery aside; further logins are refused with
 *     status 0x0302, out of resources
 * @param discoveries discovery sessions at once, 1 or more; for a further one, an old one is closed
 * @param discoveryTime how long a discovery session may stay
 * @param unfinishedLogins connections that are not logged in yet, 1 or more; for a further one, one
 *     that has long been silent is closed
 * @param loginTimeout how long a login may take, from the connection's arrival on
 * @param bytesInFlight how much received data of all sessions may wait for the store before reading
 *     from connections pauses, 1 or more
 */
public record TargetLimits(
    int connections,
    int sessions,
    int discoveries,
    Duration discoveryTime,
    int unfinishedLogins,
    Duration loginTimeout,
    long bytesInFlight) {

  public static final TargetLimits DEFAULT =
      new TargetLimits(
          4096, 1024, 32, Duration.ofSeconds(30), 256, Duration.ofSeconds(15), 256L * 1024 * 1024);

  public TargetLimits {
    if (connections < 1
        || sessions < 1
        || sessions > 65535
        || bytesInFlight < 1
        || discoveries < 1
        || unfinishedLogins < 1) {
      throw new IllegalArgumentException("limits are positive, and at most 65535 sessions");
    }
    requirePositive("login timeout", loginTimeout);
    requirePositive("time for discovery", discoveryTime);
  }

  /**
   * Lowers the connection limit to fit the process's limit of open files, leaving a quarter of the
   * files for other uses.
   */
  public TargetLimits withinOpenFiles(long files) {
    int most = (int) Math.min(connections, Math.max(1, files / 4 * 3));
    return new TargetLimits(
        most, sessions, discoveries, discoveryTime, unfinishedLogins, loginTimeout, bytesInFlight);
  }

  /**
   * The limit on unfinished logins. They never use up the last connections, or a new connection
   * couldn't evict a silent one.
   */
  int unfinishedLoginsBeside(int presentSessions) {
    return Math.max(1, Math.min(unfinishedLogins, (connections - presentSessions) / 4 * 3));
  }

  private static void requirePositive(String what, Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("the " + what + " is positive, not " + time);
    }
  }
}
