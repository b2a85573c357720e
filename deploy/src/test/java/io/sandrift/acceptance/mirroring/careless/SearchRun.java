package io.sandrift.acceptance.mirroring.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.mirroring.RunJournal;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Takes two sites through one seed: episodes of random steps, each followed by a recovery. */
final class SearchRun {
  private static final int STEPS_PER_EPISODE = 12;

  private final TwoSites sites;
  private final RunJournal journal;
  private final Dice dice;
  private final Console console;
  private final List<KeptDataRule> keptData;
  private final FailoverRule failover;
  private final RecoveryRule recovery;
  private final VolumeSteps volumes;
  private final MirrorSteps mirrors;
  private final Disasters disasters;

  SearchRun(TwoSites sites, Random random, RunJournal journal, Violations violations) {
    this.sites = sites;
    this.journal = journal;
    dice = new Dice(sites, random);
    Intentions intentions = new Intentions(sites);
    keptData =
        sites.both().stream()
            .map(site -> new KeptDataRule(site, sites, journal, violations))
            .toList();
    console = new Console(sites, journal, List.of(intentions, keptData.get(0), keptData.get(1)));
    failover = new FailoverRule(sites, console, intentions, journal, violations);
    recovery = new RecoveryRule(sites, console, this::checkRules, journal, violations);
    volumes = new VolumeSteps(sites, console, dice);
    mirrors = new MirrorSteps(sites, console, dice);
    disasters = new Disasters(sites, console, dice, journal, intentions, keptData);
  }

  void run(int steps) throws Exception {
    List<Step> drawn = drawKindsOfSteps();
    boolean isWell = setUp();
    for (int done = 0; isWell && done < steps; done += STEPS_PER_EPISODE) {
      for (int i = done; i < Math.min(steps, done + STEPS_PER_EPISODE); i++) {
        journal.note("--- step " + (i + 1));
        disasters.maybeRepairLink();
        dice.any(drawn).action().run();
        checkRules();
        if (dice.chance(60)) {
          console.syncAll();
          checkRules();
        }
      }
      isWell = recover();
      if (isWell && dice.chance(40)) {
        failover.check(dice.mirrorName()::equals);
        isWell = recover();
      }
    }
    finish();
  }

  /** Each seed leaves some kinds out, so that the others meet more often. */
  private List<Step> drawKindsOfSteps() {
    return Stream.of(volumes.all(), mirrors.all(), disasters.all())
        .flatMap(List::stream)
        .filter(step -> step.weight() > 5 || dice.chance(60))
        .flatMap(step -> Collections.nCopies(step.weight(), step).stream())
        .toList();
  }

  private boolean setUp() throws Exception {
    sites.both().forEach(disasters::drawSettings);
    sites.start();
    assertThat(console.pair(sites.east, false)).as("the sites pair").isTrue();
    for (String name : List.of("db", "log")) {
      volumes.create(sites.east, name, "");
    }
    for (String name : List.of("a", "b", "c")) {
      volumes.create(sites.east, name, "--label tier=gold");
    }
    mirrors.create(sites.east, "shop", "db log");
    mirrors.create(sites.east, "mail", "--label tier=gold");
    boolean isWell = recovery.recover();
    for (Site site : sites.both()) {
      disasters.takeImage(site);
    }
    return isWell;
  }

  private void checkRules() throws Exception {
    for (KeptDataRule rule : keptData) {
      rule.check();
    }
    failover.check(mirror -> false);
  }

  /** A site may stay full, so that the advice has to find the space. */
  private boolean recover() throws Exception {
    journal.note("--- the faults end");
    sites.repairLink();
    for (Site site : sites.both()) {
      if (dice.chance(50)) {
        Disasters.deleteFiller(site, console);
      }
    }
    return recovery.recover();
  }

  private void finish() throws Exception {
    journal.note("--- the last checks");
    for (Site site : sites.both()) {
      Disasters.deleteFiller(site, console);
    }
    failover.check(mirror -> true);
    for (KeptDataRule rule : keptData) {
      rule.checkByReading();
    }
  }
}
