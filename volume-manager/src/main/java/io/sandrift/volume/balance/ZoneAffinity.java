package io.sandrift.volume.balance;

import io.sandrift.volume.balance.PlannedLayout.Copy;
import io.sandrift.volume.balance.PlannedLayout.Disk;
import io.sandrift.volume.balance.PlannedLayout.Partition;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.balance.ServerReport.InZone;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps reads within one zone (failure domain): when all sessions of a lineage (a volume with its
 * snapshots and clones) are in one zone, it moves the primary roles to the replicas in that zone.
 * That copies no data, so it needn't wait for moves or repairs. Times are in seconds. Used by one
 * thread.
 *
 * <p>Sessions of snapshots don't count. The planner doesn't hand these roles to another zone to
 * even out reads.
 */
final class ZoneAffinity {

  /** How long all sessions must have been served in one zone before the primary roles follow. */
  private static final double MIN_STAY_SECONDS = 60;

  /** A lineage follows its sessions at most once in this time. */
  private static final double COOLDOWN_SECONDS = 600;

  /** A report lists all its replicas of up to this many lineages, and must fit into one message. */
  private static final int MAX_LISTED_LINEAGES = 6;

  private static final class Stay {
    String zone = "";
    double seconds;
    double seenAt;
    boolean isMisplaced;

    /** Whether roles have been handed to this zone, and some have yet to follow. */
    boolean isUnfinished;

    double cooldownUntil;
    double adviceAt;
    double retryAt;
    double retry;

    void note(InZone use, double now) {
      isMisplaced = use.ledOutside() > 0;
      if (!use.name().equals(zone) || !isMisplaced) {
        isUnfinished = false;
        retryAt = now;
        retry = PlannerRun.SETTLE_SECONDS;
      }
      seconds =
          use.name().equals(zone) ? seconds + Math.min(PlannerRun.SETTLE_SECONDS, now - seenAt) : 0;
      zone = use.name();
      seenAt = now;
    }

    boolean isDue(PlannerRun run) {
      return isMisplaced
          && seconds >= MIN_STAY_SECONDS
          && seenAt >= run.now
          && retryAt <= run.now
          && (isUnfinished || cooldownUntil <= run.now)
          && (run.allows(ActionKind.LEAD) || adviceAt <= run.now);
    }

    /** Roles that can't follow yet are tried ever more rarely. */
    void searched(double now) {
      retryAt = now + retry;
      retry = Math.min(COOLDOWN_SECONDS, 2 * retry);
    }
  }

  private static final InZone NOWHERE = new InZone("", 0);

  private final Map<VolumeId, Stay> stays = new LinkedHashMap<>();
  private List<VolumeId> wanted = List.of();

  /** The lineages whose replicas the next reports are to list in full. */
  List<VolumeId> wanted() {
    return wanted;
  }

  /** Returns the zone of each lineage that is used from just one. */
  Map<VolumeId, String> note(PlannerRun run) {
    Map<VolumeId, InZone> uses = new LinkedHashMap<>();
    for (ServerReport report : run.survey.reports()) {
      for (VolumeLoad volume : report.volumes()) {
        Mount mount = volume.mount();
        if (mount != null && mount.sessions() > 0) {
          uses.merge(
              volume.lineage(),
              mount.zone() == null ? NOWHERE : mount.zone(),
              (one, other) -> one.name().equals(other.name()) ? one : NOWHERE);
        }
      }
    }
    Map<VolumeId, String> zones = new HashMap<>();
    uses.forEach(
        (lineage, use) -> {
          stays.computeIfAbsent(lineage, first -> new Stay()).note(use, run.now);
          if (!use.equals(NOWHERE)) {
            zones.put(lineage, use.name());
          }
        });
    stays.values().removeIf(stay -> run.now - stay.seenAt > COOLDOWN_SECONDS);
    return zones;
  }

  /**
   * @param others the other moves of this run, whose partitions are left alone
   */
  List<ReplicaMove> next(Set<DiskOrServer> slow, List<ReplicaMove> others, PlannerRun run) {
    List<ReplicaMove> shifts = new ArrayList<>();
    if (!wanted.isEmpty()) {
      PlannedLayout layout = new PlannedLayout(run.survey, slow, Map.of());
      Set<Partition> taken =
          others.stream().map(shift -> Partition.of(shift.copy())).collect(Collectors.toSet());
      for (VolumeId lineage : wanted) {
        Stay stay = stays.get(lineage);
        if (stay != null && stay.isDue(run)) {
          shifts.addAll(logAndFilter(stay, search(lineage, stay.zone, layout, taken), run));
        }
      }
    }
    wanted =
        stays.entrySet().stream()
            .filter(each -> each.getValue().isDue(run))
            .sorted(Comparator.comparingDouble(each -> each.getValue().retryAt))
            .limit(MAX_LISTED_LINEAGES)
            .map(Map.Entry::getKey)
            .toList();
    return shifts;
  }

  /**
   * Plans the handovers. Where a partition has several replicas in the zone, the roles are spread
   * evenly over them.
   */
  private static List<ReplicaMove> search(
      VolumeId lineage, String zone, PlannedLayout layout, Set<Partition> taken) {
    List<ReplicaMove> shifts = new ArrayList<>();
    Map<Disk, Integer> given = new HashMap<>();
    for (Disk from : layout.disks) {
      for (Copy copy : from.copies) {
        if (copy.load().lineage().equals(lineage)
            && copy.load().settled()
            && copy.load().replicas().get(0).equals(from.server())
            && !layout.zone(from.server()).equals(zone)
            && !taken.contains(Partition.of(copy.load()))) {
          layout.holders(copy).stream()
              .filter(to -> to.takesCopies && layout.zone(to.server()).equals(zone))
              .min(Comparator.comparing(to -> given.getOrDefault(to, 0)))
              .ifPresent(
                  to -> {
                    given.merge(to, 1, Integer::sum);
                    shifts.add(
                        new ReplicaMove(
                            copy.load(), from.report.part(), to.report.part(), Goal.LEAD));
                  });
        }
      }
    }
    return shifts;
  }

  /** Logs the decision, and returns the moves if the mode allows them. */
  private static List<ReplicaMove> logAndFilter(
      Stay stay, List<ReplicaMove> shifts, PlannerRun run) {
    stay.searched(run.now);
    if (shifts.isEmpty()) {
      return shifts;
    }
    run.decide(
        ActionKind.LEAD,
        MoveScheduler.action(Goal.LEAD, shifts),
        "all its sessions are in the zone " + stay.zone + ", where its reads then stay",
        shifts.get(0).copy().volume().value());
    if (!run.allows(ActionKind.LEAD)) {
      stay.adviceAt = run.now + COOLDOWN_SECONDS;
      return List.of();
    }
    stay.cooldownUntil = stay.isUnfinished ? stay.cooldownUntil : run.now + COOLDOWN_SECONDS;
    stay.isUnfinished = true;
    return shifts;
  }
}
