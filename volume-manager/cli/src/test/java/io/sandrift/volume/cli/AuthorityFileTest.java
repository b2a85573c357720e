package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.sandrift.volume.files.LocalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of {@code --admin-ca}. */
class AuthorityFileTest {

  private static final String CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIUZzNiCq9UDzOQXc33D013JMbHvowwCgYIKoZIzj0EAwIw
      DzENMAsGA1UEAwwEdGVzdDAgFw0yNjEyMjUwMjE0MjRaGA8yMTI2MTIwMTAyMTQy
      NFowDzENMAsGA1UEAwwEdGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHgQ
      iJ1XcaMWe3GqccvGBv2EEKtw3u5W2ruhPkGXJ0jFbNECe9vaUGmwes3iKnLWjBa1
      N4ed0hCurMiNcoOWx7ajUzBRMB0GA1UdDgQWBBRJjLXAvre+AqZkizC9/K1bjUUd
      JTAfBgNVHSMEGDAWgBRJjLXAvre+AqZkizC9/K1bjUUdJTAPBgNVHRMBAf8EBTAD
      AQH/MAoGCCqGSM49BAMCA0gAMEUCIQCeAAk0tHdCZ9/3EA7MXUdxiQr9rBAcECwE
      Vuy0dynlOgIgJYPVFUzkNq8UkqiNGzs6IaMZfBVzUYKOLJY7M5D/Q0c=
      -----END CERTIFICATE-----
      """;

  @Test
  void aSitesOwnChainIsNotTheClustersAuthority(@TempDir Path site) throws IOException {
    Path chain = Files.writeString(site.resolve("authority.pem"), CERTIFICATE);
    assertThat(LocalServerLookup.trustsOnlyItsCluster(new LocalServer("", chain.toString(), "")))
        .isFalse();
  }

  @Test
  void anAuthorityThatMaySignForSeveralClustersDoesNotWidenATokensAudience(@TempDir Path site)
      throws IOException {
    String file = Files.writeString(site.resolve("ca.pem"), CERTIFICATE).toString();
    Audience east = Audience.of(AdminClient.at("east:8480", null, file));

    assertThat(east.includes(AdminClient.at("https://EAST:8480/v1", null, file))).isTrue();
    assertThat(east.includes(AdminClient.at("west:8480", null, file))).isFalse();
    assertThat(east.includes(AdminClient.at("east:8480", null, null))).isFalse();
    assertThat(east.includes(AdminClient.at("http://east:8480", null, file))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\ufeff"})
  void theFileIsReadWithOrWithoutAByteOrderMark(String mark, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("ca.pem"), mark + CERTIFICATE);
    assertThatNoException().isThrownBy(() -> AdminTls.trusting(file.toString()));
  }
}
