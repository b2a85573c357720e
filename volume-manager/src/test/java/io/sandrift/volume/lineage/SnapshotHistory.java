package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.Volume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;

/** Gives a volume the snapshots of many months at once, with the longest names and no data. */
public final class SnapshotHistory {
  private SnapshotHistory() {}

  public static String longestName(String start) {
    return (start + "-" + "x".repeat(63)).substring(0, 63);
  }

  /**
   * @param schedule as in {@link SnapshotPoint#schedule}
   */
  public static void add(CuratorFramework zookeeper, Volume volume, int count, String schedule) {
    new LineageZnodes(zookeeper)
        .change(
            transaction -> {
              Lineage before = transaction.get(volume.lineage());
              if (before.version() < 0 && count > 0) {
                transaction.addFirst(volume);
              }
              return transaction.put(with(before, volume, count, schedule));
            });
  }

  public static Lineage with(Lineage before, Volume volume, int count, String schedule) {
    long branch = before.branchOf(volume.id()).orElseThrow().number();
    long number = Math.max(before.number(), 1_700_000_000);
    List<SnapshotPoint> points = new ArrayList<>(before.points());
    for (int i = 0; i < count; i++) {
      number++;
      String name =
          schedule.equals(SnapshotPoint.MIRROR)
              ? "mirror-20270101-000000-%016x".formatted(number)
              : longestName("old-" + number);
      points.add(
          new SnapshotPoint(
              number,
              branch,
              volume.id(),
              name,
              Instant.ofEpochSecond(number),
              volume.sizeBytes(),
              SnapshotPoint.State.READY,
              false,
              schedule,
              0));
    }
    return count == 0
        ? before
        : new Lineage(
            before.id(),
            before.version(),
            number,
            before.made() + count,
            before.branches(),
            points);
  }
}
