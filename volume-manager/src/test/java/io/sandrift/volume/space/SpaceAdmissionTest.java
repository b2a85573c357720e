package io.sandrift.volume.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.space.Fullness.Level;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("D3")
class SpaceAdmissionTest {
  @ParameterizedTest
  @CsvSource({
    "BALANCE,500,0,350",
    "RELIEF,500,0,400",
    "REBUILD,800,700,800",
    "NEED,500,0,480",
    "BALANCE,800,700,100",
    "RELIEF,800,1,100",
    "RELIEF,950,700,0",
    "NEED,800,700,880"
  })
  void onlyANeededCopyTakesTheSpaceOfTheTrash(
      SpaceAdmission terms, long stored, long trash, long room) {
    assertThat(terms.availableBytes(new Fullness(1000, stored, trash))).isEqualTo(room);
  }

  @ParameterizedTest
  @CsvSource({
    "BALANCE,ssd,ssd,hdd,false",
    "RELIEF,ssd,ssd,hdd,false",
    "NEED,ssd,ssd,hdd,true",
    "RELIEF,ssd,hdd,hdd,true",
    "BALANCE,ssd,hdd,ssd,true",
    "BALANCE,'',hdd,ssd,true"
  })
  void onlyANeededCopyLeavesItsClass(
      SpaceAdmission terms, String pin, String from, String to, boolean isAllowed) {
    assertThat(terms.allowsClass(pin, from, to)).isEqualTo(isAllowed);
  }

  @Test
  void aDiskFullOfTrashIsNotFilling() {
    assertThat(new Fullness(1000, 890, 500).isAbove(Level.FILLING)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true,hdd,nvme",
    "false,hdd,ssd",
    "true,ssd,ssd",
    "true,ssd nvme,nvme",
    "false,nvme,ssd"
  })
  void anNvmeDiskStaysAnSsdWhereVolumesMayRelyOnThat(
      boolean isEmpty, String inUse, String diskClass) {
    assertThat(DiskClass.ofNvmeDisk(isEmpty, Set.of(inUse.split(" ")))).isEqualTo(diskClass);
  }
}
