package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.settings.HostPort;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostNetworksTest {
  private static final List<LocalAddress> OWN =
      List.of(
          new LocalAddress("10.1.0.100", 32),
          new LocalAddress("10.2.0.11", 24),
          new LocalAddress("10.1.0.11", 24),
          new LocalAddress("fd00::11", 64));

  @Test
  void aServerWithNamesIsPingedAtTheirAddresses() {
    Map<String, String> dns = Map.of("b", "10.2.0.12", "b-hosts", "10.1.0.12", "far", "10.7.0.12");
    Member server =
        new Member(
            new ServerId("b"),
            new UUID(0, 0),
            List.of("b-hosts:3260", "far:3260"),
            "b:3261",
            "b:8480",
            1,
            Set.of(),
            "",
            Instant.EPOCH,
            Set.of(),
            "",
            "");

    assertThat(new HostNetworks(OWN, "10.2.0.11", List.of()).addressesOf(server, dns::get))
        .isEqualTo(new PathWatch.Addresses("10.2.0.12", List.of("10.1.0.12")));
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, 10.2.0.11, 10.1.0.100, 10.1.0.11",
    "0.0.0.0, 10.1.0.11, , 10.1.0.11",
    "0.0.0.0, 127.0.0.1, , 10.2.0.11",
    "::, 127.0.0.1, , 10.2.0.11 fd00::11"
  })
  void aPortalOnAllAddressesIsToldByRealOnes(
      String portal, String peer, String group, String told) {
    assertThat(
            new HostNetworks(OWN, peer, Stream.ofNullable(group).toList())
                .advertisedAddresses(new HostPort(portal, 3260)))
        .extracting(HostPort::host)
        .containsExactly(told.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "10.2.0.12:3260, 10.1.0.11, true",
    "10.2.0.12:3260 10.1.0.12:3260, 10.1.0.11, false",
    "10.2.0.12:3260, 10.2.0.11, false",
    "10.7.0.12:3260, 10.1.0.11, false",
    "10.2.0.12:3260, 198.51.100.1, false"
  })
  void onlyTheServersNetworkIsOutOfReachFromAnother(
      String portals, String reached, boolean expected) {
    assertThat(
            new HostNetworks(OWN, "10.2.0.11", List.of())
                .areOutOfReach(List.of(portals.split(" ", -1)), reached))
        .isEqualTo(expected);
  }
}
