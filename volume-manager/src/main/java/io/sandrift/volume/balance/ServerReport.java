package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.HomeServer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One server's report to the data planner on its disks, its links and the volumes in use. Its lists
 * are bounded, whatever the number of volumes and servers. Rates are per second; an <i>access</i>
 * is a read or write of up to 64 KiB at a disk.
 *
 * @param latePeers the servers that answer it much later than the others do
 * @param link the last probe of its link to the other servers, in bytes; 0 if the server stalled
 * @param volumes those in use here: first those with a minimum, then the busiest
 * @param lacksCopies whether a partition that it leads lacks a copy that isn't on a slow part
 * @param listed the lineage that a master of release 0.8 wants, of which the disks list all copies
 * @param isDisturbed whether it is short of processor time or has just paused, which delays its
 *     answers and its disks; false from release 0.6
 */
public record ServerReport(
    ServerId server,
    List<DiskLoad> disks,
    List<LatePeer> latePeers,
    @Nullable Speed link,
    List<VolumeLoad> volumes,
    boolean lacksCopies,
    @Nullable VolumeId listed,
    boolean isDisturbed) {

  /** The report of a server that is not disturbed. */
  public ServerReport(
      ServerId server,
      List<DiskLoad> disks,
      List<LatePeer> latePeers,
      @Nullable Speed link,
      List<VolumeLoad> volumes,
      boolean lacksCopies,
      @Nullable VolumeId listed) {
    this(server, disks, latePeers, link, volumes, lacksCopies, listed, false);
  }

  /**
   * The speed of a disk or a link, measured while a probe kept it busy.
   *
   * @param rate in all, with the hosts' work, which may be of an easier kind
   * @param provenRate as far as the probe's own work bears that out
   * @param work null for a link
   * @param wasDisturbed whether a server lacked processor time or paused during the probe. The part
   *     may then be much faster
   */
  public record Speed(
      double rate,
      double provenRate,
      double ageSeconds,
      @Nullable Work work,
      boolean wasDisturbed) {
    public Speed(double rate, double provenRate, double ageSeconds) {
      this(rate, provenRate, ageSeconds, null, false);
    }

    public Speed(double rate, double ageSeconds) {
      this(rate, rate, ageSeconds);
    }

    /** The speed of a disk that did this many accesses in the busier direction. */
    public static Speed of(Work work, long accesses, double ageSeconds) {
      return new Speed(accesses / work.seconds, work.provenRate(accesses), ageSeconds, work, false);
    }

    public Speed withDisturbance(boolean disturbed) {
      return new Speed(rate, provenRate, ageSeconds, work, disturbed);
    }
  }

  /**
   * What a disk did during a probe, for hosts too. These are counts, not rates.
   *
   * @param steps of the probe: each a write, a sync and a read
   * @param waitedForReads whether the probe waited longer for its reads than for the rest
   * @param reads requests that reached the disk, like {@code writes}
   * @param askedData what hosts asked of it, in units of 64 KiB; also writes that are only cached
   * @param movedData what it read and wrote, in the same unit
   */
  public record Work(
      double seconds,
      long steps,
      boolean waitedForReads,
      long reads,
      long writes,
      long askedData,
      long movedData) {

    private static final int ACCESSES_OF_A_STEP = 3;

    /** An idle disk with a quota may do the work of this much time at once. */
    private static final double BURST_SECONDS = 0.1;

    /** The rate that the disk surely keeps up, if it did this many accesses during the probe. */
    double provenRate(long accesses) {
      return Math.min(accesses, ACCESSES_OF_A_STEP * steps) / (seconds + BURST_SECONDS);
    }

    double provenWrites() {
      return provenRate(writes);
    }

    /** A probe that waits for its writes reads little. But disks read as fast as they write. */
    double provenReads() {
      return Math.max(provenRate(reads), waitedForReads ? 0 : writes / (seconds + BURST_SECONDS));
    }
  }

  public record LatePeer(ServerId server, double millis) {}

  /**
   * @param busy the share of the time in which requests waited for the disk
   * @param waitMillis how long such a request took; of the slowest kind, if one kept it mostly busy
   * @param accesses its reads or its writes, whichever those requests waited for
   * @param heat the accesses that hosts ask of all its copies
   */
  public record Activity(double busy, double waitMillis, double accesses, double heat) {
    public static final Activity NONE = new Activity(0, 0, 0, 0);
  }

  /**
   * @param trashBytes the part of {@code usedBytes} that emptying the trash would free
   * @param copies its hottest and some others; empty unless the planner has asked for them
   */
  public record DiskLoad(
      DiskOrServer part,
      String diskClass,
      boolean works,
      boolean takesCopies,
      long capacityBytes,
      long usedBytes,
      long trashBytes,
      Activity activity,
      @Nullable Speed speed,
      List<CopyLoad> copies) {}

  /**
   * @param reads only those that the cache didn't answer
   * @param replicas the partition's servers, the preferred primary first
   * @param settled whether just the wanted copies exist, and all are in sync
   * @param diskClass that the volume asks for; empty for any
   * @param fullBytes what it would take if its volume were written in full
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
      String diskClass,
      long fullBytes) {}

  /**
   * @param name of a volume or a published snapshot
   * @param waiting the mean number of its commands in flight, without those that a limit holds.
   *     With no IOPS, those that have waited for the whole interval
   * @param readBytes 0 from release 0.8, like {@code writtenBytes}
   * @param mount null for a snapshot
   */
  public record VolumeLoad(
      String name,
      VolumeId lineage,
      int minIops,
      double iops,
      double waiting,
      double readBytes,
      double writtenBytes,
      @Nullable Mount mount) {

    public VolumeLoad(String name, VolumeId lineage, int minIops, double iops, double waiting) {
      this(name, lineage, minIops, iops, waiting, 0, 0, null);
    }

    public VolumeLoad with(@Nullable Mount known) {
      return new VolumeLoad(name, lineage, minIops, iops, waiting, readBytes, writtenBytes, known);
    }

    public VolumeLoad withBytes(double read, double written) {
      return new VolumeLoad(name, lineage, minIops, iops, waiting, read, written, mount);
    }

    VolumeLoad plus(VolumeLoad other) {
      return new VolumeLoad(name, lineage, minIops, iops + other.iops, waiting + other.waiting)
          .withBytes(readBytes + other.readBytes, writtenBytes + other.writtenBytes);
    }
  }

  /**
   * A volume's sessions at the reporting server, and how far its data are from them.
   *
   * @param sessions those of hosts; an import or an export attracts no data
   * @param partitions how many the volume has; 0 from release 0.8
   * @param ledElsewhere how many of them prefer another server as their primary
   * @param missing how many of those have no copy at the reporting server
   * @param zone null unless several zones are named, and no host is known to stand in another
   */
  public record Mount(
      int sessions,
      Locality locality,
      @Nullable ServerId homeServer,
      int partitions,
      int ledElsewhere,
      int missing,
      @Nullable InZone zone) {

    public static Mount at(
        ServerId server,
        int sessions,
        Locality locality,
        List<PartitionState> partitions,
        @Nullable InZone zone) {
      Map<ServerId, Integer> leads = HomeServer.primaryCounts(partitions);
      int all = partitions.size();
      return new Mount(
          sessions,
          locality,
          locality == Locality.STRIPED ? null : HomeServer.of(leads, all).orElse(null),
          all,
          all - leads.getOrDefault(server, 0),
          (int) partitions.stream().filter(entry -> !entry.replicas().contains(server)).count(),
          zone);
    }
  }

  /**
   * The zone from which a volume is used at the reporting server.
   *
   * @param ledOutside how many partitions have a copy there, but prefer a primary elsewhere
   */
  public record InZone(String name, int ledOutside) {

    /**
     * @param zones the servers of each named zone
     * @param hosts the zones of the volume's hosts at that server; empty names for unknown ones
     */
    public static @Nullable InZone at(
        ServerId server,
        Map<String, List<ServerId>> zones,
        Stream<String> hosts,
        List<PartitionState> partitions) {
      String name =
          zones.entrySet().stream()
              .filter(zone -> zone.getValue().contains(server))
              .map(Map.Entry::getKey)
              .findAny()
              .orElse("");
      List<ServerId> near = zones.get(name);
      if (near == null
          || zones.size() < 2
          || hosts.anyMatch(its -> !its.isEmpty() && !its.equals(name))) {
        return null;
      }
      return new InZone(
          name,
          (int)
              partitions.stream()
                  .filter(entry -> !near.contains(entry.preferredPrimary()))
                  .filter(entry -> entry.replicas().stream().anyMatch(near::contains))
                  .count());
    }
  }
}
