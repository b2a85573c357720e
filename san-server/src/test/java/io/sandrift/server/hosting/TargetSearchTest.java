package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.hosting.fencing.LoginZnodes;
import io.sandrift.server.iscsi.TargetLimits;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class TargetSearchTest {

  private static final VolumeName DB = new VolumeName("db");

  private final List<VolumeName> asked = new ArrayList<>();
  private final CompletableFuture<Void> answer = new CompletableFuture<>();
  private final TargetSearch search =
      new TargetSearch(
          name -> {
            asked.add(name);
            return answer;
          });

  @Test
  void aSnapshotIsLookedForAtItsVolume() {
    search.search(DB.targetName() + ":monday");

    assertThat(asked).containsExactly(DB);
  }

  @Test
  void aNameThatIsNoneOfOursIsNotLookedFor() {
    assertThat(search.search("iqn.2026-11.com.example:db")).isCompletedWithValue(true);
    assertThat(asked).isEmpty();
  }

  @Test
  void aSearchOutlastsAPresentationButNotALogin() {
    assertThat(LoginZnodes.TIMEOUT)
        .isGreaterThan(VolumeTargets.LUN_STATE_TIMEOUT)
        .isLessThan(TargetLimits.DEFAULT.loginTimeout());
  }

  @Test
  void onlySoManySearchesAreInFlight() {
    for (int i = 0; i <= TargetSearch.MAX_IN_FLIGHT; i++) {
      search.search(DB.targetName());
    }
    assertThat(asked).hasSize(TargetSearch.MAX_IN_FLIGHT);

    answer.completeExceptionally(new UnavailableException("ZooKeeper is away"));

    assertThat(search.search(DB.targetName())).isCompletedWithValue(false);
    assertThat(asked).hasSize(TargetSearch.MAX_IN_FLIGHT + 1);
  }
}
