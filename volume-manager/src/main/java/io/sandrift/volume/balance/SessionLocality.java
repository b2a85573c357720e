package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.LocalityOutlook.Obstacle;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ReplicaMove.Goal;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Lets the data of all volumes follow their sessions, by the cheapest step first. It chooses the
 * lineages that the servers are to list, and plans their moves in the next run. {@link
 * FollowedVolume} says when a step is due, and {@link LocalitySearch} finds its moves. Used by one
 * thread.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
final class SessionLocality {

  /** A report lists all copies of the wanted lineages, and must fit into one message. */
  private static final int MAX_LISTED_PARTITIONS = 2048;

  private static final double NEXT_RUN_SECONDS = (double) DataPlanner.INTERVAL.toSeconds();

  private record Use(ServerId server, Mount mount, int sessions, VolumeLoad load) {
    Use plus(Use other) {
      return new Use(server, mount, sessions + other.sessions, load.plus(other.load));
    }
  }

  private final Map<VolumeId, FollowedVolume> volumes = new HashMap<>();
  private List<FollowedVolume> inUse = List.of();
  private List<FollowedVolume> wanted = List.of();

  void note(PlannerRun run) {
    Map<VolumeId, Use> uses = new LinkedHashMap<>();
    for (ServerReport report : run.survey.reports()) {
      for (VolumeLoad volume : report.volumes()) {
        Mount mount = volume.mount();
        if (mount != null && mount.sessions() > 0) {
          uses.merge(
              volume.lineage(),
              new Use(report.server(), mount, mount.sessions(), volume),
              Use::plus);
        }
      }
    }
    // A server of release 0.8 reports too little, so its sessions attract no data.
    uses.values().removeIf(use -> use.mount.partitions() == 0);
    inUse = uses.values().stream().map(use -> note(use, run)).toList();
    volumes.values().removeIf(volume -> run.now - volume.stay.seenAt() > SessionStay.DAY);
  }

  private FollowedVolume note(Use use, PlannerRun run) {
    FollowedVolume volume =
        volumes.computeIfAbsent(use.load.lineage(), id -> new FollowedVolume(id, use.mount));
    boolean isAlone = use.sessions == 1 && use.mount.locality() != Locality.SHARED;
    volume.note(isAlone ? use.server : null, use.load, use.mount, run);
    return volume;
  }

  /** The lineages whose replicas the next reports are to list in full. */
  List<VolumeId> wanted() {
    return wanted.stream().map(volume -> volume.lineage).toList();
  }

  /**
   * Plans the moves of the lineages that the reports list.
   *
   * @param searches makes a search in the layout
   * @param mayCopy false while other goals or repairs have work. Roles are handed over even then
   */
  void plan(
      PlannedLayout layout,
      Function<VolumeId, LocalitySearch> searches,
      boolean mayCopy,
      PlannerRun run) {
    FullLinkHandovers links = new FullLinkHandovers(run.survey.links());
    CopyBatch batch = new CopyBatch(run.survey.links());
    for (FollowedVolume volume : wanted) {
      if (volume.stay.seenAt() < run.now) {
        continue;
      }
      LocalitySearch search = searches.apply(volume.lineage);
      search.inventory(volume.partitions()).ifPresent(volume::noteInventory);
      int before = layout.shifts.size();
      if (volume.isHandoverDue(0, run)) {
        handOver(volume, search, links, run);
      }
      if (mayCopy && volume.isCopyingDue(0, run)) {
        copy(volume, search, batch, run);
      }
      volume.noteSearch(run.now);
      log(volume, layout.shifts.subList(before, layout.shifts.size()), run);
    }
  }

  private static void handOver(
      FollowedVolume volume, LocalitySearch search, FullLinkHandovers links, PlannerRun run) {
    ServerId server = volume.stay.server();
    if (server != null) {
      volume.handedOver(
          volume.locality() == Locality.STRIPED
              ? search.relieve(links, volume)
              : search.handOverTo(server, run.survey.hasFullLink()),
          run.now);
    }
  }

  private static void copy(
      FollowedVolume volume, LocalitySearch search, CopyBatch batch, PlannerRun run) {
    ServerId server = volume.stay.server();
    if (!search.isSettled(volume.partitions())) {
      volume.gathered(0, Obstacle.UNSETTLED, run.now);
    } else if (server == null) {
      if (batch.isEmpty()) {
        boolean hasFoundMoves = search.stripe(batch);
        volume.striped(search.copiesMoved(), hasFoundMoves, run.now);
      }
    } else if (batch.hasSpaceFor(server)) {
      Obstacle obstacle =
          search.gatherAt(server, batch, volume.copiesLeftToday(), run.survey.hasFullLink());
      if (obstacle != null || search.copiesMoved() > 0) {
        volume.gathered(search.copiesMoved(), obstacle, run.now);
      }
    }
  }

  private static void log(FollowedVolume volume, List<ReplicaMove> moves, PlannerRun run) {
    for (Goal goal : List.of(Goal.LOCALITY, Goal.LEAD)) {
      List<ReplicaMove> its = moves.stream().filter(move -> move.goal() == goal).toList();
      if (!its.isEmpty()) {
        run.decide(
            goal == Goal.LEAD ? ActionKind.LEAD : ActionKind.MOVE,
            MoveScheduler.action(goal, its),
            volume.reason(),
            its.get(0).copy().volume().value());
      }
    }
  }

  /**
   * Chooses the lineages for the next run: first those with roles to hand over, and then those that
   * have waited longest. While a link is busy, client distribution needs the outlook of all.
   */
  void chooseWanted(PlannerRun run) {
    boolean needsOutlooks = run.survey.hasBusyLink() && run.allows(ActionKind.MOVE);
    List<FollowedVolume> due =
        inUse.stream()
            .filter(
                volume ->
                    volume.isHandoverDue(NEXT_RUN_SECONDS, run)
                        || volume.isCopyingDue(NEXT_RUN_SECONDS, run)
                        || ((needsOutlooks || volume.isWaitingToRepay(run))
                            && volume.needsInventory(run.now)))
            .sorted(
                Comparator.comparing(
                        (FollowedVolume volume) -> !volume.isHandoverDue(NEXT_RUN_SECONDS, run))
                    .thenComparingDouble(FollowedVolume::searchedAt))
            .toList();
    List<FollowedVolume> chosen = new ArrayList<>();
    int partitions = 0;
    for (FollowedVolume volume : due) {
      if (partitions < MAX_LISTED_PARTITIONS && run.survey.sites().size() > 1) {
        chosen.add(volume);
        partitions += volume.partitions();
      }
    }
    wanted = chosen;
  }

  /** Whether this server is a lineage's home server, or is becoming that. */
  boolean isAt(VolumeId lineage, ServerId server) {
    FollowedVolume volume = volumes.get(lineage);
    return volume != null && volume.belongsAt(server);
  }

  /** The outlook of each lineage in use. */
  Map<VolumeId, LocalityOutlook> outlooks(PlannerRun run) {
    Map<VolumeId, LocalityOutlook> outlooks = new HashMap<>();
    inUse.forEach(volume -> outlooks.put(volume.lineage, volume.outlook(run)));
    return outlooks;
  }
}
