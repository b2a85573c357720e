package io.sandrift.load.sample;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One server's load measurements over one time window, usually a second. Servers exchange these
 * samples in order to distribute clients.
 *
 * @param server the measured server
 * @param sequence counts this server's samples since its start; distinguishes new samples from
 *     repeats
 * @param takenAt the window's end, by the server's own clock
 * @param window the window's length
 * @param sessions client sessions at the window's end
 * @param inFlight mean number of commands in flight
 * @param knee the number of commands in flight from which latency climbs, learned or set; above 0
 * @param readsPerSecond completed reads
 * @param writesPerSecond completed writes
 * @param readBytesPerSecond bytes sent to clients
 * @param writtenBytesPerSecond bytes received from clients
 * @param latencyP50Micros median time of a command in microseconds; 0 when there was none
 * @param latencyP99Micros 99th percentile likewise
 * @param unloadedP99Micros the 99th percentile under light load, learned or set; 0 while unknown
 * @param cpu share of the machine's processors that this server uses, 0 to 1
 * @param network share of the network's speed in use, 0 to 1; 0 when unknown
 * @param dirtyBytes written and not yet flushed
 * @param flushMillis mean time of a flush in the window; 0 when there was none
 * @param storeStalled share of the window in which the store held writes back, 0 to 1
 * @param gcPause share of the window spent in garbage collection pauses, 0 to 1
 * @param usedBytes the space that the store uses
 * @param capacityBytes the space that the store may use in all
 * @param resources the heaviest resources on this server, heaviest first; bounded
 * @param clients the heaviest sessions on this server, heaviest first; bounded
 * @param guaranteedIops the sum of the minimums of the volumes that have sessions here
 * @param waits what clients wait for; null if the server is too old to measure it
 * @param link its link to the other servers; null on loopback, and from release 0.8
 */
public record Sample(
    ServerId server,
    long sequence,
    Instant takenAt,
    Duration window,
    int sessions,
    double inFlight,
    double knee,
    double readsPerSecond,
    double writesPerSecond,
    double readBytesPerSecond,
    double writtenBytesPerSecond,
    double latencyP50Micros,
    double latencyP99Micros,
    double unloadedP99Micros,
    double cpu,
    double network,
    long dirtyBytes,
    double flushMillis,
    double storeStalled,
    double gcPause,
    long usedBytes,
    long capacityBytes,
    List<ResourceLoad> resources,
    List<SessionLoad> clients,
    long guaranteedIops,
    @Nullable Waits waits,
    @Nullable Link link) {

  public Sample {
    resources = List.copyOf(resources);
    clients = List.copyOf(clients);
  }

  /** Completed reads and writes per second. */
  public double operationsPerSecond() {
    return readsPerSecond + writesPerSecond;
  }

  /** Bytes to and from clients, each second. */
  public double bytesPerSecond() {
    return readBytesPerSecond + writtenBytesPerSecond;
  }

  /** The server's own figures, without resources and clients. */
  public Sample totals() {
    return with(List.of(), List.of(), waits, link);
  }

  /** The same sample with other waits. */
  public Sample with(Waits others) {
    return with(resources, clients, others, link);
  }

  /** The same sample with another link. */
  public Sample with(Link other) {
    return with(resources, clients, waits, other);
  }

  public boolean hasFullLink() {
    return link != null && link.isFull();
  }

  /** The waits; none if the server doesn't measure them. */
  public Waits knownWaits() {
    return waits == null ? Waits.NONE : waits;
  }

  /** The commands that hosts wait for: those in flight, and those on the link. */
  public double outstanding() {
    return inFlight + knownWaits().onLink();
  }

  private Sample with(
      List<ResourceLoad> newResources,
      List<SessionLoad> newClients,
      @Nullable Waits newWaits,
      @Nullable Link newLink) {
    return new Sample(
        server,
        sequence,
        takenAt,
        window,
        sessions,
        inFlight,
        knee,
        readsPerSecond,
        writesPerSecond,
        readBytesPerSecond,
        writtenBytesPerSecond,
        latencyP50Micros,
        latencyP99Micros,
        unloadedP99Micros,
        cpu,
        network,
        dirtyBytes,
        flushMillis,
        storeStalled,
        gcPause,
        usedBytes,
        capacityBytes,
        newResources,
        newClients,
        guaranteedIops,
        newWaits,
        newLink);
  }
}
