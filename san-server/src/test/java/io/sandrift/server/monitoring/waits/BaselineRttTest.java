package io.sandrift.server.monitoring.waits;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.net.TcpState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S1")
class BaselineRttTest {

  private final BaselineRtt distances = new BaselineRtt();

  @ParameterizedTest
  @CsvSource({"192.0.2.1, 192.0.2.77", "2001:db8:0:1:0:0:0:1, 2001:db8:0:1:a:b:c:d"})
  void aConnectionThatBeganOnAFullLinkHasItsNeighboursDistance(String first, String second) {
    distances.of(connection(first, 1));
    assertThat(distances.of(connection(second, 60))).isEqualTo(0.001);
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.1, 198.51.100.1", "2001:db8:0:1:0:0:0:1, 2001:db8:0:2:0:0:0:1"})
  void aDistantSubnetKeepsItsOwnDistance(String near, String far) {
    distances.of(connection(near, 1));
    assertThat(distances.of(connection(far, 60))).isEqualTo(0.06);
  }

  @Test
  void aLongerRouteIsLearnedAfterADay() {
    distances.of(connection("192.0.2.1", 1));
    distances.advance(BaselineRtt.MEMORY.toSeconds() + 1);
    assertThat(distances.of(connection("192.0.2.1", 60))).isEqualTo(0.06);
  }

  private static ConnectionCounts connection(String address, long leastMillis) {
    TcpState tcp = new TcpState(0, 0, 0, 0, 0, 0, 0, 0, 1000 * leastMillis, 0, 0, 0);
    return new ConnectionCounts(address, tcp, false, false, ConnectionCounts.NONE.echo(), 0, 0, 0);
  }
}
