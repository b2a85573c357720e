package io.sandrift.server.net.zone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sandrift.load.json.Json;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("D6")
class ZoneSettingsTest {
  private static final ZoneSettings SETTINGS =
      ZoneSettings.NONE
          .preferring("east")
          .withHosts("east", subnets("10.1.0.0/24", "2001:db8::/64"))
          .withHosts("west", subnets("10.1.0.128/25", " 10.2.0.7 "));

  @ParameterizedTest
  @CsvSource({
    "10.1.0.127, east",
    "10.1.0.128, west",
    "10.2.0.7, west",
    "10.2.0.8, ''",
    "2001:db8:0:0:0:0:0:1, east",
    "a-name, ''"
  })
  void theSmallestSubnetGivesAHostItsZone(String host, String zone) {
    assertThat(SETTINGS.zoneOf(host)).isEqualTo(zone);
  }

  @Test
  void aSubnetBelongsToTheZoneThatGotItLast() {
    ZoneSettings moved = SETTINGS.withHosts("north", subnets("10.1.0.200/25", "10.2.0.7/32"));

    assertThat(moved.hosts()).containsOnlyKeys("east", "north");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "east", "10.1.0.0/33", "10.1.0.0/", "10.1.0/24", "10.1.0.0/-1"})
  void otherTextIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Subnet.parse(text))
        .withMessageContaining("10.1.0.0/25");
  }

  @Test
  void settingsAreReadAsTheyWereStored() throws Exception {
    assertThat(Json.readStored(Json.stored(1, SETTINGS), 1, ZoneSettings.class))
        .isEqualTo(SETTINGS);
  }

  private static List<Subnet> subnets(String... texts) {
    return Stream.of(texts).map(Subnet::parse).toList();
  }
}
