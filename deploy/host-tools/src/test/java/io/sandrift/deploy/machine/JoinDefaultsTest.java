package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.JoinMessages.KnownMachine;
import io.sandrift.server.node.member.MachineProfile;
import io.sandrift.server.node.setup.LocalAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JoinDefaultsTest {
  private static final KnownMachine A = server("a", "10.2.0.11", 105, "10.1.0.11", "10.3.0.11");

  @Test
  void aNewMachineGetsAPortalInEachNetworkOfTheHosts() {
    assertThat(portals(List.of(A), "172.17.0.1", "10.3.0.12", "10.1.0.12"))
        .containsExactly("10.1.0.12", "10.3.0.12");
  }

  @Test
  void aMachineOutsideTheHostsNetworksIsRefused() {
    assertThatThrownBy(() -> portals(List.of(A), "10.2.0.12"))
        .hasMessageContainingAll("10.1.0.0/24", "no address", "--host-address");
  }

  @Test
  void twoAddressesInOneNetworkNeedAChoice() {
    assertThatThrownBy(() -> portals(List.of(A), "10.1.0.12", "10.1.0.13"))
        .hasMessageContaining("10.1.0.12, 10.1.0.13");
  }

  @Test
  void aReturningMachineGetsItsOwnChoiceBack() {
    assertThat(
            portals(
                List.of(A, server("b", "10.2.0.12", 0, "10.1.0.13")),
                "10.1.0.12",
                "10.1.0.13",
                "10.3.0.12"))
        .containsExactly("10.1.0.13");
  }

  @Test
  void aPortalAtTheMachinesAddressIsNoSeparateNetwork() {
    assertThat(portals(List.of(server("a", "10.9.0.11", 0, "10.9.0.11")), "10.2.0.12")).isEmpty();
  }

  @Test
  void theFormerUidComesBeforeThatOfOthers() {
    assertThat(new JoinDefaults("b", List.of(A, server("b", "10.2.0.12", 107)), List.of()).uid())
        .contains(107);
  }

  @Test
  void loopbackIsNoNetwork() {
    assertThat(portals(List.of(server("a", "10.2.0.11", 0, "127.0.0.1")), "10.2.0.12")).isEmpty();
  }

  @Test
  void rootsUidIsNotInherited() {
    assertThat(new JoinDefaults("b", List.of(server("c", "10.2.0.13", 0), A), List.of()).uid())
        .contains(105);
  }

  private static List<String> portals(List<KnownMachine> machines, String... own) {
    return new JoinDefaults("b", machines, addresses(own))
        .addresses(MachineProfile::hosts, "10.2.0.12", "--host-address");
  }

  private static KnownMachine server(String name, String address, int uid, String... hosts) {
    return new KnownMachine(
        new Machine(1, name, address, "", false, "", false),
        new MachineProfile(addresses(hosts), List.of(), List.of(), uid, List.of()));
  }

  private static List<LocalAddress> addresses(String... ips) {
    return Stream.of(ips).map(ip -> new LocalAddress(ip, 24)).toList();
  }
}
