package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ConnectionSlotsTest {

  private static final InetAddress PROXY = address(9);

  private final List<String> dismissed = new ArrayList<>();
  private final ConnectionSlots slots = new ConnectionSlots(4, PROXY::equals);

  @Test
  void busiestAddressLosesItsLongestSilentConnection() {
    enter(1, "friend");
    enter(2, "first");
    enter(2, "second");
    enter(2, "third");
    enter(3, "newcomer");
    assertThat(dismissed).containsExactly("first");
  }

  @Test
  void recentlyActiveConnectionIsEvictedLater() {
    ConnectionSlots.Slot first = enter(1, "first");
    enter(1, "second");
    enter(1, "third");
    enter(1, "fourth");
    first.requestReceived();
    first.answered();
    enter(1, "fifth");
    assertThat(dismissed).containsExactly("second");
  }

  @Test
  void connectionWaitingForTheServerIsNotEvicted() {
    for (int i = 0; i < 4; i++) {
      enter(1, "waits").requestReceived();
    }
    assertThat(slots.enter(address(2), () -> dismissed.add("nobody"))).isNull();
    assertThat(dismissed).isEmpty();
  }

  @Test
  void manyBehindOneProxyCountAsManyHosts() {
    enter(9, "one behind the proxy");
    enter(9, "another");
    enter(1, "greedy");
    enter(1, "greedy as well");
    enter(2, "newcomer");
    assertThat(dismissed).containsExactly("greedy");
  }

  @Test
  void aPlaceThatWasGivenBackIsFree() {
    List<ConnectionSlots.Slot> guests = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      guests.add(enter(1, "guest"));
    }
    guests.get(2).leave();
    enter(1, "newcomer");
    assertThat(dismissed).isEmpty();
  }

  private ConnectionSlots.Slot enter(int address, String name) {
    ConnectionSlots.Slot guest = slots.enter(address(address), () -> dismissed.add(name));
    assertThat(guest).as(name).isNotNull();
    return guest;
  }

  static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }
}
