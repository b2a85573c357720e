package io.sandrift.volume.balance;

import io.sandrift.volume.balance.BalanceState.Copy;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Set;

/**
 * Decides what load a slow disk or server sheds until its replicas have moved: a server hands over
 * its sessions, and some replicas are set aside, so that they get no writes. A replica is aside
 * only while its move to another server is in progress. So it always has a destination, and it
 * returns as soon as that move ends, for whatever reason.
 */
final class LoadShedding {

  private LoadShedding() {}

  /**
   * @param pressing the parts for which hosts still wait
   */
  static List<SlowPart> next(
      List<SlowPart> slow, Set<DiskOrServer> pressing, BalanceState state, PlannerRun run) {
    boolean isOneServer = slow.stream().map(each -> each.part().server()).distinct().count() == 1;
    return slow.stream()
        .map(
            known ->
                next(
                    known,
                    isOneServer && canBeSpared(known.part(), run),
                    pressing.contains(known.part()),
                    state,
                    run))
        .toList();
  }

  private static SlowPart next(
      SlowPart known, boolean isSpare, boolean isPressing, BalanceState state, PlannerRun run) {
    DiskOrServer part = known.part();
    boolean sheds = isSpare && !part.namesADisk() && (isPressing || known.shedsSessions());
    if (sheds && !known.shedsSessions()) {
      run.decide(
          ActionKind.AVOID,
          "move the sessions off " + part.inWords(),
          "hosts still wait for it, although other copies are the primaries");
    }
    List<ReplicaMove> leaving =
        run.survey.movesInProgress().stream()
            .filter(move -> run.allows(ActionKind.MOVE) && leaves(move, part))
            .toList();
    boolean mayGo = isSpare && run.survey.isFullyReplicated();
    List<Copy> aside =
        leaving.stream()
            .filter(move -> mayGo && move.changesServer())
            .map(ReplicaMove::copy)
            .filter(copy -> copy.writes() > 0 && state.allowsAsideWith(copy.replicas().size() - 1))
            .map(copy -> new Copy(copy.lineage(), copy.partition()))
            .toList();
    if (known.aside().isEmpty() && !aside.isEmpty()) {
      run.decide(
          ActionKind.ASIDE,
          "set %s of %s aside"
              .formatted(Words.counted(aside.size(), "copy", "copies"), part.inWords()),
          "hosts' writes wait for them, and their replacements are being built");
    } else if (!known.aside().isEmpty() && !mayGo) {
      run.decide(
          ActionKind.RETURN,
          "write to " + part.inWords() + " again",
          "another disk or server is down, drained or slow, so its copies are needed");
    }
    return known.withShedding(sheds, leaving.size(), aside);
  }

  private static boolean leaves(ReplicaMove move, DiskOrServer part) {
    return move.goal() == ReplicaMove.Goal.SLOW
        && (part.equals(move.from()) || part.equals(DiskOrServer.of(move.from().server())));
  }

  private static boolean canBeSpared(DiskOrServer part, PlannerRun run) {
    return run.allows(ActionKind.ASIDE)
        && !run.survey.hasFailureBesides(part.server())
        && run.survey.sites().entrySet().stream()
            .noneMatch(
                site -> site.getValue().isDraining() && !site.getKey().equals(part.server()));
  }
}
