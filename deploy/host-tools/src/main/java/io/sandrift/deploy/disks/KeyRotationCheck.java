package io.sandrift.deploy.disks;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether the cluster may make a new disk key. A stolen machine must be unable to read that
 * key.
 *
 * @param isAuthorityChanging whether {@code cluster rotate-keys} is unfinished
 * @param trustsFormerMachine whether a machine that has left still has a valid certificate
 */
record KeyRotationCheck(
    EnsembleState ensemble, boolean isAuthorityChanging, boolean trustsFormerMachine) {

  /** Returns why no key may be made now, and what to do. */
  Optional<String> obstacle() {
    List<String> down = names(each -> !ensemble.runs(each) || each.leaving());
    if (!down.isEmpty()) {
      return Optional.of(
          "all machines must run, and %s doesn't, or is leaving; start it. If it is stolen, run 'sandrift server remove' and 'sandrift cluster rotate-keys' first"
              .formatted(Words.listed(down)));
    }
    if (isAuthorityChanging) {
      return Optional.of(
          "the old certificates are still valid; finish 'sandrift cluster rotate-keys' first");
    }
    return trustsFormerMachine
        ? Optional.of(
            "a machine has left or was reinstalled, and its old certificate could read the new key; run 'sandrift cluster rotate-keys' first. If no former system disk can be in the wrong hands, add --keep-authority instead")
        : Optional.empty();
  }

  private List<String> names(Predicate<Machine> test) {
    return ensemble.roster().machines().stream().filter(test).map(Machine::name).toList();
  }
}
