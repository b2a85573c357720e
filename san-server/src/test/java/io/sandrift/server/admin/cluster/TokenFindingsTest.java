package io.sandrift.server.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.monitoring.alert.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenFindingsTest {

  @ParameterizedTest
  @CsvSource({
    "0, 9999, true, []",
    "365, 334, true, []",
    "365, 336, true, [TokenExpiring]",
    "9, 5, true, []",
    "9, 7, true, [TokenExpiring]",
    "9, 9, true, [TokenExpired]",
    "9, 400, false, [TokenExpiring]"
  })
  void theAlertFollowsTheTimeThatIsLeft(
      int lifetimeDays, int day, boolean hasPrefix, String alerts) {
    assertThat(on(day, List.of(user(lifetimeDays, hasPrefix))).stream().map(Finding::type).toList())
        .hasToString(alerts);
  }

  @Test
  void manyForgottenTokensDoNotHideTheNext() {
    List<User> users = IntStream.rangeClosed(1, 50).mapToObj(days -> user(days, false)).toList();

    assertThat(on(49, users))
        .singleElement()
        .extracting(Finding::summary)
        .asString()
        .contains("user u50 expires at 1970-02-20", "user u49 expired");
  }

  private static List<Finding> on(int day, List<User> users) {
    return TokenFindings.of(users, Instant.EPOCH.plus(Duration.ofDays(day)));
  }

  private static User user(int days, boolean hasPrefix) {
    Scope scope = hasPrefix ? new Scope("pve-", 0) : null;
    return new User("u" + days, Role.ADMIN, "", Instant.EPOCH, Instant.EPOCH, scope, null, null)
        .withToken("", Instant.EPOCH, Duration.ofDays(days), new User.Maker("local", null));
  }
}
