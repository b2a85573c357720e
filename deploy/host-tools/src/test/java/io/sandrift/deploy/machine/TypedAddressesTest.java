package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.MachineState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TypedAddressesTest {
  @Test
  void anAddressMayHaveItsPrefixLength() {
    assertThat(MachineIdentityOptions.own("127.0.0.1/8")).isEqualTo("127.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "127.0.0.1/33", "127.0.0.1/", "0.0.0.0"})
  void whatIsNoAddressIsRefused(String typed) {
    assertThatThrownBy(() -> MachineIdentityOptions.own(typed))
        .hasMessageContaining("is no address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fd00::12", "[FD00:0::12]:3260", "fd00::12/64"})
  void anotherMachinesAddressIsNoGroupPortal(String typed) {
    assertThatThrownBy(
            () -> GroupOptions.requireUnused(withPortal(typed), List.of("fd00:0:0:0:0:0:0:12")))
        .hasMessageContaining("must be an unused address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "192.0.2.0/24"})
  void aGroupPortalIsOneAddress(String typed) {
    assertThatThrownBy(() -> withPortal(typed)).hasMessageContaining("is no address");
  }

  private static MachineState withPortal(String typed) {
    return CommandLine.populateCommand(new GroupOptions(), "--group-portal", typed)
        .applyTo(
            new MachineState(
                MachineState.Stage.MEMBER,
                new Machine(1, "a", "fd00:0:0:0:0:0:0:11", "", false, "", false),
                "",
                new MachineState.Cluster("", "", 0)));
  }
}
