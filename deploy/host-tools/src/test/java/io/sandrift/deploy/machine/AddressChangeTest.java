package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.server.node.member.AddressMoves;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AddressChangeTest {
  private static final Machine SELF = machine(1, "self");
  private static final Machine UP = machine(2, "up");
  private static final Machine DOWN = machine(3, "down");

  @Test
  void anotherMachineIsNotMovedWhileItRuns() {
    assertThatCode(() -> move(UP)).hasMessageContaining("up still runs");
  }

  @Test
  void aStoppedMachineMayBeMoved() {
    assertThatCode(() -> move(DOWN)).doesNotThrowAnyException();
  }

  private static void move(Machine moved) {
    EnsembleState ensemble =
        new EnsembleState(
            new Roster(4, List.of(SELF, UP, DOWN), List.of()),
            List.of(),
            1,
            Map.of(UP.number(), new MemberStatus(true, 0, "")));
    AddressChange.requireMovable(
        ensemble, new AddressMoves(Map.of(moved.address(), "10.0.0.1")), SELF);
  }

  private static Machine machine(int number, String name) {
    return new Machine(number, name, "192.0.2." + number, "", false, "", false);
  }
}
