package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.TargetLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountCheckTest {

  @TempDir private Path share;
  private Repository unmounted;

  @BeforeEach
  void unmount() throws IOException {
    Repository plain =
        Repository.create(
            new TargetLocation("file://" + share.toAbsolutePath(), "", "", "").open("", ""),
            "",
            Repository.Retry.NEVER);
    unmounted = plain.using(new MountCheck(Repository.Retry.NEVER, plain::isPresent, "nas"));
    Files.delete(share.resolve("sandrift.json"));
  }

  @Test
  void nothingIsWrittenBeneathAMountPoint() {
    assertThatThrownBy(() -> unmounted.write(new ObjectId("ab".repeat(32), 1), new byte[1]))
        .isInstanceOfSatisfying(TargetException.class, e -> assertThat(e.isTransient()).isTrue());
    assertThat(share).isEmptyDirectory();
  }

  @Test
  void aMountPointIsNotTakenForATargetWithoutBackups() {
    assertThatThrownBy(unmounted::contents).hasMessageContaining("still mounted");
  }
}
