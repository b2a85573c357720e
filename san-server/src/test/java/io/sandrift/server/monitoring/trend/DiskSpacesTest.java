package io.sandrift.server.monitoring.trend;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.trend.DiskSpaces.Disk;
import io.sandrift.volume.space.Fullness;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("D3")
class DiskSpacesTest {
  @TempDir private Path directory;
  private Instant now = Instant.parse("2026-11-21T11:00:00Z");
  private Trends trends;
  private DiskSpaces spaces;

  @BeforeEach
  void start() {
    trends = new Trends(directory);
    ProvisionedSpace promises = new ProvisionedSpace(id -> Optional.empty());
    spaces = new DiskSpaces(new ServerId("a"), trends, promises, 100, () -> now);
  }

  private static Disk disk(String name, String diskClass, long used) {
    return new Disk(name, diskClass, new Fullness(1000, used));
  }

  private List<String> look(Disk... disks) {
    now = now.plusSeconds(60);
    return spaces.check(List.of(disks)).stream().map(Finding::summary).toList();
  }

  @Test
  void aClassIsNamedThoughItsServerHasRoom() {
    assertThat(look(disk("d1", "ssd", 900), disk("d2", "ssd", 860), disk("d3", "hdd", 0)))
        .singleElement()
        .asString()
        .startsWith("the class ssd of server a is 88 % full");
  }

  @Test
  void aDiskIsNamedThoughItsClassHasRoom() {
    assertThat(look(disk("d1", "ssd", 900), disk("d2", "ssd", 0)))
        .singleElement()
        .asString()
        .startsWith("disk a:d1 (ssd) is 90 % full");
  }

  @Test
  void aFillingServerNeedsNoWarningForEachPart() {
    assertThat(look(disk("d1", "ssd", 900), disk("d2", "ssd", 900), disk("d3", "hdd", 900)))
        .isEmpty();
  }

  @Test
  void theTrashRaisesNoWarning() {
    assertThat(look(new Disk("d1", "ssd", new Fullness(1000, 890, 400)), disk("d2", "hdd", 0)))
        .isEmpty();
  }

  @Test
  void aClassHasItsOwnForecastAlsoAfterARestart() {
    for (int minute = 0; minute < 10; minute++) {
      look(disk("d1", "ssd", 500 + 10 * minute), disk("d2", "hdd", 0));
    }
    trends.save();
    start();

    assertThat(look(disk("d1", "ssd", 600), disk("d2", "hdd", 0)))
        .singleElement()
        .asString()
        .startsWith("the class ssd of server a will be full in about 40 min");
  }
}
