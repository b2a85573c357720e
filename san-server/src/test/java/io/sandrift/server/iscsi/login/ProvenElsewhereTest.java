package io.sandrift.server.iscsi.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.server.iscsi.login.Authentication.Chap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a login to one target has proven what another target asks. */
@Tag("security")
class ProvenElsewhereTest {

  private static final String HOST = "iqn.2026-11.com.example:host1";

  private final Chap needed = chap("alice", "the-secret-of-alice");

  @Test
  void theSameNameAndSecretAreProof() {
    assertThat(needed.isProvenBy(chap("alice", "the-secret-of-alice"), "alice", HOST)).isTrue();
  }

  @Test
  void theSameNameWithAnotherSecretIsNoProof() {
    assertThat(needed.isProvenBy(chap("alice", "another-long-secret"), "alice", HOST)).isFalse();
  }

  @Test
  void aLoginWithoutChapIsNoProof() {
    assertThat(needed.isProvenBy(Authentication.NOT_REQUIRED, null, HOST)).isFalse();
  }

  @Test
  void aUserThatIsTiedToAnotherInitiatorIsNoProof() {
    Chap tied =
        new Chap(
            needed.initiators(),
            null,
            Map.of("alice", List.of(new InitiatorPattern("iqn.2026-11.com.example:host2"))));
    assertThat(tied.isProvenBy(needed, "alice", HOST)).isFalse();
  }

  private static Chap chap(String user, String secret) {
    return new Chap(new ChapCredentials(user, ChapSecret.of(secret)), null);
  }
}
