package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.qos.Traffic;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The measurements that one server took during the diagnosis of a volume. Amounts are rates, so a
 * time is in seconds per second, which equals the mean number of waiting requests. Sent between
 * servers as JSON.
 *
 * @param sessions the volume's sessions on this server
 * @param underWay their commands in flight at the end, without those that wait for the limit
 * @param traffic the traffic of those sessions
 * @param links the links to the servers that this server needs for the volume
 * @param work this server's work, by origin
 * @param hostLink null from a server that is too old to measure it
 * @param reads null from a server that is too old to count them
 * @param nearShare the part of the traffic whose hosts are on this server's machine
 * @param zone null from a server that is too old to know zones
 */
public record Observation(
    String server,
    int sessions,
    int underWay,
    Traffic traffic,
    Disk disk,
    List<Link> links,
    Processor processor,
    Usage work,
    @Nullable HostLink hostLink,
    @Nullable Reads reads,
    double nearShare,
    @Nullable ZoneUse zone) {

  /**
   * The zones of this server and of the volume's hosts here. An empty name stands for none.
   *
   * @param farShare the part of the traffic whose hosts are in another zone
   * @param fetchedBytes of the {@code reads}, those that servers outside the zone have answered
   */
  public record ZoneUse(String name, List<String> hosts, double farShare, long fetchedBytes) {}

  /**
   * The network between this server and the volume's hosts.
   *
   * @param waiting the mean number of the volume's commands that wait there
   * @param meanSeconds how long one of them waits
   * @param bytesPerSecond what the server moves over it in the busier direction, for all volumes
   * @param isImpaired whether it is known to be slower than it should be
   */
  public record HostLink(
      double waiting, double meanSeconds, double bytesPerSecond, boolean isImpaired) {}

  /**
   * The use of a resource by origin, in any one unit.
   *
   * @param own the diagnosed volume
   * @param neighbours the busiest other volumes, by name
   * @param copies rebuilds and moves
   */
  public record Usage(double own, Map<String, Double> neighbours, double copies) {

    double total() {
      return own + copies + neighbours.values().stream().mapToDouble(Double::doubleValue).sum();
    }
  }

  /**
   * The requests that the page cache didn't answer at once.
   *
   * @param waits their time, by origin
   * @param meanSeconds the mean time of one of the volume's requests
   * @param threads the number of store threads for these requests
   * @param computing the time in which those threads ran, or waited for a processor
   */
  public record Disk(Usage waits, double meanSeconds, int threads, double computing) {}

  /**
   * The link to another server.
   *
   * @param requests the volume's requests over this link
   * @param answers false if no ping came back
   * @param use the utilisation of this server's network, 0 to 1; 0 if unknown
   */
  public record Link(
      String to, double requests, double roundTripSeconds, boolean answers, double use) {}

  /**
   * The busiest of the threads that handle the volume's commands.
   *
   * @param running the part of the time in which it ran
   * @param waiting the part in which it was ready and had no processor, garbage collection included
   * @param work the thread's work, by origin
   * @param serverShare the part of the machine's processors that the server got
   */
  public record Processor(double running, double waiting, Usage work, double serverShare) {

    double busy() {
      return running + waiting;
    }
  }
}
