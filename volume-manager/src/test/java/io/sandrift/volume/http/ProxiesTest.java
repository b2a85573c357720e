package io.sandrift.volume.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {

  @ParameterizedTest
  @CsvSource({
    "https://s3.example.com, '', true",
    "http://s3.example.com, '', false",
    "https://127.0.0.1:9000, '', false",
    "https://s3.example.com, 'a, .example.com', false",
    "https://s3.example.com, example.com, false",
    "https://s3.example.com, ample.com, true",
    "https://s3.example.com:9000, s3.example.com:9000, false",
    "https://s3.example.com, *, false",
    "https://192.0.2.7, 192.0.2.0/24, false",
    "https://192.0.2.7, 192.0.2.128/25, true",
    "https://192.0.2.7, 192.0.2.9/24, false",
    "https://192.0.2.7, 999.0.2.0/24, true",
    "https://[2001:db8::7], 2001:db8::/32, false",
    "https://[2001:db8::7], 0.0.0.0/0, true"
  })
  void theProxyOfTheSchemeIsUsedUnlessTheHostIsExempt(URI url, String exempt, boolean isUsed) {
    assertThat(Proxies.of(url, Map.of("HTTPS_PROXY", "proxy:3128", "no_proxy", exempt)).isPresent())
        .isEqualTo(isUsed);
  }

  @Test
  void aWrongVariableIsNamedWithoutItsPassword() {
    assertThatThrownBy(
            () -> Proxies.of(URI.create("https://a"), Map.of("HTTPS_PROXY", "socks5://u:hidden@p")))
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("hidden");
  }
}
