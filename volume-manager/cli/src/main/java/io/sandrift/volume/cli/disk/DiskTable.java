package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the table of disks that the {@code sandrift disk} commands print. */
final class DiskTable {

  private DiskTable() {}

  static TextTable of(DisksView all) {
    TextTable table =
        TextTable.headed(
                "SERVER", "DISK", "SIZE", "USED", "CLASS", "DELAY", "DEVICE", "PATH", "SERIAL",
                "SLOT", "MODEL", "SMART", "STATE")
            .onlyIfWide("PATH", "SERIAL", "SLOT", "MODEL", "SMART");
    for (DiskView disk : all.disks()) {
      Long smartAge = disk.smartAgeSeconds();
      table.row(
          disk.server(),
          disk.name(),
          size(disk.capacityBytes()),
          used(disk.usedBytes(), disk.capacityBytes()),
          Objects.requireNonNullElse(disk.diskClass(), "-"),
          disk.waitMillis() > 0 ? disk.waitMillis() + "ms" : "-",
          ofDrives(disk, Drive::device) + (disk.encrypts() ? "+luks" : ""),
          disk.path().isEmpty() ? "-" : disk.path(),
          ofDrives(disk, Drive::serial),
          ofDrives(disk, Drive::slot),
          ofDrives(disk, Drive::model),
          smartAge == null ? "unknown" : Words.rounded(Duration.ofSeconds(smartAge)) + " ago",
          state(disk));
    }
    if (all.classes() != null && all.classes().size() > 1) {
      for (DisksView.ClassSpace sum : all.classes()) {
        table.row(
            "(all)",
            "-",
            size(sum.capacityBytes()),
            used(sum.usedBytes(), sum.capacityBytes()),
            sum.diskClass(),
            "-",
            "-",
            "-",
            "-",
            "-",
            "-",
            "-",
            "-");
      }
    }
    return table;
  }

  private static String ofDrives(DiskView disk, Function<Drive, String> field) {
    List<String> values = disk.drives().stream().map(field).toList();
    return values.stream().allMatch(String::isEmpty) ? "-" : String.join(",", values);
  }

  private static String state(DiskView disk) {
    String state = disk.full() ? "full" : disk.state().text();
    if (disk.failing() != null) {
      state = state.equals("ok") ? "failing" : state + ", failing";
    }
    String why =
        Stream.of(disk.failing(), disk.worn(), disk.hot(), disk.advice())
            .filter(text -> text != null && !text.isEmpty())
            .collect(Collectors.joining("; "));
    return state
        + (disk.slow() != null ? ", slow" : "")
        + (disk.worn() != null ? ", worn" : "")
        + (disk.hot() != null ? ", hot" : "")
        + (disk.plain() != null && !disk.state().is(DiskView.State.DRAINED) ? ", unencrypted" : "")
        + (why.isEmpty() ? "" : ": " + why);
  }

  private static String size(long capacityBytes) {
    return capacityBytes == 0 ? "-" : Cells.size(capacityBytes);
  }

  private static String used(long usedBytes, long capacityBytes) {
    return capacityBytes == 0 ? "-" : Math.round(100.0 * usedBytes / capacityBytes) + "%";
  }
}
