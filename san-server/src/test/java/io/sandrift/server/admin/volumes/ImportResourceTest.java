package io.sandrift.server.admin.volumes;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ImportResourceTest {

  private static final Volume DB =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  private static void check(String mark) {
    ImportResource.requireNoRestore(
        DB, Optional.of(new ImportMark(mark, DB.name(), "", Instant.EPOCH, "", 0)));
  }

  @Test
  void onlyTheMarksOfBackupJobsAreRefused() {
    assertThatThrownBy(() -> check("standby")).hasMessageContaining("backup promote");
    assertThatThrownBy(() -> check("restore-1")).hasMessageContaining("being restored");
    assertThatCode(() -> check("5f0c1e9a")).doesNotThrowAnyException();
  }
}
