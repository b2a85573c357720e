package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.mirroring.RunJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Rule 3: once the faults have ended, the commands that the status advises lead back to ok. */
final class RecoveryRule {
  /** An advice must stay for so long before it is followed, since states pass by themselves. */
  private static final Duration READING_TIME = Duration.ofSeconds(1);

  /** How long a command has for its effect, before the next one is tried. */
  private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration DEAD_END_TIMEOUT = Duration.ofSeconds(40);
  private static final int MAX_ATTEMPTS = 2;
  private static final int MAX_ACTIONS = 40;

  private final TwoSites sites;
  private final Console console;
  private final Remedies remedies;
  private final Console.Effect otherRules;
  private final RunJournal journal;
  private final Violations violations;

  /**
   * @param otherRules checks them, after each advised command
   */
  RecoveryRule(
      TwoSites sites,
      Console console,
      Console.Effect otherRules,
      RunJournal journal,
      Violations violations) {
    this.sites = sites;
    this.console = console;
    this.remedies = new Remedies(sites, console);
    this.otherRules = otherRules;
    this.journal = journal;
    this.violations = violations;
  }

  /** Returns whether all mirrors are ok in the end. */
  boolean recover() throws Exception {
    Map<String, Integer> attempts = new HashMap<>();
    for (int action = 0; action < MAX_ACTIONS; action++) {
      console.syncAll();
      otherRules.apply();
      List<MirrorStatus> troubles = troubles();
      if (troubles.isEmpty()) {
        journal.countSwitch("recovery");
        return true;
      }
      if (changes(troubles, READING_TIME)) {
        continue;
      }
      troubles.forEach(trouble -> journal.note("status: " + trouble));
      if (followAdvice(troubles, attempts)) {
        changes(troubles, EFFECT_TIMEOUT);
      } else if (!freeSpace(troubles) && !changes(troubles, DEAD_END_TIMEOUT)) {
        violations.add("rule 3, a dead end", troubles.toString());
        return false;
      }
    }
    violations.add("rule 3, the advice leads in circles", troubles().toString());
    return false;
  }

  private List<MirrorStatus> troubles() throws Exception {
    List<MirrorStatus> troubles = new ArrayList<>();
    for (MirrorStatus mirror : sites.mirrors()) {
      mirror
          .site()
          .status(mirror.name())
          .filter(status -> !status.isOk() || !status.advice().isEmpty())
          .ifPresent(troubles::add);
    }
    return troubles;
  }

  private boolean changes(List<MirrorStatus> troubles, Duration timeout) throws Exception {
    return Deadline.isMet(timeout, () -> !gist(troubles()).equals(gist(troubles)));
  }

  /** Leaves out the numbers of an advice, since ages change all the time. */
  private static List<String> gist(List<MirrorStatus> troubles) {
    return troubles.stream()
        .map(
            each ->
                each.site()
                    + each.name()
                    + each.points().size()
                    + each.advice().replaceAll("\\d+", ""))
        .toList();
  }

  /** Runs the first of the commands that were tried least, and returns false if none is left. */
  private boolean followAdvice(List<MirrorStatus> troubles, Map<String, Integer> attempts)
      throws Exception {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      for (MirrorStatus trouble : troubles) {
        for (Command command : remedies.advisedBy(trouble)) {
          String key = gist(List.of(trouble)).toString() + trouble.json().path("epoch") + command;
          if (attempts.getOrDefault(key, 0) == attempt) {
            attempts.put(key, attempt + 1);
            journal.countStep("advice followed");
            remedies.run(command, trouble);
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Until it has synced, a former active site lists only the points that it needs as a base. */
  private static boolean hasOldPoints(MirrorStatus standby) {
    long unheld =
        standby
            .json()
            .path("points")
            .valueStream()
            .filter(point -> !point.path("held").asBoolean())
            .count();
    return standby.syncedAt().isPresent() && unheld > 1;
  }

  /** No command of a mirror helps a site that is full of other data, so its owner deletes those. */
  private boolean freeSpace(List<MirrorStatus> troubles) throws Exception {
    boolean hasFreed = false;
    for (MirrorStatus trouble : troubles) {
      if (trouble.isStandby()
          && hasOldPoints(trouble)
          && trouble.site().volume(Disasters.FILLER).isPresent()
          && trouble.advice().matches(".*\\b(full|space)\\b.*")
          && remedies.advisedBy(trouble).isEmpty()) {
        violations.add("rule 3, no command frees a standby's old points", trouble.toString());
      }
    }
    for (Site site : sites.both()) {
      hasFreed |= Disasters.deleteFiller(site, console);
    }
    return hasFreed;
  }
}
