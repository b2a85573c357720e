package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.Drive;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskRemovalTest {
  @ParameterizedTest
  @CsvSource({
    "OK, /dev/sdb",
    "MISSING, serial number S1 is still in",
    "REMOVING, serial number S1 is still in"
  })
  void onlyADriveThatIsKnownToWorkIsNamedByItsDevice(DiskView.State state, String words) {
    Drive drive = new Drive("/dev/sdb", "model", "S1", "3", false);

    assertThat(DiskRemoval.whatToPull(OpenEnum.of(state), drive).orElseThrow()).contains(words);
  }
}
