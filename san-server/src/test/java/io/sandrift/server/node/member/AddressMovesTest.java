package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressMovesTest {
  private static final List<String> KNOWN = List.of("192.0.2.11", "192.0.2.12");

  @Test
  void anotherMachinesAddressIsRefused() {
    assertThatThrownBy(() -> new AddressMoves(Map.of("192.0.2.11", "192.0.2.12")).check(KNOWN))
        .hasMessageContaining("another machine's");
  }

  @Test
  void anUnknownAddressIsRefused() {
    assertThatThrownBy(() -> new AddressMoves(Map.of("192.0.2.1", "10.0.0.1")).check(KNOWN))
        .hasMessageContaining("no machine has");
  }

  @Test
  void aMistypedMoveCanBeCorrectedBeforeTheRosterHasIt(@TempDir Path path) throws IOException {
    ClusterDirectory directory = new ClusterDirectory(path);
    directory.saveMembers(List.of(new QuorumMember(2, "192.0.2.12", true)));

    new AddressMoves(Map.of("192.0.2.12", "10.0.0.21")).save(directory);
    new AddressMoves(Map.of("10.0.0.21", "10.0.0.12")).save(directory);

    assertThat(AddressMoves.waiting(directory).after("192.0.2.12")).isEqualTo("10.0.0.12");
    assertThat(directory.seats()).containsExactly(new QuorumMember(2, "10.0.0.12", true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.12", "192.0.2.12", "10.0.0.21"})
  void aRepeatCorrectsUndoesOrKeepsAWaitingMove(String right, @TempDir Path path)
      throws IOException {
    ClusterDirectory directory = new ClusterDirectory(path);
    directory.saveMembers(List.of(new QuorumMember(2, "192.0.2.12", true)));
    new AddressMoves(Map.of("192.0.2.12", "10.0.0.21")).save(directory);

    AddressMoves repeat = new AddressMoves(Map.of("192.0.2.12", right)).remaining(directory);
    repeat.check(List.of("10.0.0.21"));
    repeat.save(directory);

    assertThat(AddressMoves.waiting(directory).after("192.0.2.12")).isEqualTo(right);
    assertThat(directory.seats()).containsExactly(new QuorumMember(2, right, true));
  }

  @Test
  void explicitHostAndAdminAddressesMoveWithTheMachine() {
    String old = "192.0.2.11";
    MachineState state =
        new MachineState(
            MachineState.Stage.MEMBER,
            new Machine(1, "a", old, "", false, "", false),
            "/data",
            new MachineState.Cluster("id", "", 1),
            new MachineState.Networks(List.of(old, "10.1.0.11"), old, List.of()));

    assertThat(new AddressMoves(Map.of(old, "10.0.0.11")).applyToOwn(state).networks())
        .isEqualTo(
            new MachineState.Networks(List.of("10.0.0.11", "10.1.0.11"), "10.0.0.11", List.of()));
  }
}
