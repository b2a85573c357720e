package io.sandrift.volume.balance;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The data planner's persistent state: its mode, the slow disks and servers, and its latest
 * decisions. It is stored in ZooKeeper as JSON, so that a new master continues from it.
 *
 * @param mode null until an administrator or a new cluster sets one
 * @param allowsAside whether a slow copy may be set aside although only one other is in sync
 * @param decisions the latest, the newest first
 */
public record BalanceState(
    @Nullable BalanceMode mode,
    boolean allowsAside,
    List<SlowPart> slow,
    List<PlannerDecision> decisions) {

  public static final BalanceState EMPTY = new BalanceState(null, false, List.of(), List.of());

  /** A partition's replica on a slow disk or server. */
  public record Copy(VolumeId lineage, int partition) {}

  /**
   * A disk or server that was found slow.
   *
   * @param standing NORMAL while the planner only advises; ASIDE only while {@code aside} lists
   *     replicas
   * @param speed the speed that its probe measured
   * @param holdSeconds for how long it counts as slow at least
   * @param shedsSessions whether it is a server that hands over its sessions
   * @param leaving how many of its copies are being replaced
   * @param aside those of them that may be taken out of their in-sync sets meanwhile
   */
  public record SlowPart(
      DiskOrServer part,
      Standing standing,
      String reason,
      Instant since,
      double speed,
      int holdSeconds,
      boolean shedsSessions,
      int leaving,
      List<Copy> aside) {

    /** Earlier versions stored no list, and meant all copies by ASIDE. That now sets none aside. */
    public SlowPart {
      aside = List.copyOf(Objects.requireNonNullElse(aside, List.of()));
      if (standing != Standing.NORMAL) {
        standing = aside.isEmpty() ? Standing.AVOIDED : Standing.ASIDE;
      }
    }

    /** A part that keeps its copies and its sessions. */
    public SlowPart(
        DiskOrServer part,
        Standing standing,
        String reason,
        Instant since,
        double speed,
        int holdSeconds) {
      this(part, standing, reason, since, speed, holdSeconds, false, 0, List.of());
    }

    /** The standing of one copy that is on this part. */
    public Standing standingOf(VolumeId lineage, int partition) {
      return standing == Standing.ASIDE && !aside.contains(new Copy(lineage, partition))
          ? Standing.AVOIDED
          : standing;
    }

    /** What is wrong, what is being done, and what to do. */
    public String inWords() {
      // A server whose process stalls has no speed, and its network isn't at fault.
      String ofServer = speed == 0 ? "check its machine" : "check its network and its machine";
      String advice = part.namesADisk() ? "check or replace it" : ofServer;
      return "%s is slow: %s; %s; %s".formatted(part.inWords(), reason, remedy(), advice);
    }

    /** What is being done about it now. */
    public String remedy() {
      if (standing == Standing.NORMAL) {
        return "it is used as before, since the planner only advises (see 'sandrift balance set')";
      }
      String reads =
          (shedsSessions ? "it hands over its sessions, and " : "")
              + "faster copies answer its reads where there are any";
      if (leaving == 0) {
        return reads + "; its copies still get every write";
      }
      return "%s; %d of its copies %s being replaced, %s"
          .formatted(
              reads,
              leaving,
              leaving == 1 ? "is" : "are",
              aside.isEmpty()
                  ? "with no write left out until then"
                  : aside.size() + " set aside meanwhile unless --min-in-sync forbids it");
    }

    /** Returns this part with another standing, keeping all its replicas and sessions. */
    SlowPart as(Standing other) {
      return new SlowPart(part, other, reason, since, speed, holdSeconds);
    }

    SlowPart withShedding(boolean sheds, int copies, List<Copy> left) {
      return new SlowPart(part, standing, reason, since, speed, holdSeconds, sheds, copies, left);
    }
  }

  public BalanceState {
    slow = List.copyOf(slow);
    decisions = List.copyOf(decisions);
  }

  /** Also ends the standings that the mode doesn't allow, so that this needs no master. */
  public BalanceState with(BalanceMode other) {
    List<SlowPart> kept =
        switch (other) {
          case OFF -> List.of();
          case ADVISE -> slow.stream().map(part -> part.as(Standing.NORMAL)).toList();
          case ROLES -> slow.stream().map(part -> part.as(Standing.AVOIDED)).toList();
          case FULL -> slow;
        };
    return new BalanceState(other, allowsAside, kept, decisions);
  }

  /**
   * Allows or forbids setting a replica aside when only one other is in sync. Forbidding it also
   * brings back the replicas that are aside, so that this needs no master.
   */
  public BalanceState allowingAside(boolean allows) {
    List<SlowPart> kept =
        allows || !allowsAside
            ? slow
            : slow.stream()
                .map(part -> part.withShedding(part.shedsSessions, part.leaving, List.of()))
                .toList();
    return new BalanceState(mode, allows, kept, decisions);
  }

  /**
   * Whether a copy that is listed as aside may be out of the in-sync set. Its primary asks this all
   * the time, so a copy that is needed returns without the master.
   *
   * @param others how many copies are in sync without it
   */
  public boolean allowsAsideWith(int others) {
    return others >= (allowsAside ? 1 : 2);
  }

  BalanceState next(List<SlowPart> parts, List<PlannerDecision> log) {
    return new BalanceState(mode, allowsAside, parts, log);
  }
}
