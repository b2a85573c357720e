package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class AddressQuotaTest {

  private static final InetAddress PROXY = ConnectionSlotsTest.address(9);

  private final AddressQuota places = new AddressQuota(64, PROXY::equals);

  @Test
  void oneHostLeavesAnEighthToOthers() {
    assertThat(takeAll(1)).isEqualTo(56);
    assertThat(places.take(ConnectionSlotsTest.address(2))).isTrue();
  }

  @Test
  void twoGreedyHostsLeaveSomethingToAThird() {
    takeAll(1);
    takeAll(2);
    assertThat(places.take(ConnectionSlotsTest.address(3))).isTrue();
  }

  @Test
  void clientsBehindAProxyMayUseAllSlotsButNoMore() {
    assertThat(takeAll(9)).isEqualTo(64);
  }

  @Test
  void placesThatWereGivenBackCanBeTakenAgain() {
    takeAll(1);
    for (int i = 0; i < 56; i++) {
      places.leave(ConnectionSlotsTest.address(1));
    }
    assertThat(takeAll(2)).isEqualTo(56);
  }

  private int takeAll(int address) {
    int taken = 0;
    while (taken <= 64 && places.take(ConnectionSlotsTest.address(address))) {
      taken++;
    }
    return taken;
  }
}
