package io.sandrift.volume.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkTest {

  @ParameterizedTest
  @CsvSource({
    "10.1.0.0/16, 10.1.0.0/16",
    "192.168.1.7, 192.168.1.7/32",
    "FD00::/8, fd00:0:0:0:0:0:0:0/8",
    "::ffff:10.0.0.1, 10.0.0.1/32"
  })
  void theStoredSpellingReadsAsTheSameNetwork(String typed, String stored) {
    assertThat(Network.parse(typed)).hasToString(stored).isEqualTo(Network.parse(stored));
  }

  @ParameterizedTest
  @CsvSource({
    "10.1.128.0/17, 10.1.255.255, true",
    "10.1.128.0/17, 10.1.127.255, false",
    "0.0.0.0/0, ::1, false",
    "::/0, 10.0.0.1, false",
    "fd00::/64, 253.0.0.0, false",
    "fd00::/8, fdff::1, true"
  })
  void aNetworkContainsTheAddressesOfItsPrefixAndFamily(String network, String ip, boolean isIn) {
    assertThat(Network.parse(network).contains(Network.address(ip).orElseThrow())).isEqualTo(isIn);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"999.1.1.1", "localhost", "010.0.0.1", "10.0.0.0/33", "10.0.0.0/", "fe80::1%1"})
  void whatIsNoNetworkIsRefusedWithExamples(String text) {
    assertThatThrownBy(() -> Network.parse(text)).hasMessageContaining("is no network, such as");
  }
}
