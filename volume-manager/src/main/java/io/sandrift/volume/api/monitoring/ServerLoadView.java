package io.sandrift.volume.api.monitoring;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One server's pressure, and what contributes to it.
 *
 * @param draining whether an administrator keeps sessions off it
 * @param aside true if the planner keeps sessions off it; otherwise null
 * @param services the types of service that it offers; empty for all
 * @param pressure 0 is idle, and 1 is saturated
 * @param predicted the pressure with the sessions that are about to arrive
 * @param limitedBy the largest of the pressure's parts
 * @param measured null until it has reported its load
 * @param waits what clients wait for; missing if the server is too old to measure it
 * @param impairment present while the server serves worse than the others
 * @param resources its heaviest, if details were requested
 * @param clients its heaviest sessions, if details were requested
 */
public record ServerLoadView(
    String server,
    @Schema(values = {"alive", "suspect", "dead"}) String liveness,
    boolean draining,
    @Nullable Boolean aside,
    List<String> services,
    Instant heardAt,
    double pressure,
    double predicted,
    @Schema(
            values = {
              "depth",
              "latency",
              "network",
              "storage",
              "cpu",
              "link",
              "peers",
              "disk",
              "processor",
              "errors"
            })
        String limitedBy,
    Map<String, Double> parts,
    int sessions,
    @JsonUnwrapped @Nullable Measurements measured,
    @Nullable Waits waits,
    @Nullable Impairment impairment,
    @Nullable List<Resource> resources,
    @Nullable List<Client> clients) {

  /** Its measurements, or zeros until it has reported any. */
  public Measurements measuredOrZero() {
    return measured == null ? Measurements.ZERO : measured;
  }

  /** The figures of a server's last load report. */
  public record Measurements(
      @JsonUnwrapped Traffic traffic, @JsonUnwrapped Latency latency, @JsonUnwrapped Usage usage) {
    private static final Measurements ZERO =
        new Measurements(
            new Traffic(0, 0, 0, 0, 0, 0), new Latency(0, 0, 0), new Usage(0, 0, 0, 0, 0, 0, 0, 0));
  }

  /**
   * The commands that a server handles.
   *
   * @param knee the number of commands in flight that saturates it
   */
  public record Traffic(
      double inFlight,
      double knee,
      double readsPerSecond,
      double writesPerSecond,
      long readBytesPerSecond,
      long writtenBytesPerSecond) {}

  /** How long its commands take, now and without load. */
  public record Latency(
      double latencyP50Micros, double latencyP99Micros, double unloadedP99Micros) {}

  /** How much it uses its processors, its network and its store. */
  public record Usage(
      double cpu,
      double network,
      long dirtyBytes,
      double flushMillis,
      double storeStalled,
      double gcPause,
      long usedBytes,
      long capacityBytes) {}

  /**
   * What its clients wait for.
   *
   * @param linkMillis in sockets and on the network to the hosts
   * @param peersMillis on the network to other servers
   * @param diskMillis for the disks
   * @param processorMillis for a processor
   * @param failedShare the share of commands that this server fails
   * @param onLink the commands that wait on the link, and aren't in flight
   * @param heldByHosts the commands in flight that wait for their own connection
   */
  public record Waits(
      double linkMillis,
      double peersMillis,
      double diskMillis,
      double processorMillis,
      double failedShare,
      double onLink,
      double heldByHosts) {}

  /** Why it serves worse than the others. */
  public record Impairment(
      @Schema(values = {"link", "peers", "disk", "processor", "errors"}) String cause,
      String summary) {}

  /** The load on one resource, such as a partition. */
  public record Resource(
      String resource, double operationsPerSecond, long bytesPerSecond, double queue) {}

  /**
   * The load of one session.
   *
   * @param linkMillis a command's time in sockets and on the link
   * @param failedShare the share of its commands that fail
   * @param locality the share of its operations whose data are at each server
   */
  public record Client(
      String session,
      String client,
      String service,
      Instant since,
      double operationsPerSecond,
      long bytesPerSecond,
      double queue,
      double linkMillis,
      double failedShare,
      Map<String, Double> locality) {}
}
