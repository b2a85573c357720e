package io.sandrift.volume.balance;

import static io.sandrift.volume.balance.SessionStay.DAY;

import io.sandrift.load.link.Following;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.LocalityOutlook.Obstacle;
import io.sandrift.volume.balance.LocalitySearch.Inventory;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules for when one lineage (a volume with its snapshots and clones) follows its session:
 * first its primary roles, and then its copies. Also says when a shared lineage is striped again.
 * Times are in seconds. Used by one thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class FollowedVolume {

  /** Longer than a guest's migration takes, or a clone for a backup or a test usually lives. */
  private static final double BEFORE_STRIPING = 20 * 60;

  /** Sessions that do less together don't load a home server. */
  private static final double MIN_IOPS_FOR_STRIPING = 20;

  /** So little is copied for an idle host too, since it would cost more once the host works. */
  private static final long NEARLY_EMPTY_BYTES = 64L << 20;

  /** In one day, locality moves this many copies for each partition. */
  private static final int MAX_COPIES_A_DAY = 3;

  /** Client distribution can't count on primaries that follow later than this. */
  private static final double PROMPT_SECONDS = 60;

  private static final double INVENTORY_VALID_SECONDS = 600;

  /** A search that finds nothing is repeated ever more rarely. */
  private static final class Retry {
    /** Long enough for the reports to show the last handovers. */
    private static final double FIRST_SECONDS = 4;

    private static final double MAX_SECONDS = 600;

    private double at = Double.NEGATIVE_INFINITY;
    private double seconds = FIRST_SECONDS;

    void postpone(double now) {
      at = now + seconds;
      seconds = Math.min(MAX_SECONDS, 2 * seconds);
    }

    void reset() {
      at = Double.NEGATIVE_INFINITY;
      seconds = FIRST_SECONDS;
    }
  }

  private record Batch(double at, int copies) {}

  final VolumeId lineage;
  final SessionStay stay = new SessionStay();
  private final Retry handovers = new Retry();
  private final Retry copying = new Retry();

  /** The partitions whose role has left a full link in this stay. None does so twice. */
  final Set<Integer> handedOff = new HashSet<>();

  private final Deque<Batch> batches = new ArrayDeque<>();
  private Mount mount;
  private @Nullable Inventory inventory;
  private double searchedAt = Double.NEGATIVE_INFINITY;
  private @Nullable Obstacle found;

  /** {@link Mount#ledElsewhere} when nothing last moved; null if that was before this stay. */
  private @Nullable Integer ledElsewhere;

  private double overruledUntil = Double.NEGATIVE_INFINITY;
  private double stripedUntil = Double.NEGATIVE_INFINITY;

  /** Whether locality has left its primaries uneven, even if that makes no home server. */
  private boolean isUneven;

  FollowedVolume(VolumeId lineage, Mount mount) {
    this.lineage = lineage;
    this.mount = mount;
  }

  /**
   * @param at the server of its only session; null if it is shared
   */
  void note(@Nullable ServerId at, VolumeLoad load, Mount now, PlannerRun run) {
    boolean isSetAnew = now.locality() != mount.locality();
    if (isSetAnew && now.locality() != Locality.SHARED && mount.locality() != Locality.SHARED) {
      overruledUntil = Double.NEGATIVE_INFINITY;
      stripedUntil = Double.NEGATIVE_INFINITY;
    }
    mount = now;
    if (stay.note(at, load, now, run) || isSetAnew) {
      handovers.reset();
      copying.reset();
      handedOff.clear();
      found = null;
      ledElsewhere = null;
    }
    if (at != null && ledElsewhere != null && now.ledElsewhere() > ledElsewhere) {
      // Heat, space, a repair or an administrator has taken primaries away, and goes first.
      overruledUntil = run.now + DAY;
    }
    if (!run.survey.isMoving()) {
      ledElsewhere = now.ledElsewhere();
    }
    batches.removeIf(batch -> batch.at < run.now - DAY);
  }

  Locality locality() {
    return mount.locality();
  }

  int partitions() {
    return mount.partitions();
  }

  double searchedAt() {
    return searchedAt;
  }

  void noteInventory(Inventory now) {
    inventory = now;
  }

  void noteSearch(double now) {
    searchedAt = now;
  }

  boolean needsInventory(double now) {
    return stay.server() != null
        && locality() != Locality.STRIPED
        && now - searchedAt
            >= (inventory == null ? PlannerRun.SETTLE_SECONDS : INVENTORY_VALID_SECONDS);
  }

  /**
   * Whether primary roles are to be handed over, so many seconds from now. A striped volume, or one
   * on hard disks, has that done only for a full link.
   */
  boolean isHandoverDue(double in, PlannerRun run) {
    boolean needsFullLink =
        locality() == Locality.STRIPED || (inventory != null && inventory.isOnHardDisks());
    boolean hasRolesToHand =
        locality() == Locality.STRIPED
            ? mount.ledElsewhere() > 0
                && stay.iops() > 0
                && !run.survey.plannedByHand().contains(lineage)
            : mount.ledElsewhere() > mount.missing();
    return stay.server() != null
        && hasRolesToHand
        && (!needsFullLink || run.survey.hasFullLink())
        && stay.hasLastedIn(in)
        && !isHeld(run)
        && run.now + in >= handovers.at
        && run.allows(ActionKind.LEAD);
  }

  /** Whether copies are to be gathered or striped, so many seconds from now. */
  boolean isCopyingDue(double in, PlannerRun run) {
    if (run.now + in < copying.at || locality() == Locality.STRIPED) {
      return false;
    }
    if (stay.server() != null) {
      return mount.missing() > 0 && obstacle(in, run) == null;
    }
    return (mount.homeServer() != null || isUneven)
        && stay.seconds() >= BEFORE_STRIPING
        && (locality() == Locality.SHARED || stay.iops() >= MIN_IOPS_FOR_STRIPING)
        && run.allows(ActionKind.MOVE)
        && copiesLeftToday() > 0;
  }

  /** Whether only its size, as last counted, keeps it from being copied. */
  boolean isWaitingToRepay(PlannerRun run) {
    return mount.missing() > 0 && obstacle(0, run) == Obstacle.NOT_REPAID;
  }

  private @Nullable Obstacle obstacle(double in, PlannerRun run) {
    Obstacle lasting = lastingObstacle(run);
    if (lasting != null) {
      return lasting;
    } else if (!stay.hasLastedIn(in)) {
      return Obstacle.SHORT_STAY;
    }
    boolean isAskedFor = locality() == Locality.LOCAL && stay.changes() == 0;
    return isAskedFor || isRepaidBy(stay.expectedBytes()) ? null : Obstacle.NOT_REPAID;
  }

  /** An obstacle that the session would meet at any server. */
  private @Nullable Obstacle lastingObstacle(PlannerRun run) {
    if (locality() == Locality.STRIPED) {
      return Obstacle.STRIPED;
    } else if (stay.server() == null || run.now < stripedUntil) {
      return Obstacle.SHARED;
    } else if (!run.allows(ActionKind.MOVE)) {
      return Obstacle.MODE;
    } else if (run.now < overruledUntil) {
      return Obstacle.OVERRULED;
    } else if (inventory != null && isKeptStriped()) {
      return inventory.isOnHardDisks() ? Obstacle.HARD_DISKS : Obstacle.WEIGHTS;
    } else if (!run.survey.isFullyReplicated()) {
      return Obstacle.REPAIR;
    }
    return copiesLeftToday() > 0 ? null : Obstacle.DAILY_LIMIT;
  }

  private boolean isHeld(PlannerRun run) {
    return run.now < Math.max(overruledUntil, stripedUntil);
  }

  private boolean isKeptStriped() {
    return inventory != null
        && (inventory.isOnHardDisks() || (inventory.isWeighted() && locality() != Locality.LOCAL));
  }

  /**
   * By {@link io.sandrift.load.link.LinkCost}, each byte that is read or written crosses the
   * network once more if the session's server lacks its partition. So copying a partition is repaid
   * once the session has read and written as much as the volume holds.
   */
  private boolean isRepaidBy(double sessionBytes) {
    return inventory == null || inventory.bytes() <= sessionBytes + NEARLY_EMPTY_BYTES;
  }

  int copiesLeftToday() {
    return MAX_COPIES_A_DAY * partitions() - batches.stream().mapToInt(Batch::copies).sum();
  }

  void handedOver(int roles, double now) {
    isUneven |= roles > 0 && locality() != Locality.STRIPED;
    handovers.postpone(now);
  }

  /**
   * @param obstacle why the search has found no moves; null if it has
   */
  void gathered(int copies, @Nullable Obstacle obstacle, double now) {
    found = obstacle;
    isUneven |= copies > 0;
    noteBatch(copies, copies > 0, now);
  }

  void striped(int copies, boolean hasFoundMoves, double now) {
    isUneven = hasFoundMoves;
    if (hasFoundMoves) {
      // Clones and sessions that come and go must not move the data each time.
      stripedUntil = now + DAY;
    }
    noteBatch(copies, hasFoundMoves, now);
  }

  private void noteBatch(int copies, boolean hasFoundMoves, double now) {
    if (hasFoundMoves) {
      batches.add(new Batch(now, copies));
      copying.reset();
    } else {
      copying.postpone(now);
    }
  }

  /** Whether this server is its home server, or is becoming that. */
  boolean belongsAt(ServerId server) {
    return locality() != Locality.STRIPED
        && server.equals(stay.server())
        && (server.equals(mount.homeServer()) || (stay.hasLastedIn(0) && !isKeptStriped()));
  }

  LocalityOutlook outlook(PlannerRun run) {
    if (stay.server() == null) {
      return new LocalityOutlook(null, Obstacle.SHARED, Following.NOTHING);
    } else if (mount.missing() == 0) {
      return new LocalityOutlook(0L, null, following(run));
    }
    Obstacle obstacle = obstacle(0, run);
    return new LocalityOutlook(
        inventory == null ? null : inventory.bytes() / partitions() * mount.missing(),
        obstacle == null ? found : obstacle,
        following(run));
  }

  private Following following(PlannerRun run) {
    if (!run.allows(ActionKind.LEAD)
        || isHeld(run)
        || SessionStay.requiredSeconds(stay.changes() + 1) > PROMPT_SECONDS
        || (locality() == Locality.STRIPED && run.survey.plannedByHand().contains(lineage))) {
      return Following.NOTHING;
    }
    return lastingObstacle(run) == null
            && found != Obstacle.NO_SPACE
            && isRepaidBy(stay.expectedBytesAfterAMove())
        ? Following.COPIES
        : Following.PRIMARIES;
  }

  /** Why its roles or copies move, for the planner's log. */
  String reason() {
    if (stay.server() == null) {
      return locality() == Locality.SHARED
          ? "it has linked clones or is multipath, so it is striped"
          : "several sessions share it, so it is striped";
    }
    return locality() == Locality.STRIPED
        ? "that takes traffic off a full link"
        : "its only session is at " + stay.server() + ", which then forwards less";
  }
}
