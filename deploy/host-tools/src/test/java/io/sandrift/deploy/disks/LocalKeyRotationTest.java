package io.sandrift.deploy.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.devices.BootFiles;
import io.sandrift.deploy.devices.DiskKeyChange;
import io.sandrift.deploy.devices.DiskPrograms;
import io.sandrift.deploy.linux.Host;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DiskView.State;
import io.sandrift.volume.api.disks.Drive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which disks keep the old key in the cluster, on a machine that has unlocked none. */
class LocalKeyRotationTest {
  private static final String MAPPED = "/dev/mapper/sandrift-" + new UUID(0, 1);
  private static final String FSTAB = MAPPED + " /srv/sandrift/d1 xfs x-sandrift.disk 0 0\n";

  @TempDir Path etc;
  private String mounted = "/dev/sdb";

  @Test
  void aMissingDiskCountsEvenIfAReinstallHasLostItsLine() throws IOException {
    assertThat(failures(disk(State.MISSING, true)).get("d1")).contains("sandrift disk remove a:d1");
  }

  @Test
  void aMissingDiskWithoutEncryptionDoesNotCount() throws IOException {
    assertThat(failures(disk(State.MISSING, false))).isEmpty();
  }

  @Test
  void aLockedDiskCountsOnlyWhileTheServerListsIt() throws IOException {
    Files.writeString(etc.resolve("fstab"), FSTAB);

    assertThat(failures(disk(State.OK, true)).get("d1")).contains("isn't unlocked");
    assertThat(failures()).isEmpty();
  }

  @Test
  void aDiskThatTheAdministratorHasEncryptedDoesNotCount() throws IOException {
    mounted = "/dev/mapper/mine";

    assertThat(failures(disk(State.OK, true))).isEmpty();
  }

  @Test
  void aDiskOfSandriftsThatWasMountedByHandCounts() throws IOException {
    mounted = MAPPED;

    assertThat(failures(disk(State.OK, true)).get("d1")).contains("/etc/fstab has no line");
  }

  private Map<String, String> failures(DiskView... listed) throws IOException {
    DiskKeyChange change =
        new DiskKeyChange(
            new DiskPrograms(new LockedMachine()), new BootFiles(etc, Path.of("/srv/sandrift")));
    return new LocalKeyRotation(change, line -> {})
        .run(List.of("new", "old"), List.of(listed))
        .failures();
  }

  private static DiskView disk(State state, boolean isEncrypted) {
    return new DiskView(
        "a",
        "d1",
        "/srv/sandrift/d1",
        OpenEnum.of(state),
        "",
        0,
        0,
        0,
        0,
        null,
        0,
        null,
        List.of(new Drive("/dev/sdb", "", "", "", isEncrypted)),
        null,
        null,
        null,
        null,
        null,
        null,
        false);
  }

  private final class LockedMachine implements Host {
    @Override
    public Result run(Duration limit, List<String> command) {
      return command.get(0).equals("findmnt") ? new Result(0, mounted, "") : new Result(4, "", "");
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.empty();
    }

    @Override
    public List<String> list(String path) {
      return List.of();
    }
  }
}
