package io.sandrift.deploy.disks;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.DiskKeyRotation;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a run may give disks the key of an earlier run. Every machine stores that key, so
 * it is worthless if one of them was stolen since it was made.
 *
 * @param isExposed whether a machine that has left may know the key
 */
record KeyReuseCheck(EnsembleState ensemble, DiskKeyRotation rotation, boolean isExposed) {

  /** Returns why the key may not be used, and what to do. */
  Optional<String> obstacle() {
    if (isExposed) {
      return Optional.of(
          "a machine has left or was reinstalled, and may know the key of %s; run 'sandrift cluster rotate-keys', and then 'sandrift disk rotate-key --new'. If no former system disk can be in the wrong hands, add --keep-authority instead"
              .formatted(rotation.startedAt()));
    }
    List<String> missing =
        ensemble.roster().machines().stream()
            .filter(each -> each.leaving() || (!ensemble.runs(each) && !isAwaited(each)))
            .map(Machine::name)
            .toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s is down or leaving, and knows the key of %s; start it. If it is stolen, run 'sandrift server remove' and 'sandrift cluster rotate-keys', and then 'sandrift disk rotate-key --new'. If it is safe, add --keep-authority"
                .formatted(Words.listed(missing), rotation.startedAt()));
  }

  /** The rotation can't finish until such a machine is back, or removed. */
  private boolean isAwaited(Machine machine) {
    return !machine.witness() && !rotation.waitingAmong(List.of(machine.name())).isEmpty();
  }
}
