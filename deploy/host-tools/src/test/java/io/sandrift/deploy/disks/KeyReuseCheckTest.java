package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.server.node.member.DiskKeyRotation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyReuseCheckTest {
  private static final Machine A = new Machine(1, "a", "192.0.2.1", "", false, "", false);
  private static final Machine B = new Machine(2, "b", "192.0.2.2", "", false, "", false);
  private static final MemberStatus UP = new MemberStatus(false, 0, "");

  @Test
  void aKeyThatAFormerMachineKnowsIsRefused() {
    assertThat(obstacle(Map.of(1, UP, 2, UP), Map.of(), true).orElseThrow())
        .contains("'sandrift disk rotate-key --new'");
  }

  @Test
  void aRotationDoesNotFinishWithoutAMachineThatHasTheKey() {
    assertThat(obstacle(Map.of(1, UP), Map.of("b", Set.of()), false).orElseThrow())
        .contains("b is down");
  }

  @Test
  void aRotationContinuesWhileItWaitsForAMachineThatIsDown() {
    assertThat(obstacle(Map.of(1, UP), Map.of(), false)).isEmpty();
  }

  private static Optional<String> obstacle(
      Map<Integer, MemberStatus> running, Map<String, Set<String>> reports, boolean isExposed) {
    return new KeyReuseCheck(
            new EnsembleState(new Roster(3, List.of(A, B), List.of()), List.of(), 0, running),
            new DiskKeyRotation(1, "new", Instant.EPOCH, true, null, Set.of(), reports),
            isExposed)
        .obstacle();
  }
}
