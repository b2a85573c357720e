package io.sandrift.server.admin.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for URLs. Nothing here connects to one. */
class AddressesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://id.example.com",
        "http://127.0.0.1.example.com",
        "http://localhost.example.com"
      })
  void anIssuerBeyondLoopbackNeedsTls(String issuer) {
    assertThatThrownBy(() -> Addresses.issuer(issuer)).hasMessageContaining("needs https://");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id.example.com",
        "https://ann:word@id.example.com",
        "https://id.example.com?word",
        "ftp://word"
      })
  void aMalformedIssuerIsRefusedWithoutBeingQuoted(String issuer) {
    assertThatThrownBy(() -> Addresses.issuer(issuer))
        .hasMessageContaining("must be a URL")
        .hasMessageNotContaining("word");
  }

  @Test
  void aProvidersPageIsNoScript() {
    assertThat(
            Addresses.isSafe(
                URI.create("javascript://localhost/%0aalert(1)"), URI.create("http://localhost")))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "https://SAN.example.com:443, https://san.example.com/",
    "https://san.example.com:80/, https://san.example.com:80/",
    "http://[::1]:8480, http://[::1]:8480/"
  })
  void aRedirectIsWrittenAsABrowserDoes(String given, String written) {
    assertThat(Addresses.redirect(given)).isEqualTo(written);
  }
}
