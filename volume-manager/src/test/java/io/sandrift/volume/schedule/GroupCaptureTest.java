package io.sandrift.volume.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class GroupCaptureTest {

  private final List<String> cuts = new ArrayList<>();

  @Test
  void theMembersThatAreOnlineAreCapturedTogether() {
    assertThat(leftOut(cut -> !cut.contains("b"), "b")).containsExactly("b");
    assertThat(cuts).containsExactly("abcd", "acd");
  }

  @Test
  void aPassingFailureLeavesNothingOut() {
    assertThat(leftOut(cut -> cuts.size() > 1, "")).isEmpty();
  }

  @Test
  void aGroupThatIsTooLargeForOneCutKeepsItsMostUrgentMembers() {
    assertThat(leftOut(cut -> cut.size() <= 2, "")).containsExactlyInAnyOrder("c", "d");
  }

  @Test
  void itFailsIfNoMemberIsOnline() {
    assertThatThrownBy(() -> leftOut(cut -> false, "abcd")).hasMessage("offline");
  }

  private Set<String> leftOut(Predicate<List<String>> succeeds, String offline) {
    return GroupCapture.take(
            List.of("a", "b", "c", "d"),
            cut -> {
              cuts.add(String.join("", cut));
              require(succeeds.test(cut));
            },
            member -> require(!offline.contains(member)))
        .keySet();
  }

  private static void require(boolean isOnline) {
    if (!isOnline) {
      throw new UnavailableException("offline");
    }
  }
}
