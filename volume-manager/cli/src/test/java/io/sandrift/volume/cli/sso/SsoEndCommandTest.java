package io.sandrift.volume.cli.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.api.sso.SignInView;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which sign-ins {@code sso end} takes a word to mean. */
class SsoEndCommandTest {
  private static final List<SignInView> ALL =
      List.of(
          signIn("a", "sso:ann.old", "1"),
          signIn("b", "sso:ann.new", "1"),
          signIn("c", "sso:kim", "2"),
          signIn("d", "sso:kim", "3"),
          signIn("e", "sso:2", "4"),
          signIn("f", "sso:иван", "5"));

  private static SignInView signIn(String id, String name, String subject) {
    return new SignInView(
        id, name, "", subject, "admin", "browser", "", Instant.EPOCH, Instant.EPOCH);
  }

  @ParameterizedTest
  @CsvSource({"ann.new, a b", "a, a", "2, c", "sso:2, e", "Иван, f"})
  void aWordMeansOnePersonOrOneSignIn(String who, String ids) {
    assertThat(SsoEndCommand.choose(ALL, who))
        .extracting(SignInView::id)
        .containsExactly(ids.split(" "));
  }

  @Test
  void theNameOfTwoPeopleIsRefusedWithTheirSubjects() {
    assertThatThrownBy(() -> SsoEndCommand.choose(ALL, "kim"))
        .hasMessageEndingWith("subjects: 2, 3");
  }
}
