package io.sandrift.acceptance.mirroring;

import static io.sandrift.volume.mirroring.MirrorRole.ACTIVE;
import static io.sandrift.volume.mirroring.MirrorRole.DEMOTED;
import static io.sandrift.volume.mirroring.MirrorRole.OPENING;
import static io.sandrift.volume.mirroring.MirrorRole.STANDBY;

import io.sandrift.acceptance.mirroring.FaultyLink.Stall;
import io.sandrift.acceptance.mirroring.FaultySite.Answer;
import io.sandrift.acceptance.mirroring.RunJournal.Task;
import io.sandrift.load.json.Json;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * The ways in which an administrator changes a mirror's roles. Each repeats its commands under
 * faults, and ends with one active site, whose host has checked the volumes, and one standby. For
 * the thread of the mirror's operator.
 */
final class RoleSwitches {
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(8);

  /** How long the standby gets to write the data that has passed a stall. */
  private static final Duration STALL = Duration.ofMillis(500);

  private final CheckedMirror mirror;
  private final Map<FaultySite, FaultyLink> links;
  private final Random random;
  private final RunJournal journal;

  RoleSwitches(
      CheckedMirror mirror, Map<FaultySite, FaultyLink> links, Random random, RunJournal journal) {
    this.mirror = mirror;
    this.links = links;
    this.random = random;
    this.journal = journal;
  }

  /** Demotes the active site, and promotes the other. */
  void switchOver() throws Exception {
    long began = System.nanoTime();
    demote(mirror.active(), random.nextBoolean());
    promote(mirror.standby(), false);
    settle(mirror.standby(), began, "planned");
  }

  /** Demotes the active site in mid-transfer, while the other is already being promoted. */
  void switchOverInHaste() throws Exception {
    long began = System.nanoTime();
    try (Stall stall = stallTransfer()) {
      together(
          () -> {
            demote(mirror.active(), true);
            stall.close();
          },
          () -> promote(mirror.standby(), false));
    }
    settle(mirror.standby(), began, "planned, with concurrent commands");
  }

  /** Demotes the active site, and then promotes both at once. Only one may win. */
  void promoteBoth() throws Exception {
    FaultySite former = mirror.active();
    FaultySite other = mirror.standby();
    demote(former, random.nextBoolean());
    long began = System.nanoTime();
    rebootHost(former);
    rebootHost(other);
    int headStartMillis = random.nextInt(1500);
    journal.await(
        "one site wins the promotion",
        () -> {
          together(
              () -> other.call("POST", mirror.names.route("promote"), Map.of()),
              () -> {
                Thread.sleep(headStartMillis);
                former.call("POST", mirror.names.route("promote"), Map.of());
              });
          return isOpen(former) || isOpen(other);
        });
    settle(isOpen(former) ? former : other, began, "planned, after a race");
  }

  /** Promotes the standby by force, lets both sites take writes, and then keeps either. */
  void failOver() throws Exception {
    FaultySite former = mirror.active();
    FaultySite forced = mirror.standby();
    boolean isMidTransfer = random.nextInt(3) > 0;
    boolean isFormerDemoted = random.nextInt(4) == 0;
    boolean isFormerKept = !isFormerDemoted && random.nextInt(4) == 0;
    journal.await("the standby has a point", () -> !mirror.status(forced).points().isEmpty());
    long began = System.nanoTime();
    String kind;
    try (Stall stall = isMidTransfer ? stallTransfer() : null) {
      kind = stall != null && stall.hasHit() ? "forced, in mid-transfer" : "forced";
      mirror.log.split(mirror.promisedMoment());
      together(
          () -> promote(forced, true),
          () -> {
            if (isFormerDemoted) {
              demote(former, true);
            }
          });
    }
    mirror.host(forced).awaitOpenedAfter(began);
    journal.countSwitch(kind);
    Thread.sleep(random.nextInt(1500));
    FaultySite survivor = isFormerKept ? former : forced;
    endSplit(survivor);
    mirror.checkDivergedWrites(mirror.other(survivor));
  }

