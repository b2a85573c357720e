package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one server tells the planner. Its lists are bounded, whatever the number of volumes and
 * servers. Rates are per second; an <i>access</i> is a read or write of up to 64 KiB at a disk.
 *
 * @param latePeers the servers that answer it much later than the others do
 * @param link the last test of its link to the other servers, in bytes; 0 if the server stalled
 * @param volumes those in use here: first those with a minimum, then the busiest
 * @param lacksCopies whether a partition that it leads lacks a copy that isn't on a slow part
 */
public record ServerReport(
    ServerId server,
    List<DiskLoad> disks,
    List<LatePeer> latePeers,
    @Nullable Speed link,
    List<VolumeLoad> volumes,
    boolean lacksCopies) {

  /**
   * What a part did while a test kept it busy.
   *
   * @param rate in all, with the hosts' work, which may be of an easier kind
   * @param provenRate as far as the test's own work bears that out
   */
  public record Speed(double rate, double provenRate, double ageSeconds) {
    public Speed(double rate, double ageSeconds) {
      this(rate, rate, ageSeconds);
    }
  }

  public record LatePeer(ServerId server, double millis) {}

  /**
   * @param busy the share of the time in which requests waited for the disk
   * @param waitMillis how long such a request took
   * @param heat the accesses that hosts ask of all its copies
   */
  public record Activity(double busy, double waitMillis, double accesses, double heat) {
    public static final Activity NONE = new Activity(0, 0, 0, 0);
  }

  /**
   * @param copies its hottest and some others; empty unless the planner has asked for them
   */
  public record DiskLoad(
      Part part,
      String diskClass,
      boolean works,
      boolean takesCopies,
      long capacityBytes,
      long usedBytes,
      Activity activity,
      @Nullable Speed speed,
      List<CopyLoad> copies) {}

  /**
   * @param reads only those that the cache didn't answer
   * @param replicas the partition's servers, the preferred primary first
   * @param settled whether just the wanted copies exist, and all are in sync
   * @param diskClass that the volume asks for; empty for any
   */
  public record CopyLoad(
      VolumeId lineage,
      VolumeName volume,
      int partition,
      long bytes,
      double reads,
      double writes,
      List<ServerId> replicas,
      boolean settled,
      String diskClass) {}

  /**
   * @param name of a volume or a published snapshot
   * @param waiting the mean number of its commands under way, without those that a limit holds
   */
  public record VolumeLoad(
      String name, VolumeId lineage, int minIops, double iops, double waiting) {
    VolumeLoad plus(VolumeLoad other) {
      return new VolumeLoad(name, lineage, minIops, iops + other.iops, waiting + other.waiting);
    }
  }
}
