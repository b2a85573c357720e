package io.sandrift.acceptance.mirroring.careless;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class AdviceTest {

  @Test
  void aSiteHoldsForTheCommandsAfterIt() {
    assertThat(
            atEast("at west, run 'sandrift mirror release shop', or 'sandrift mirror prune shop'"))
        .containsExactly(
            new Advice.Step("west", "mirror release shop"),
            new Advice.Step("west", "mirror prune shop"));
  }

  @Test
  void aSiteMayFollowItsCommand() {
    assertThat(atEast("run 'sandrift mirror demote shop' at site 'west', whose writes stay"))
        .containsExactly(new Advice.Step("west", "mirror demote shop"));
  }

  @Test
  void thereIsTheSiteThatWasNamedLast() {
    assertThat(atEast("site 'west' is outdated; there, run 'sandrift mirror demote shop'"))
        .containsExactly(new Advice.Step("west", "mirror demote shop"));
  }

  @Test
  void hereInAReportIsTheReportingSite() {
    assertThat(atEast("site 'west' reports: run 'sandrift mirror adopt shop' here"))
        .containsExactly(new Advice.Step("west", "mirror adopt shop"));
  }

  @Test
  void aSiteInACommandIsNoPlace() {
    assertThat(atEast("run 'sandrift mirror limit west --quota SIZE'"))
        .containsExactly(new Advice.Step("east", "mirror limit west --quota SIZE"));
  }

  private static List<Advice.Step> atEast(String text) {
    return new Advice(text, "east", "west").steps();
  }
}
