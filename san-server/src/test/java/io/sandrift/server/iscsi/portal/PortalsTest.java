package io.sandrift.server.iscsi.portal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.TargetAddress;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S7")
class PortalsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.1.5     | 10.0.1.7 10.0.2.7               | 10.0.1.7",
        "10.0.2.5     | 10.0.1.7 10.0.2.7               | 10.0.2.7",
        "fd00:2::5    | 10.0.1.7 fd00:1::7 fd00:2::7    | fd00:2::7",
        "10.0.2.5     | fd00:2::7 10.0.1.7              | 10.0.1.7",
        "192.168.7.5  | san-1.example san-2.example     | san-1.example",
        "192.168.7.5  | san-1.example 192.168.7.9       | 192.168.7.9",
        "100.64.0.5   | 127.0.0.1 192.168.7.9           | 192.168.7.9",
        "10.0.1.5     | 127.0.0.1 san-1.example         | san-1.example",
        "127.0.0.1    | 192.168.7.9 127.0.0.1           | 127.0.0.1",
        "10.0.1.5     | 127.0.0.1                       | 127.0.0.1",
        "san.example  | 127.0.0.1 192.168.7.9           | 192.168.7.9"
      })
  void aClientStaysInTheNetworkThatItCameThrough(String reached, String portals, String nearest) {
    assertThat(Portals.nearest(portals(portals), new TargetAddress(reached, 3260)))
        .contains(new TargetAddress(nearest, 3260));
  }

  @Test
  void aServerWithoutPortalsHasNone() {
    assertThat(Portals.nearest(List.of(), new TargetAddress("10.0.0.1", 3260))).isEmpty();
  }

  private static List<TargetAddress> portals(String hosts) {
    return Arrays.stream(hosts.split(" ")).map(host -> new TargetAddress(host, 3260)).toList();
  }
}