  /** Promotes the standby by force, after the active site has lost its data and its host. */
  void failOverFromLostDisk() throws Exception {
    FaultySite lost = mirror.active();
    FaultySite forced = mirror.standby();
    long began = System.nanoTime();
    mirror.log.split(mirror.promisedMoment());
    promote(forced, true);
    mirror.host(forced).awaitOpenedAfter(began);
    journal.countSwitch("forced, after a lost disk");
    endSplit(forced);
    mirror.deleteDivergedSnapshots(lost);
  }

  /** Returns once a transfer has stalled at its last volume, or none has come for a while. */
  Stall stallTransfer() throws Exception {
    Stall stall = links.get(mirror.active()).stall(mirror.lastVolumeId());
    long deadline = System.nanoTime() + STALL_TIMEOUT.toNanos();
    mirror.sync(mirror.standby());
    journal.await("a transfer", () -> stall.hasHit() || System.nanoTime() > deadline);
    if (stall.hasHit()) {
      journal.countFault("STALLED_TRANSFER", mirror.names.mirror());
      Thread.sleep(STALL.toMillis());
    }
    return stall;
  }

  private void endSplit(FaultySite survivor) throws Exception {
    FaultySite loser = mirror.other(survivor);
    if (survivor == mirror.active()) {
      promote(survivor, true);
    }
    demote(loser, true);
    mirror.host(loser).detach();
    mirror.log.rejoin(survivor.name());
    mirror.host(loser).attach();
    journal.await(
        loser.name() + " becomes the standby",
        () -> {
          // A site that was promoted during a cut of the link couldn't know the other's epoch.
          if (role(loser) == DEMOTED
              && mirror.status(loser).epoch() >= mirror.status(survivor).epoch()) {
            promote(survivor, true);
          }
          // The status may show the role before the diverged writes have their snapshot.
          Answer answer = loser.call("POST", mirror.names.route("demote"), Map.of());
          return answer.isOk() && answer.body().path("role").asText().equals("standby");
        });
    mirror.setActive(survivor);
  }

  /** A forced demotion meets a host that is writing, and that keeps trying afterwards. */
  private void demote(FaultySite site, boolean isForced) throws Exception {
    if (!isForced) {
      mirror.host(site).detach();
    }
    site.insist("POST", mirror.names.route("demote"), Map.of("force", isForced));
    journal.await(
        site.name() + " is demoted", () -> List.of(DEMOTED, STANDBY).contains(role(site)));
    mirror.host(site).attach();
  }

  private void promote(FaultySite site, boolean isForced) throws Exception {
    if (site != mirror.active()) {
      rebootHost(site);
    }
    site.insist("POST", mirror.names.route("promote"), Map.of("force", isForced));
  }

  /** A host that resumed its old sessions would write to volumes that have changed meanwhile. */
  private void rebootHost(FaultySite site) throws Exception {
    mirror.host(site).detach();
    mirror.host(site).attach();
  }

  private void settle(FaultySite winner, long began, String kind) throws Exception {
    mirror.host(winner).awaitOpenedAfter(began);
    journal.await(
        winner.name() + " is active, and the other site its standby",
        () -> role(winner) == ACTIVE && role(mirror.other(winner)) == STANDBY);
    if (winner == mirror.active()) {
      journal.countStep("demotion undone");
    } else {
      journal.countSwitch(kind);
    }
    mirror.setActive(winner);
  }

  private boolean isOpen(FaultySite site) throws Exception {
    return List.of(OPENING, ACTIVE).contains(role(site));
  }

  private MirrorRole role(FaultySite site) throws Exception {
    return Json.MAPPER.convertValue(mirror.status(site).role(), MirrorRole.class);
  }

  private void together(Task one, Task other) throws Exception {
    String name = Thread.currentThread().getName();
    CompletableFuture.allOf(journal.start(name, one), journal.start(name, other)).join();
    journal.requireNoFailure();
  }
}
