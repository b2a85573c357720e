package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToDoubleFunction;

/**
 * A test harness that runs the data planner on servers of one disk each, which report what the test
 * specifies. Hosts wait for the first disk. Replica moves stay in progress until the test ends
 * them.
 */
final class PlannerHarness {
  static final long CAPACITY = 1000;
  static final VolumeId VOLUME = new VolumeId(new UUID(0, 1));

  static final class Disk {
    final DiskOrServer part;
    final List<CopyLoad> copies = new ArrayList<>();
    long otherBytes;
    double busy = 0.1;
    double heat = 50;
    boolean works = true;
    boolean isDisturbed;

    /** What its first, second, ... probe finds. */
    IntToDoubleFunction speed = probe -> 100;

    private int probes;
    private int probedAt;

    private Disk(String server) {
      part = new DiskOrServer(new ServerId(server), 1, "d1");
    }
  }

  final List<Disk> disks = new ArrayList<>();
  final List<ReplicaMove> inFlight = new ArrayList<>();
  final Disk slow;
  BalanceState state = BalanceState.EMPTY.with(BalanceMode.FULL);

  private final DataPlanner planner = new DataPlanner();
  private int second;

  PlannerHarness() {
    slow = add("a");
    add("b");
    add("c");
    slow.busy = 1;
    slow.speed = probe -> 10;
  }

  Disk add(String server) {
    disks.add(new Disk(server));
    return disks.get(disks.size() - 1);
  }

  /** Adds a partition of 10 bytes with a copy on each of these disks; the first leads. */
  void partition(int number, double writes, long fullBytes, int... holders) {
    List<ServerId> servers = new ArrayList<>();
    for (int holder : holders) {
      servers.add(disks.get(holder).part.server());
    }
    for (int holder : holders) {
      disks
          .get(holder)
          .copies
          .add(
              new CopyLoad(
                  VOLUME,
                  new VolumeName("v"),
                  number,
                  10,
                  1,
                  writes,
                  servers,
                  true,
                  "",
                  fullBytes));
    }
  }

  void run(int seconds) {
    for (int end = second + seconds; second < end; second += 2) {
      Map<ServerId, PlannerInput.Site> sites = new HashMap<>();
      disks.forEach(disk -> sites.put(disk.part.server(), new PlannerInput.Site("", 1, false)));
      PlannerInput survey =
          new PlannerInput(
              disks.stream().map(this::report).toList(),
              sites,
              Set.of(),
              !inFlight.isEmpty(),
              List.copyOf(inFlight),
              Map.of(),
              Set.of());
      DataPlanner.Outcome outcome =
          planner.plan(BalanceMode.FULL, state, survey, Instant.EPOCH, Duration.ofSeconds(second));
      state = outcome.state();
      inFlight.addAll(outcome.shifts());
      for (Disk disk : disks) {
        if (outcome.tests().contains(disk.part)) {
          disk.probes++;
          disk.probedAt = second + 1;
        }
      }
    }
  }

  private ServerReport report(Disk disk) {
    DiskLoad load =
        new DiskLoad(
            disk.part,
            "ssd",
            disk.works,
            true,
            CAPACITY,
            disk.otherBytes + 10L * disk.copies.size(),
            0,
            new Activity(disk.busy, 200 * disk.busy, 5, disk.heat),
            disk.probes == 0
                ? null
                : new Speed(disk.speed.applyAsDouble(disk.probes), second - disk.probedAt),
            disk.copies);
    return new ServerReport(
        disk.part.server(),
        List.of(load),
        List.of(),
        null,
        List.of(),
        false,
        null,
        disk.isDisturbed);
  }

  SlowPart named() {
    return state.slow().get(0);
  }

  List<Integer> aside() {
    return named().aside().stream().map(BalanceState.Copy::partition).toList();
  }

  List<ActionKind> levers() {
    return state.decisions().stream().map(PlannerDecision::lever).toList();
  }
}
