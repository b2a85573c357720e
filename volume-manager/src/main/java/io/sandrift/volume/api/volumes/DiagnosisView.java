package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Why a volume is slow.
 *
 * @param seconds how long the servers watched it
 * @param cause that of the first finding
 * @param queueDepth commands that a host keeps in flight, on average
 * @param findings the main cause first
 * @param zones only where several zones are named
 * @param warnings disks of the volume's servers that are missing, hung or failed
 * @param missing servers that did not answer
 */
public record DiagnosisView(
    String volume,
    int seconds,
    @Schema(ref = "Cause") String cause,
    double queueDepth,
    TrafficView use,
    List<Finding> findings,
    @Nullable Locality locality,
    @Nullable Zones zones,
    List<String> warnings,
    List<MissingServer> missing) {

  /**
   * One cause, with its share of the latency.
   *
   * @param share of the volume's time, 0 to 1
   * @param subject the neighbour, the server or the two servers; or empty
   */
  public record Finding(
      @Schema(ref = "Cause") String cause,
      double share,
      String subject,
      String summary,
      String advice) {}

  /**
   * How much of the I/O is forwarded between servers.
   *
   * @param homeServer missing if the volume is striped
   * @param forwardedShare of its reads, 0 to 1; missing without reads
   * @param networkShare the same for the bytes that are forwarded, or go to a host on another
   *     machine
   * @param bytesToCopy of the partitions that the server of its only session lacks; missing until
   *     the planner has counted them
   * @param obstacle why those aren't being copied there: striped, shared, mode, overruled,
   *     short-stay, repair, hard-disks, weights, daily-limit, not-repaid, unsettled, busy-disks or
   *     no-space
   */
  public record Locality(
      @Nullable String homeServer,
      @Nullable Double forwardedShare,
      @Nullable Double networkShare,
      @Nullable Long bytesToCopy,
      @Nullable String obstacle,
      String summary) {}

  /**
   * How much of the I/O crosses between zones.
   *
   * @param hosts the zones of its hosts, as far as they are known
   * @param servers the zones of the servers at which they are logged in
   * @param primaries how many partitions each zone leads
   * @param crossingShare of the bytes read, those that cross between zones, 0 to 1; missing without
   *     reads
   */
  public record Zones(
      List<String> hosts,
      List<String> servers,
      Map<String, Long> primaries,
      @Nullable Double crossingShare,
      String summary) {}
}
