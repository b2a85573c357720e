package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.HomeServer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks on which server each volume's sessions stay, and decides when its primaries are to be gathered on that server, or striped again. Sessions move within seconds, and data at most once a day, so neither chases the other. Times are in seconds. Used by one thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class SessionStays {

  private static final double LONG_STAY = (double) HomeServer.LONG_STAY.toSeconds();

  /** Longer than a clone for a backup or a test usually lives. */
  private static final double BEFORE_STRIPING = 20 * 60;

  private static final double DAY = 24 * 3600;

  /** A volume that does less isn't worth copying, unless its user has asked for it. */
  private static final double LEAST_IOPS = 20;

  /** What is known of one lineage since its locality was last set. */
  static final class Stay {
    final VolumeId lineage;
    final Locality locality;

    /** The server of its only session; null if it is to be striped. */
    @Nullable ServerId server;

    private double seconds;
    private double seenAt;
    private boolean hasLasted;
    private boolean isMisplaced;
    private boolean isAtHome;
    private int ledElsewhere;

    /** Whether it has had a home, which {@link ZoneStays} may have dissolved since. */
    private boolean hadHome;

    /** Whether data have moved for this stay. */
    private boolean hasBegun;

    private double movedAt = Double.NEGATIVE_INFINITY;
    private @Nullable ServerId movedTo;
    private double restsUntil;
    private double retry = Round.PATIENCE_SECONDS;

    private Stay(VolumeId lineage, Locality locality, double now) {
      this.lineage = lineage;
      this.locality = locality;
      this.seenAt = now;
    }

    private void note(@Nullable ServerId at, Mount mount, double iops, Round round) {
      if (!Objects.equals(at, server)) {
        server = at;
        seconds = 0;
        hasLasted = false;
        hasBegun = false;
        ledElsewhere = mount.ledElsewhere();
      }
      if (!round.survey.isMoving()) {
        if (at != null && mount.ledElsewhere() > ledElsewhere) {
          // Heat, space, a repair or an administrator has taken primaries away, and goes first.
          restsUntil = round.now + DAY;
        }
        ledElsewhere = mount.ledElsewhere();
      }
      hadHome |= mount.zone() != null && mount.homeServer() != null;
      double patience = patience(mount.homeServer());
      if (iops >= LEAST_IOPS || patience < LONG_STAY) {
        seconds += Math.min(Round.PATIENCE_SECONDS, round.now - seenAt);
      }
      seenAt = round.now;
      hasLasted = seconds >= patience;
      isAtHome = at != null && at.equals(mount.homeServer());
      isMisplaced = at == null ? mount.homeServer() != null || hasBegun : mount.ledElsewhere() > 0;
    }

    private double patience(@Nullable ServerId home) {
      if (locality == Locality.SHARED) {
        return BEFORE_STRIPING;
      }
      boolean isFirstHome = server != null && (home == null ? !hadHome : home.equals(server));
      return locality == Locality.LOCAL && isFirstHome ? Round.PATIENCE_SECONDS : LONG_STAY;
    }

    /** A search that finds no moves is repeated ever more rarely. */
    void searched(boolean hasFound, double now) {
      hasBegun = hasFound;
      if (hasFound) {
        movedAt = now;
        movedTo = server;
        retry = Round.PATIENCE_SECONDS;
      } else {
        restsUntil = now + retry;
        retry = Math.min(DAY, 2 * retry);
      }
    }

    private boolean isDue(double now) {
      return hasLasted
          && isMisplaced
          && seenAt >= now
          && restsUntil <= now
          && (Objects.equals(server, movedTo) || now >= movedAt + DAY);
    }

    String reason() {
      if (server != null) {
        return "its only session is at " + server + ", which then forwards no reads";
      }
      return locality == Locality.SHARED
          ? "it has linked clones or is multipath, so it is striped"
          : "several sessions share it, so it is striped";
    }
  }

  private record Use(ServerId server, Mount mount, int sessions, double iops) {
    Use plus(Use other) {
      return new Use(server, mount, sessions + other.sessions, iops + other.iops);
    }
  }

  private final Map<VolumeId, Stay> stays = new HashMap<>();

  void note(Round round) {
    Map<VolumeId, Use> uses = new HashMap<>();
    for (ServerReport report : round.survey.reports()) {
      for (VolumeLoad volume : report.volumes()) {
        Mount mount = volume.mount();
        if (mount != null && mount.sessions() > 0) {
          uses.merge(
              volume.lineage(),
              new Use(report.server(), mount, mount.sessions(), volume.iops()),
              Use::plus);
        }
      }
    }
    uses.forEach((lineage, use) -> note(lineage, use, round));
    stays.values().removeIf(stay -> round.now - stay.seenAt > DAY);
  }

  private void note(VolumeId lineage, Use use, Round round) {
    Locality locality = use.mount.locality();
    if (locality == Locality.STRIPED) {
      stays.remove(lineage);
      return;
    }
    Stay stay = stays.get(lineage);
    if (stay == null || stay.locality != locality) {
      Stay former = stay;
      stay = new Stay(lineage, locality, round.now);
      if (former != null && (former.locality == Locality.SHARED || locality == Locality.SHARED)) {
        // Clones that come and go must not move the data each time.
        stay.movedAt = former.movedAt;
      }
      stays.put(lineage, stay);
    }
    boolean isAlone = use.sessions == 1 && locality != Locality.SHARED;
    stay.note(isAlone ? use.server : null, use.mount, use.iops, round);
  }

  /** The volume in use whose data are to move next. One is finished before another begins. */
  Optional<Stay> due(double now) {
    return stays.values().stream()
        .filter(stay -> stay.isDue(now))
        .min(
            Comparator.comparing((Stay stay) -> !stay.hasBegun)
                .thenComparingDouble(stay -> stay.restsUntil));
  }

  /** Whether a lineage's only session has settled at this server. */
  boolean isAt(VolumeId lineage, ServerId server) {
    Stay stay = stays.get(lineage);
    return stay != null
        && server.equals(stay.server)
        && (stay.hasLasted || stay.isAtHome || stay.locality == Locality.LOCAL);
  }
}
