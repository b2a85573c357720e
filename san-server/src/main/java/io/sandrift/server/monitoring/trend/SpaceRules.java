package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import io.sandrift.volume.space.Headroom;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when space is overcommitted, filling up or soon full, and writes the texts of these
 * alerts. Does no I/O.
 */
final class SpaceRules {
  private static final Duration SOON = Duration.ofDays(7);

  /** An alert's text may be this old, so a shorter time could be over when it is read. */
  private static final Duration SHORTEST = Duration.ofMinutes(1);

  private static final String SERVER_SPACE_ADVICE =
      "; delete snapshots or volumes, run fstrim on the hosts, or add space. If other servers have"
          + " free space, the planner moves data there in the mode full ('sandrift balance status')";

  private static final String DISK_SPACE_ADVICE =
      "; add a disk of that class, free space there, or give volumes another class with 'sandrift"
          + " volume set --disk-class'. Once it is full, copies go to other disks, which may be"
          + " slower";

  private SpaceRules() {}

  /**
   * Checks the cluster for overcommitment, and also single servers, because one full disk stops
   * writes even if other disks have free space.
   */
  static Optional<Finding> overcommit(
      Map<ServerId, Space> servers, long promisedBytes, int allowedPercent) {
    Space total = Space.total(servers.values(), promisedBytes);
    if (total.provisionedPercent() > allowedPercent) {
      return Optional.of(overcommit("the cluster", total, "add space"));
    }
    return servers.entrySet().stream()
        .filter(server -> server.getValue().provisionedPercent() > allowedPercent)
        .max(Comparator.comparingDouble(server -> server.getValue().provisionedPercent()))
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
                Math.ceil(space.provisionedPercent()),
                remedy));
  }

  static Optional<Finding> filling(ServerId server, Space space) {
    AlertType type =
        space.fullness().isAbove(Level.FULL) ? AlertType.STORE_FULL : AlertType.STORE_FILLING;
    return filling("server " + server, space, type, SERVER_SPACE_ADVICE);
  }

  /**
   * @param where names a class of disks, or a disk, at a server that has other space
   */
  static Optional<Finding> filling(String where, Space space) {
    return filling(where, space, AlertType.STORE_FILLING, DISK_SPACE_ADVICE);
  }

  private static Optional<Finding> filling(
      String where, Space space, AlertType type, String remedy) {
    Fullness fullness = space.fullness();
    return fullness.isAbove(Level.FILLING)
        ? Optional.of(
            new Finding(
                type, "%s is %.0f %% full%s".formatted(where, 100 * fullness.share(), remedy)))
        : Optional.empty();
  }

  /** Whether an alert of filling names a class or a disk, and not its whole server. */
  static boolean isOfAPart(Alert filling) {
    return !filling.summary().startsWith("server ");
  }

  /** Finds a class of disks to which more is pinned than it has. */
  static Optional<Finding> overcommit(String where, Space space, int allowedPercent) {
    return space.provisionedPercent() > allowedPercent
        ? Optional.of(
            new Finding(
                AlertType.OVERCOMMITTED,
                ("%s has %s of space, but the volumes that are pinned to it may grow to %s there (%.0f %%), and then"
                        + " leave their class; add a disk of that class, or accept it by raising store.overcommit")
                    .formatted(
                        where,
                        new ByteSize(space.capacityBytes()),
                        new ByteSize(space.promisedBytes()),
                        Math.ceil(space.provisionedPercent()))))
        : Optional.empty();
  }

  /** Warns once nine tenths of the safe space are written. */
  static Optional<Finding> unsafe(Headroom headroom, long writtenBytes, ClusterSpace space) {
    long safe = headroom.safeBytes().orElse(Long.MAX_VALUE);
    return safe >= writtenBytes / 9
        ? Optional.empty()
        : Optional.of(
            unsafe(
                safe,
                "the other servers lack the free space to rebuild the copies",
                largest(space)));
  }

  /** The same where the free space suffices in all, but not on single disks. */
  static Optional<Finding> unfit(ServerId server, long safeBytes, long writtenBytes) {
    return safeBytes >= writtenBytes / 9
        ? Optional.empty()
        : Optional.of(
            unsafe(
                safeBytes,
                "the other servers' disks lack the free space to rebuild each whole partition",
                server));
  }

  private static Finding unsafe(long safe, String lack, ServerId server) {
    String when = safe > 0 ? "once hosts have written " + new ByteSize(safe) + " more," : "already";
    String words =
        "%s %s of server %s; add space or free some."
            + " 'sandrift cluster capacity --without %<s' shows what its loss would do";
    return new Finding(AlertType.SAFE_SPACE_LOW, words.formatted(when, lack, server));
  }

  private static ServerId largest(ClusterSpace space) {
    return Collections.max(
            new TreeMap<>(space.servers()).entrySet(),
            Comparator.comparingLong(each -> each.getValue().fullness().capacityBytes()))
        .getKey();
  }

  static Finding noSpace(ServerId server) {
    return new Finding(
        AlertType.STORE_FULL,
        "server "
            + server
            + " has no space for volumes; check 'sandrift disk list', and whether other files fill its disks");
  }

  static Optional<Finding> fullSoon(ServerId server, Space space, Forecast forecast) {
    return fullSoon("server " + server, space, forecast, SERVER_SPACE_ADVICE);
  }

  static Optional<Finding> fullSoon(String where, Space space, Forecast forecast) {
    return fullSoon(where, space, forecast, DISK_SPACE_ADVICE);
  }

  private static Optional<Finding> fullSoon(
      String where, Space space, Forecast forecast, String remedy) {
    if (forecast.isTooEarlyFor(space)) {
      return Optional.empty();
    }
    // What is full has its own alert, and the rate that filled it says nothing any more.
    if (space.fullness().isAbove(Level.FULL)) {
      return Optional.empty();
    }
    return forecast
        .fullIn()
        .filter(time -> forecast.isReliable() && time.compareTo(SOON) < 0)
        .map(
            time ->
                new Finding(
                    AlertType.STORE_FULL_SOON,
                    "%s will be full in about %s, at the rate of the last %s%s"
                        .formatted(
                            where,
                            Words.rounded(time.compareTo(SHORTEST) < 0 ? SHORTEST : time),
                            Words.rounded(forecast.basis()),
                            remedy)));
  }
}
