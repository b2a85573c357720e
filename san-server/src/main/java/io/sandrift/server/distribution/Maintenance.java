package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins, lists and ends the maintenance of servers. A maintenance is a drain with an end time,
 * during which the other servers wait for the server's replicas instead of rebuilding them.
 *
 * <p>Thread-safe. Reads never block. Changes wait for ZooKeeper, and throw {@link
 * DistributionException} if they fail.
 */
public final class Maintenance {
  private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

  private final DrainFlags flags;
  private final CheckedClock clock;

  Maintenance(DrainFlags flags, CheckedClock clock) {
    this.flags = flags;
    this.clock = clock;
  }

  /** The end of a maintenance that begins now, and lasts at least that long by every clock. */
  public Instant endAfter(long seconds) {
    return clock.latest().truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds + 1);
  }

  /** When each maintenance ends. One whose time is over is left out, also without ZooKeeper. */
  public SortedMap<ServerId, Instant> ends() {
    SortedMap<ServerId, Instant> ends = new TreeMap<>();
    flags
        .all()
        .forEach(
            (server, drain) -> {
              Instant until = drain.maintenanceUntil();
              if (until != null && until.isAfter(clock.earliest())) {
                ends.put(server, until);
              }
            });
    return ends;
  }

  /**
   * Begins a maintenance, or gives it a new end. It replaces a plain drain.
   *
   * @return false if the server is being removed; nothing has changed then
   */
  public boolean begin(ServerId server, Instant until, String by) {
    return flags.setMaintenance(server, until, by);
  }

  /** Ends a maintenance with its drain. Leaves a plain drain or a removal as it is. */
  public void end(ServerId server) {
    flags.clearMaintenance(server, Instant.MAX);
  }

  /**
   * Ends the maintenances whose time is over. Every server does this. Returns whether any
   * maintenance is left.
   */
  boolean endOverdue() {
    boolean isAnyLeft = false;
    for (Map.Entry<ServerId, Drain> drain : flags.all().entrySet()) {
      Optional<Instant> until = Optional.ofNullable(drain.getValue().maintenanceUntil());
      isAnyLeft |= until.isPresent();
      if (until.filter(end -> !end.isAfter(clock.earliest())).isPresent()) {
        try {
          flags.clearMaintenance(drain.getKey(), clock.earliest());
          LOG.info("The maintenance of {} is over", drain.getKey());
        } catch (DistributionException e) {
          LOG.debug("The maintenance of {} is ended later: {}", drain.getKey(), e.getMessage());
        }
      }
    }
    return isAnyLeft;
  }
}
