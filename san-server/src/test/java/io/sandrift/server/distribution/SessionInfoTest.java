package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a session's initiator address, which network rules are checked against. */
@Tag("security")
class SessionInfoTest {

  @ParameterizedTest
  @CsvSource({
    "10.1.7.5:40312, 10.1.7.5",
    "10.1.7.5, 10.1.7.5",
    "[2001:db8:0:0:0:0:0:5]:40312, 2001:db8::5",
    "2001:db8:0:0:0:0:0:5, 2001:db8::5"
  })
  void theInitiatorsAddressIsParsedWithOrWithoutAPort(String text, String address)
      throws Exception {
    assertThat(at(text).initiatorAddress()).contains(InetAddress.getByName(address));
  }

  @Test
  void aClosedConnectionHasNoInitiatorAddress() {
    assertThat(at("null").initiatorAddress()).isEqualTo(Optional.empty());
  }

  private static SessionInfo at(String address) {
    return new SessionInfo(
        "000000000001",
        "iqn.2026-01.test:initiator",
        "000000000001",
        address,
        "iqn.2026-01.test:target",
        "db",
        "gold",
        "server-1",
        0,
        0,
        0,
        0,
        null,
        null,
        null,
        null,
        null);
  }
}
