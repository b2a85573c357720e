package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.TargetAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S7")
class OpenPortalsTest {

  private static final int OWN_GROUP = 7;

  private final OpenPortals portals = new OpenPortals();

  @ParameterizedTest
  @CsvSource({"fd00::1, fd00::1", "10.0.0.1, san-1.example", "10.0.0.1, 10.0.0.1"})
  void aPortalIsOnePathHoweverItIsNamed(String address, String configured) throws Exception {
    InetSocketAddress listening = at(address);
    byte[] bytes = InetAddress.getByName(address).getAddress();
    portals.opened(
        listening,
        new InetSocketAddress(
            configured.equals(address)
                ? InetAddress.getByName(address)
                : InetAddress.getByAddress(configured, bytes),
            0),
        null);
    TargetAddress other = new TargetAddress("san-2.example", 3260, 8);
    assertThat(
            portals.paths(
                listening,
                listening,
                OWN_GROUP,
                List.of(new TargetAddress(configured, 3260, OWN_GROUP), other)))
        .containsExactly(
            new TargetAddress(listening.getAddress().getHostAddress(), 3260, OWN_GROUP), other);
  }

  @Test
  void aPortOfTheSameAddressIsAnotherPath() throws Exception {
    InetSocketAddress listening = at("10.0.0.1");
    portals.opened(listening, listening, null);
    TargetAddress second = new TargetAddress("10.0.0.1", 3261, OWN_GROUP);
    assertThat(portals.paths(listening, listening, OWN_GROUP, List.of(second)))
        .containsExactly(new TargetAddress("10.0.0.1", 3260, OWN_GROUP), second);
  }

  private static InetSocketAddress at(String address) throws Exception {
    return new InetSocketAddress(InetAddress.getByName(address), 3260);
  }

  @Test
  void aGroupPortalIsToldFromAPortalOnAllInterfacesByTheAddressThatWasReached() {
    OpenPortals open = new OpenPortals();
    InetSocketAddress everywhere = new InetSocketAddress("0.0.0.0", 3260);
    InetSocketAddress group = new InetSocketAddress("192.0.2.100", 3260);
    open.opened(everywhere, everywhere, null);
    open.openedForGroup(group, null);
    assertThat(open.isGroup(group)).isTrue();
    assertThat(open.isGroup(new InetSocketAddress("192.0.2.11", 3260))).isFalse();
  }

  @Test
  void aForwardedGroupPortalIsNamedAsInitiatorsKnowIt() {
    OpenPortals open = new OpenPortals();
    InetSocketAddress here = new InetSocketAddress("192.0.2.11", 3262);
    TargetAddress service = new TargetAddress("198.51.100.7", 3260, 1);
    open.openedForGroup(here, service);
    assertThat(open.reached(here, here)).isEqualTo(service);
  }

  @Test
  void aGroupPortalIsNoneOfSeveralPaths() {
    OpenPortals open = new OpenPortals();
    InetSocketAddress group = new InetSocketAddress("192.0.2.100", 3260);
    List<TargetAddress> servers = List.of(new TargetAddress("192.0.2.11", 3260, 7));
    open.openedForGroup(group, null);
    assertThat(open.paths(group, group, 7, servers)).isEqualTo(servers);
  }
}
