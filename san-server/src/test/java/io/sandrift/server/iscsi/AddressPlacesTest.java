package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class AddressPlacesTest {

  private static final InetAddress PROXY = LobbyTest.address(9);

  private final AddressPlaces places = new AddressPlaces(64, PROXY::equals);

  @Test
  void oneHostLeavesAnEighthToOthers() {
    assertThat(takeAll(1)).isEqualTo(56);
    assertThat(places.take(LobbyTest.address(2))).isTrue();
  }

  @Test
  void twoGreedyHostsLeaveSomethingToAThird() {
    takeAll(1);
    takeAll(2);
    assertThat(places.take(LobbyTest.address(3))).isTrue();
  }

  @Test
  void thoseBehindAProxyMayHaveAllPlacesAndNoMore() {
    assertThat(takeAll(9)).isEqualTo(64);
  }

  @Test
  void placesThatWereGivenBackCanBeTakenAgain() {
    takeAll(1);
    for (int i = 0; i < 56; i++) {
      places.leave(LobbyTest.address(1));
    }
    assertThat(takeAll(2)).isEqualTo(56);
  }

  private int takeAll(int address) {
    int taken = 0;
    while (taken <= 64 && places.take(LobbyTest.address(address))) {
      taken++;
    }
    return taken;
  }
}
