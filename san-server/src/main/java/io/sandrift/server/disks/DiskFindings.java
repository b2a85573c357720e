package io.sandrift.server.disks;

import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.replication.disks.Disks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The alerts of this server's disks. */
public final class DiskFindings {
  private static final double FULL = 0.97;

  private DiskFindings() {}

  /** The troubles of added disks. Those of the data directory are the server's own. */
  public static List<Finding> of(DiskService service, Disks open, Instant restoredSince) {
    List<Finding> findings = new ArrayList<>();
    service
        .restoredSince(restoredSince)
        .forEach(words -> findings.add(new Finding(AlertType.DISK_RESTORED, words)));
    Map<AlertType, List<String>> troubles = new EnumMap<>(AlertType.class);
    for (DiskStatus disk : open.hasAdded() ? service.statuses() : List.<DiskStatus>of()) {
      String name = "disk " + disk.server() + ":" + disk.name();
      if (disk.lacksCopies()
          && !service.isInMaintenance()
          && !disk.name().equals(DiskList.DATA_DIRECTORY)) {
        AlertType type =
            switch (disk.state()) {
              case MISSING -> AlertType.DISK_MISSING;
              case HUNG -> AlertType.DISK_HUNG;
              default -> AlertType.DISK_FAILED;
            };
        troubles.computeIfAbsent(type, first -> new ArrayList<>()).add(disk.trouble());
      } else if (disk.state() == DiskStatus.State.OK
          && disk.usedBytes() > FULL * disk.capacityBytes()) {
        troubles
            .computeIfAbsent(AlertType.DISK_FULL, first -> new ArrayList<>())
            .add(name + " is full; add a disk, or free space");
      }
    }
    troubles.forEach((type, words) -> findings.add(new Finding(type, String.join(". ", words))));
    return findings;
  }
}
