package io.sandrift.load.sample;

import org.jspecify.annotations.Nullable;

/**
 * How long a server's commands wait for the network, the disks and the processors. Each time is the
 * mean for one request, and is scaled down while fewer than one request waits on average.
 *
 * @param linkMillis in sockets and on the network between this server and its hosts
 * @param peersMillis on the network to the other servers
 * @param diskMillis for this server's disks
 * @param processorMillis until an event loop runs
 * @param failedShare the share of commands that this server fails, 0 to 1
 * @param onLink the mean number of commands that wait on the link, which are not "in flight"
 * @param heldByHosts how many of the commands in flight wait for their own connection
 * @param impairment null unless the server serves worse than others
 * @param usualProcessorMillis the processor wait of a typical other server
 * @param loopDelayMillis how late the event loops run, however few commands wait for them
 */
public record Waits(
    double linkMillis,
    double peersMillis,
    double diskMillis,
    double processorMillis,
    double failedShare,
    double onLink,
    double heldByHosts,
    @Nullable Impairment impairment,
    double usualProcessorMillis,
    double loopDelayMillis) {

  /** Nothing waits. */
  public static final Waits NONE = new Waits(0, 0, 0, 0, 0, 0, 0, null, 0, 0);

  /** Returns the same waits with the results of a comparison with other servers. */
  public Waits with(@Nullable Impairment found, double usualMillis) {
    return new Waits(
        linkMillis,
        peersMillis,
        diskMillis,
        processorMillis,
        failedShare,
        onLink,
        heldByHosts,
        found,
        usualMillis,
        loopDelayMillis);
  }
}
