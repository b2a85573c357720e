package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.link.Link;
import io.sandrift.load.link.Traffic;
import io.sandrift.server.net.OwnLink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the counters of this server's link into smoothed rates, at the end of each sampling window.
 * Confined to the {@code load-monitor} thread.
 */
final class LinkSampler {
  private final long setBitsPerSecond;
  private List<Long> counted = List.of();
  private Traffic traffic = Traffic.NONE;

  /**
   * @param setBitsPerSecond the speed that is set for the link to the hosts; 0 if none is
   */
  LinkSampler(long setBitsPerSecond) {
    this.setBitsPerSecond = setBitsPerSecond;
  }

  /** Returns null until the counters have been read twice in a row. */
  @Nullable Link endWindow(OwnLink link, double seconds) {
    List<Long> before = counted;
    counted = link.bytes();
    if (before.isEmpty() || counted.isEmpty()) {
      return null;
    }
    Traffic now =
        new Traffic(
            Math.max(0, counted.get(0) - before.get(0)) / seconds,
            Math.max(0, counted.get(1) - before.get(1)) / seconds);
    traffic = traffic.plus(now.minus(traffic).times(ServerSampler.SMOOTHING));
    boolean isSet = setBitsPerSecond > 0 && link.carriesHosts();
    return new Link(
        traffic,
        (isSet ? setBitsPerSecond : link.speed()) / 8.0,
        isSet || link.isSpeedSet(),
        link.carriesHosts(),
        false);
  }
}
