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
 * Decides when the primaries of a volume's partitions should be gathered on the server that has its
 * iSCSI session, and when they should be spread over several servers again. For this it tracks how
 * long each volume's sessions stay on one server. Sessions move within seconds, and data at most
 * once a day, so neither chases the other. Times are in seconds. Used by one thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class SessionLocality {

  private static final double LONG_STAY = (double) HomeServer.LONG_STAY.toSeconds();

  /** Longer than a clone for a backup or a test usually lives. */
  private static final double BEFORE_STRIPING = 20 * 60;

  private static final double DAY = 24 * 3600;

  /** A volume that does less isn't worth copying, unless its user has asked for it. */
  private static final double MIN_IOPS = 20;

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

    /** Whether it has had a home, which {@link ZoneAffinity} may have dissolved since. */
    private boolean hadHome;

    /** Whether data have moved for this stay. */
    private boolean hasBegun;

    private double movedAt = Double.NEGATIVE_INFINITY;
    private @Nullable ServerId movedTo;
    private double pausedUntil;
    private double retry = PlannerRun.SETTLE_SECONDS;

    private Stay(VolumeId lineage, Locality locality, double now) {
      this.lineage = lineage;
      this.locality = locality;
      this.seenAt = now;
    }

    private void note(@Nullable ServerId at, Mount mount, double iops, PlannerRun run) {
      if (!Objects.equals(at, server)) {
        server = at;
        seconds = 0;
        hasLasted = false;
        hasBegun = false;
        ledElsewhere = mount.ledElsewhere();
      }
      if (!run.survey.isMoving()) {
        if (at != null && mount.ledElsewhere() > ledElsewhere) {
          // Heat, space, a repair or an administrator has taken primaries away, and goes first.
          pausedUntil = run.now + DAY;
        }
        ledElsewhere = mount.ledElsewhere();
      }
      hadHome |= mount.zone() != null && mount.homeServer() != null;
      double requiredStaySeconds = requiredStaySeconds(mount.homeServer());
      if (iops >= MIN_IOPS || requiredStaySeconds < LONG_STAY) {
        seconds += Math.min(PlannerRun.SETTLE_SECONDS, run.now - seenAt);
      }
      seenAt = run.now;
      hasLasted = seconds >= requiredStaySeconds;
      isAtHome = at != null && at.equals(mount.homeServer());
      isMisplaced = at == null ? mount.homeServer() != null || hasBegun : mount.ledElsewhere() > 0;
    }

    private double requiredStaySeconds(@Nullable ServerId home) {
      if (locality == Locality.SHARED) {
        return BEFORE_STRIPING;
      }
      boolean isFirstHome = server != null && (home == null ? !hadHome : home.equals(server));
      return locality == Locality.LOCAL && isFirstHome ? PlannerRun.SETTLE_SECONDS : LONG_STAY;
    }

    /** A search that finds no moves is repeated ever more rarely. */
    void searched(boolean hasFound, double now) {
      hasBegun = hasFound;
      if (hasFound) {
        movedAt = now;
        movedTo = server;
        retry = PlannerRun.SETTLE_SECONDS;
      } else {
        pausedUntil = now + retry;
        retry = Math.min(DAY, 2 * retry);
      }
    }

    private boolean isDue(double now) {
      return hasLasted
          && isMisplaced
          && seenAt >= now
          && pausedUntil <= now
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

  void note(PlannerRun run) {
    Map<VolumeId, Use> uses = new HashMap<>();
    for (ServerReport report : run.survey.reports()) {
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
    uses.forEach((lineage, use) -> note(lineage, use, run));
    stays.values().removeIf(stay -> run.now - stay.seenAt > DAY);
  }

  private void note(VolumeId lineage, Use use, PlannerRun run) {
    Locality locality = use.mount.locality();
    if (locality == Locality.STRIPED) {
      stays.remove(lineage);
      return;
    }
    Stay stay = stays.get(lineage);
    if (stay == null || stay.locality != locality) {
      Stay former = stay;
      stay = new Stay(lineage, locality, run.now);
      if (former != null && (former.locality == Locality.SHARED || locality == Locality.SHARED)) {
        // Clones that come and go must not move the data each time.
        stay.movedAt = former.movedAt;
      }
      stays.put(lineage, stay);
    }
    boolean isAlone = use.sessions == 1 && locality != Locality.SHARED;
    stay.note(isAlone ? use.server : null, use.mount, use.iops, run);
  }

  /** The volume in use whose data are to move next. One is finished before another begins. */
  Optional<Stay> due(double now) {
    return stays.values().stream()
        .filter(stay -> stay.isDue(now))
        .min(
            Comparator.comparing((Stay stay) -> !stay.hasBegun)
                .thenComparingDouble(stay -> stay.pausedUntil));
  }

  /** Whether a lineage's only session has settled at this server. */
  boolean isAt(VolumeId lineage, ServerId server) {
    Stay stay = stays.get(lineage);
    return stay != null
        && server.equals(stay.server)
        && (stay.hasLasted || stay.isAtHome || stay.locality == Locality.LOCAL);
  }
}
