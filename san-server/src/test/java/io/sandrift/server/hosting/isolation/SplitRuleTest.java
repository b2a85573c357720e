package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class SplitRuleTest {

  private record Split(String one, String other) {}

  private final Map<String, SplitRule> rules = new TreeMap<>();
  private final List<Split> splits = new ArrayList<>();
  private final Set<String> withoutZooKeeper = new HashSet<>();
  private boolean areConfirmed = true;

  @Test
  void ofTwoEqualServersTheSecondStepsAside() {
    splits.add(new Split("a", "b"));

    assertThat(asideAfter(1)).containsExactly("b");
    assertThat(asideAfter(20)).containsExactly("b");
  }

  @Test
  void aBriefSplitMakesOneWaitButNobodyStepAside() {
    splits.add(new Split("a", "b"));
    areConfirmed = false;

    assertThat(asideAfter(20)).isEmpty();
    assertThat(rule("b").yieldsTo(new ServerId("a"))).isTrue();
    assertThat(rule("a").yieldsTo(new ServerId("b"))).isFalse();
  }

  @Test
  void aServerThatIsSplitFromManyStepsAsideAlone() {
    List.of("b", "c", "d").forEach(other -> splits.add(new Split("a", other)));

    assertThat(asideAfter(3)).containsExactly("a");
  }

  @Test
  void aServerWithoutZooKeeperStepsAsideEvenIfTheOtherDidFirst() {
    splits.add(new Split("a", "b"));
    asideAfter(3);

    withoutZooKeeper.add("a");

    assertThat(asideAfter(3)).containsExactly("a");
  }

  @Test
  void nobodyStepsAsideWhileZooKeeperIsDown() {
    splits.add(new Split("a", "b"));
    withoutZooKeeper.addAll(List.of("a", "b"));

    assertThat(asideAfter(3)).isEmpty();
  }

  @Test
  void aServerReturnsWhenTheReportsEnd() {
    splits.add(new Split("a", "b"));
    asideAfter(3);

    splits.clear();

    assertThat(asideAfter(SplitRule.ENDING_ROUNDS)).isEmpty();
  }

  @Test
  void anySplitsEndWithOneSideOfEachAsideAndSomeServerServing() {
    Seeds.each(
        200,
        seed -> {
          Random random = new Random(seed);
          rules.clear();
          splits.clear();
          for (char one = 'a'; one < 'g'; one++) {
            for (char other = 'a'; other < one; other++) {
              if (random.nextInt(3) == 0) {
                splits.add(new Split(String.valueOf(one), String.valueOf(other)));
              }
            }
          }

          List<String> aside = asideAfter(10);

          assertThat(asideAfter(1)).isEqualTo(aside);
          assertThat(splits)
              .allMatch(split -> aside.contains(split.one()) || aside.contains(split.other()));
          assertThat(aside).hasSizeLessThan(Math.max(1, rules.size()));
        });
  }

  private List<String> asideAfter(int rounds) {
    for (int round = 0; round < rounds; round++) {
      for (Split split : splits) {
        report(split.one(), split.other());
        report(split.other(), split.one());
      }
      rules.forEach((id, rule) -> rule.endRound(!withoutZooKeeper.contains(id)));
    }
    return rules.keySet().stream().filter(id -> rule(id).isAside()).toList();
  }

  private void report(String from, String to) {
    rule(to).report(new ServerId(from), rule(from).standingAgainst(new ServerId(to)), areConfirmed);
  }

  private SplitRule rule(String id) {
    return rules.computeIfAbsent(id, first -> new SplitRule(new ServerId(id)));
  }
}
