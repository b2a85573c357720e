package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.User;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the admin API tokens that have expired or expire soon, and turns them into alert findings.
 * Does no I/O.
 */
public final class TokenFindings {
  private TokenFindings() {}

  /**
   * An expired token is critical only if its user has a volume prefix. Such a user is a platform,
   * whose virtual machines then can't start.
   */
  public static List<Finding> of(List<User> users, Instant now) {
    List<Finding> findings = new ArrayList<>();
    // A long summary is cut off, so tokens that expired long ago come last.
    Comparator<User> byEnd = Comparator.comparing(user -> user.rotated().plus(user.lifetime()));
    for (User user : users.stream().sorted(byEnd.reversed().thenComparing(User::name)).toList()) {
      Instant end = user.expires();
      if (end != null && now.isAfter(end.minus(Finding.noticeOfExpiry(user.lifetime())))) {
        boolean isOver = !now.isBefore(end);
        findings.add(
            new Finding(
                isOver && user.scope() != null ? AlertType.TOKEN_EXPIRED : AlertType.TOKEN_EXPIRING,
                "the token of user %1$s %2$s at %3$s; replace it with 'sandrift user rotate %1$s', or delete the user"
                    .formatted(
                        user.name(),
                        isOver ? "expired" : "expires",
                        end.truncatedTo(ChronoUnit.SECONDS))));
      }
    }
    return Finding.joined(findings);
  }
}
