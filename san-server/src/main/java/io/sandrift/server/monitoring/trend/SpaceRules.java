package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Decides when to warn about space, and words the warnings. Pure. */
final class SpaceRules {
  private static final int FILLING_PERCENT = 85;
  private static final int FULL_PERCENT = 97;
  private static final Duration SOON = Duration.ofDays(7);

  /** Imports and rebuilds fill an empty server fast for up to this long, and then end. */
  private static final Duration BURST = Duration.ofHours(12);

  private static final String MAKE_ROOM =
      "; delete snapshots or volumes, run fstrim on the hosts, or add space. If other servers have"
          + " room, run 'sandrift repartition run --rebalance capacity'";

  private SpaceRules() {}

  /**
   * Checks the cluster for overcommitment, and also single servers, because one full disk stops
   * writes even if other disks have room.
   */
  static Optional<Finding> overcommit(
      Map<ServerId, Space> servers, long promisedBytes, int allowedPercent) {
    Space total = Space.total(servers.values(), promisedBytes);
    if (total.promisedPercent() > allowedPercent) {
      return Optional.of(overcommit("the cluster", total, "add space"));
    }
    return servers.entrySet().stream()
        .filter(server -> server.getValue().promisedPercent() > allowedPercent)
        .max(Comparator.comparingDouble(server -> server.getValue().promisedPercent()))
        .map(
            worst ->
                overcommit(
                    "server " + worst.getKey(),
                    worst.getValue(),
                    "move partitions with 'sandrift repartition'"));
  }

  private static Finding overcommit(String where, Space space, String remedy) {
    return new Finding(
        AlertType.OVERCOMMITTED,
        ("%s has %s of space, but volumes and their copies may grow to %s there (%.0f %%), and writes fail once it is"
                + " full; %s, or accept it by raising store.overcommit")
            .formatted(
                where,
                new ByteSize(space.capacityBytes()),
                new ByteSize(space.promisedBytes()),
                Math.ceil(space.promisedPercent()),
                remedy));
  }

  static Optional<Finding> filling(ServerId server, Space space) {
    double percent = space.usedPercent();
    return percent <= FILLING_PERCENT
        ? Optional.empty()
        : Optional.of(
            new Finding(
                percent > FULL_PERCENT ? AlertType.STORE_FULL : AlertType.STORE_FILLING,
                "server %s is %.0f %% full%s".formatted(server, percent, MAKE_ROOM)));
  }

  static Finding noSpace(ServerId server) {
    return new Finding(
        AlertType.STORE_FULL,
        "server "
            + server
            + " has no space for volumes; check 'sandrift disk list', and whether other files fill its disks");
  }

  static Optional<Finding> fullSoon(ServerId server, Space space, Forecast forecast) {
    if (space.usedBytes() < space.freeBytes() && forecast.basis().compareTo(BURST) < 0) {
      return Optional.empty();
    }
    return forecast
        .fullIn()
        .filter(time -> forecast.isReliable() && !time.isZero() && time.compareTo(SOON) < 0)
        .map(
            time ->
                new Finding(
                    AlertType.STORE_FULL_SOON,
                    "server %s will be full in about %s, at the rate of the last %s%s"
                        .formatted(
                            server,
                            Words.rounded(time),
                            Words.rounded(forecast.basis()),
                            MAKE_ROOM)));
  }
}
