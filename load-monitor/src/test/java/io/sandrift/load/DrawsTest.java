package io.sandrift.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrawsTest {

  @Test
  void numbersBeginWithTheEdgesAndFillTheirRange() {
    List<Integer> numbers = new ArrayList<>();
    Draws.each(2000, draw -> numbers.add(draw.anInt(-7, 12)));
    assertThat(numbers).startsWith(-7, 12, 0, 1, -1).allMatch(n -> n >= -7 && n <= 12);
    assertThat(numbers.stream().distinct()).hasSize(20);
  }

  @Test
  void theEmptyAndTheLargestListAreAlwaysTried() {
    List<Integer> sizes = new ArrayList<>();
    Draws.each(0, draw -> sizes.add(draw.list(0, 40, draw::aBoolean).size()));
    assertThat(sizes).contains(0, 1, 40);
  }

  @Test
  void aSeedRepeatsItsValues() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Draws.each(20, draw -> first.add(draw.text(9) + draw.aDouble()));
    Draws.each(20, draw -> second.add(draw.text(9) + draw.aDouble()));
    assertThat(second).isEqualTo(first);
  }

  @Test
  void aFailureNamesItsSeedAndItsNumbers() {
    assertThatThrownBy(() -> Draws.each(1, draw -> assertThat(draw.anInt(3, 9)).isLessThan(9)))
        .hasMessageContainingAll(Seeds.options(Seeds.one()), "try 1", "[9]");
  }
}
