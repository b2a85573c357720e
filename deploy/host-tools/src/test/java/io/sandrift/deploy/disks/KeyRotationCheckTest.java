package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyRotationCheckTest {
  private static final Machine A = new Machine(1, "a", "192.0.2.1", "", false, "", false);
  private static final Machine WITNESS = new Machine(2, "w", "192.0.2.2", "", true, "", false);
  private static final MemberStatus UP = new MemberStatus(false, 0, "");
  private static final EnsembleState HEALTHY = ensemble(Map.of(1, UP, 2, UP));

  @Test
  void aHealthyClusterMayMakeAKey() {
    assertThat(new KeyRotationCheck(HEALTHY, false, false).obstacle()).isEmpty();
  }

  @Test
  void aMachineThatIsDownMayBeTheStolenOne() {
    assertThat(obstacle(ensemble(Map.of(1, UP)), false, false)).contains("w doesn't");
  }

  @Test
  void theAuthorityMustBeReplacedAfterAMachineHasLeft() {
    assertThat(obstacle(HEALTHY, false, true)).contains("run 'sandrift cluster rotate-keys'");
    assertThat(obstacle(HEALTHY, true, false)).contains("finish 'sandrift cluster rotate-keys'");
  }

  private static String obstacle(EnsembleState ensemble, boolean isChanging, boolean trustsFormer) {
    return new KeyRotationCheck(ensemble, isChanging, trustsFormer).obstacle().orElseThrow();
  }

  private static EnsembleState ensemble(Map<Integer, MemberStatus> running) {
    return new EnsembleState(new Roster(3, List.of(A, WITNESS), List.of()), List.of(), 0, running);
  }
}
