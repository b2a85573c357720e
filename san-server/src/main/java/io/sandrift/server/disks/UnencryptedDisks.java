package io.sandrift.server.disks;

import io.sandrift.server.disks.drive.Drives;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.Drive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Enforces the rule for unencrypted disks: in a cluster that encrypts, a disk without dm-crypt gets
 * replicas only with an administrator's consent. It builds the refusal and the alert.
 */
public final class UnencryptedDisks {
  private UnencryptedDisks() {}

  /** Whether a path is on such a disk, or would be if it were made. Blocks on the disk. */
  public static boolean contains(Path path) throws IOException {
    Path parent = path.getParent();
    if (Files.notExists(path) && parent != null) {
      return contains(parent);
    }
    List<Drive> drives = new ArrayList<>();
    for (Path device : Mount.devicesAt(path)) {
      drives.addAll(Drives.OF_THIS_MACHINE.beneath(device));
    }
    return !Drive.areEncrypted(drives);
  }

  static DiskRefusal refusal(String disk) {
    return new DiskRefusal(
        disk
            + " isn't encrypted, as this cluster's disks are; to store readable data on it anyway, repeat with --no-encrypt");
  }

  static Optional<Finding> finding(DiskView disk) {
    boolean isInUse = disk.state().is(DiskView.State.OK);
    if (!OpenEnum.of(DiskView.Plain.UNWANTED).equals(disk.plain())
        || (!isInUse && disk.volumes() == 0)) {
      return Optional.empty();
    }
    String name = disk.server() + ":" + disk.name();
    String advice =
        "give its server an encrypted disk, and run 'sandrift disk drain %s'; or accept it with 'sandrift disk undrain %s --no-encrypt'"
            .formatted(name, name);
    return Optional.of(
        new Finding(
            AlertType.DISK_UNENCRYPTED,
            "disk %s isn't encrypted, and %s; %s"
                .formatted(
                    name,
                    disk.volumes() > 0 ? "has readable data" : "takes copies",
                    isInUse ? advice : "it is " + disk.state())));
  }
}
