package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.DiskLabelReader.Inspection;
import io.sandrift.deploy.devices.FakeDevices;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskLabel;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A machine without data sees two drives of a shelf. */
class LocalDisksTest {
  private static final Device ONE = FakeDevices.withXfs("sandrift-1", "S1");
  private static final Device TWO = FakeDevices.withXfs("sandrift-2", "S2");

  @Test
  void aCleanLogDoesNotMakeADiskFree() {
    assertThat(LocalDisks.claimed(Map.of(ONE, of("b", true)), any -> false).get(ONE))
        .endsWith("'sandrift disk mount /dev/sdx'");
  }

  @Test
  void oneRefusedDiskKeepsAllOfItsServer() {
    assertThat(
            LocalDisks.claimed(Map.of(ONE, of("b", true), TWO, of("b", false)), Inspection::isClean)
                .get(ONE))
        .endsWith("--force'");
  }

  @Test
  void anotherServersRefusedDiskIsNoObstacle() {
    assertThat(
            LocalDisks.claimed(
                Map.of(ONE, of("a", true), TWO, of("b", false)), Inspection::isClean))
        .containsOnlyKeys(TWO);
  }

  @Test
  void theDisksOfTwoServersAreNeverTakenTogether() {
    assertThat(LocalDisks.claimed(Map.of(ONE, of("a", true), TWO, of("b", true)), any -> true))
        .containsOnlyKeys(ONE, TWO);
  }

  private static Inspection of(String server, boolean isClean) {
    UUID id = new UUID(0, 1);
    DiskLabel label = new DiskLabel(id, id, new ServerId(server), id, "/");
    return new Inspection(Optional.of(label), false, isClean, Optional.empty());
  }
}
