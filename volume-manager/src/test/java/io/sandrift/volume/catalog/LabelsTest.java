package io.sandrift.volume.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.json.Json;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LabelsTest {
  private static final Labels GOLD = new Labels(Map.of("tier", "gold", "example.org/team", "web"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tier=gold|true",
        "tier=iron|false",
        "tier!=iron|true",
        "tier!=gold|false",
        "zone!=a|true",
        "tier|true",
        "zone|false",
        "!zone|true",
        "!tier|false",
        "tier=|false",
        "tier=gold, example.org/team=web|true",
        "tier=gold,zone|false"
      })
  void aSelectorMatchesIfAllItsConditionsHold(String text, boolean matches) {
    LabelSelector selector = LabelSelector.parse(text);
    assertThat(selector.matches(GOLD)).isEqualTo(matches);
    assertThat(LabelSelector.parse(selector.toString())).isEqualTo(selector);
  }

  @ParameterizedTest
  @ValueSource(strings = {"=gold", "tier==gold", "tier=gold,", "!tier=gold", "a b", "!"})
  void aMalformedSelectorIsRefused(String text) {
    assertThatThrownBy(() -> LabelSelector.parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aChangeSetsAndRemovesLabelsAndKeepsTheOthers() {
    assertThat(GOLD.with(Json.MAPPER.createObjectNode().putNull("tier").put("zone", "a")))
        .hasToString("example.org/team=web,zone=a");
  }

  @Test
  void aValueThatIsNoStringIsRefused() {
    assertThatThrownBy(() -> Labels.of(Json.MAPPER.createObjectNode().put("copies", 2)))
        .hasMessageContaining("no string");
  }

  @Test
  void labelsAreLimitedTogether() {
    Map<String, String> values = new HashMap<>();
    "abcdefg".chars().forEach(key -> values.put(Character.toString(key), "v".repeat(255)));
    values.put("h", "v".repeat(206));
    assertThat(new Labels(values).json().toString()).hasSize(Labels.MAX_BYTES);
    values.put("h", "v".repeat(207));
    assertThatThrownBy(() -> new Labels(values)).hasMessageContaining("limit");
  }
}
