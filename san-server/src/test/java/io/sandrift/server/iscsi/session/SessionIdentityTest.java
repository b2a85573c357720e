package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.Isid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tells apart sessions with the same names by their CHAP users. */
@Tag("security")
class SessionIdentityTest {

  @Test
  void differentChapUserCountsAsAnotherUser() {
    assertThat(of("host1").isOfAnotherUserThan(of("host2"))).isTrue();
    assertThat(of("host1").isOfAnotherUserThan(of(null))).isTrue();
    assertThat(of("host1").isOfAnotherUserThan(of("host1"))).isFalse();
  }

  @Test
  void aHostThatWasGivenASecretTakesThePlaceOfItsSessionFromBefore() {
    assertThat(of(null).isOfAnotherUserThan(of("host1"))).isFalse();
  }

  private static SessionIdentity of(@Nullable String user) {
    return new SessionIdentity(
        "iqn.2026-01.test:initiator",
        new Isid(1),
        "iqn.2026-01.test:target",
        1,
        1,
        0,
        "000000000001",
        user);
  }
}
