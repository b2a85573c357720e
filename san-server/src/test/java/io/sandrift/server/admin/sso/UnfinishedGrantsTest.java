package io.sandrift.server.admin.sso;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.oauth2.sdk.token.BearerAccessToken;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The limit of the grants that wait for UserInfo. */
class UnfinishedGrantsTest {
  private static final Provider.Grant GRANT =
      new Provider.Grant(new Person("1", Map.of()), new BearerAccessToken());

  private Instant now = Instant.EPOCH;
  private final UnfinishedGrants grants = new UnfinishedGrants(() -> now);

  @Test
  void aFullTableKeepsNothingUntilItsTicketsExpire() {
    for (int i = 0; i < UnfinishedGrants.MAX_GRANTS; i++) {
      grants.keep(ticket("early-" + i), GRANT);
    }

    grants.keep(ticket("late"), GRANT);
    assertThat(grants.take(ticket("late"))).isEmpty();

    now = now.plusSeconds(61);
    grants.keep(ticket("late"), GRANT);
    assertThat(grants.take(ticket("late"))).contains(GRANT);
  }

  private Ticket ticket(String nonce) {
    return new Ticket("", now.plusSeconds(60), nonce, "", "", "", "");
  }
}
