package io.sandrift.acceptance.mirroring;

import io.sandrift.acceptance.mirroring.FaultyLink.Stall;
import io.sandrift.acceptance.mirroring.RunJournal.Task;
import io.sandrift.volume.api.mirrors.MirrorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The administrator of one mirror, who takes random steps. For one thread, except {@link #watch}.
 */
final class MirrorOperator {
  private static final Duration SYNC_PAUSE = Duration.ofMillis(400);
  private static final Duration WATCH_PAUSE = Duration.ofMillis(700);

  private record Step(String name, Task task) {}

  final CheckedMirror mirror;
  final RoleSwitches roles;
  private final Random random;
  private final RunJournal journal;
  private final List<Step> steps = new ArrayList<>();

  MirrorOperator(
      CheckedMirror mirror, Map<FaultySite, FaultyLink> links, Random random, RunJournal journal) {
    this.mirror = mirror;
    this.random = random;
    this.journal = journal;
    roles = new RoleSwitches(mirror, links, random, journal);
    VolumeChanges volumes = new VolumeChanges(mirror, random, journal);
    add(3, "switch over", roles::switchOver);
    add(1, "switch over in haste", roles::switchOverInHaste);
    add(2, "promote both sites", roles::promoteBoth);
    add(4, "fail over", roles::failOver);
    add(3, "drill", mirror::drill);
    add(1, "verify", this::verify);
    add(1, "grow", volumes::grow);
    add(2, "snapshot or roll back", volumes::snapshotOrRollBack);
    add(2, "back up or restore", volumes::backUpOrRestore);
    add(1, "misuse the standby", volumes::misuseStandby);
    add(1, "delete the base", () -> volumes.deletePoints(mirror.active()));
    add(
        1,
        "delete the base in mid-transfer",
        () -> {
          try (Stall stall = roles.stallTransfer()) {
            volumes.deletePoints(mirror.active());
          }
        });
  }

  private void add(int weight, String name, Task task) {
    steps.addAll(Collections.nCopies(weight, new Step(name, task)));
  }

  /** Takes steps until the faults end. Between them it asks for rounds, to have more of those. */
  void run() throws Exception {
    while (journal.areFaultsAllowed()) {
      for (int i = random.nextInt(4); i > 0; i--) {
        mirror.sync(random.nextInt(5) == 0 ? mirror.active() : mirror.standby());
        Thread.sleep(SYNC_PAUSE.toMillis());
      }
      Step step = steps.get(random.nextInt(steps.size()));
      journal.note(
          "%s, active at %s: %s"
              .formatted(mirror.names.mirror(), mirror.active().name(), step.name()));
      step.task().run();
    }
  }

  /** Watches the status at both sites, whose questions to each other then meet role changes. */
  void watch(List<FaultySite> sites) throws Exception {
    for (int turn = 0; journal.areFaultsAllowed(); turn++) {
      String path = "/v1/mirrors/" + mirror.names.mirror() + "?refresh=true";
      sites.get(turn % sites.size()).call("GET", path, null);
      Thread.sleep(WATCH_PAUSE.toMillis());
    }
  }

  private void verify() throws Exception {
    if (mirror.standby().call("POST", mirror.names.route("verify"), Map.of()).isOk()) {
      journal.countStep("verification");
    }
  }

  /**
   * Demands that the standby catches up by itself, or through a command that a status names, and
   * checks what it then has.
   */
  void awaitRecovery() throws Exception {
    long began = System.nanoTime();
    journal.await(
        "the lag of " + mirror.names.mirror() + " recovers",
        () -> {
          MirrorView atActive = mirror.status(mirror.active());
          MirrorView atStandby = mirror.status(mirror.standby());
          if ((atActive.advice() + atStandby.advice()).contains("backup accept-loss")) {
            for (String volume : mirror.names.volumes("")) {
              mirror.active().call("DELETE", "/v1/backup-losses/" + volume, null);
            }
          }
          return atActive.state().is(MirrorView.State.OK)
              && atStandby.state().is(MirrorView.State.OK)
              && atStandby.verification() == null
              && mirror.syncedAt() > began;
        });
    journal.await("a drill of " + mirror.names.mirror(), mirror::drill);
  }
}
