package io.sandrift.volume.balance;

import io.sandrift.volume.balance.BalanceState.Copy;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.Decision.Lever;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Set;

/** Decides what load a slow disk or server sheds until its replicas have moved: a server hands over its sessions, and some replicas are set aside, so that they get no writes. A replica is aside only while its move to another server is in progress. So it always has a destination, and it returns as soon as that move ends, for whatever reason. */
final class Relief {

  private Relief() {}

  /**
   * @param pressing the parts for which hosts still wait
   */
  static List<SlowPart> next(
      List<SlowPart> slow, Set<Part> pressing, BalanceState state, Round round) {
    boolean isOneServer = slow.stream().map(each -> each.part().server()).distinct().count() == 1;
    return slow.stream()
        .map(
            known ->
                next(
                    known,
                    isOneServer && canBeSpared(known.part(), round),
                    pressing.contains(known.part()),
                    state,
                    round))
        .toList();
  }

  private static SlowPart next(
      SlowPart known, boolean isSpare, boolean isPressing, BalanceState state, Round round) {
    Part part = known.part();
    boolean sheds = isSpare && !part.namesADisk() && (isPressing || known.shedsSessions());
    if (sheds && !known.shedsSessions()) {
      round.decide(
          Lever.AVOID,
          "move the sessions off " + part.inWords(),
          "hosts still wait for it, although other copies are the primaries");
    }
    List<Shift> leaving =
        round.survey.underWay().stream()
            .filter(shift -> round.allows(Lever.MOVE) && leaves(shift, part))
            .toList();
    boolean mayGo = isSpare && round.survey.isWhole();
    List<Copy> aside =
        leaving.stream()
            .filter(shift -> mayGo && shift.changesServer())
            .map(Shift::copy)
            .filter(
                copy -> copy.writes() > 0 && state.canSpareACopyBeside(copy.replicas().size() - 1))
            .map(copy -> new Copy(copy.lineage(), copy.partition()))
            .toList();
    if (known.aside().isEmpty() && !aside.isEmpty()) {
      round.decide(
          Lever.ASIDE,
          "set %s of %s aside"
              .formatted(Words.counted(aside.size(), "copy", "copies"), part.inWords()),
          "hosts' writes wait for them, and their replacements are being built");
    } else if (!known.aside().isEmpty() && !mayGo) {
      round.decide(
          Lever.RETURN,
          "write to " + part.inWords() + " again",
          "another disk or server is down, drained or slow, so its copies are needed");
    }
    return known.relieved(sheds, leaving.size(), aside);
  }

  private static boolean leaves(Shift shift, Part part) {
    return shift.goal() == Shift.Goal.SLOW
        && (part.equals(shift.from()) || part.equals(Part.of(shift.from().server())));
  }

  private static boolean canBeSpared(Part part, Round round) {
    return round.allows(Lever.ASIDE)
        && !round.survey.hasFailureBesides(part.server())
        && round.survey.sites().entrySet().stream()
            .noneMatch(
                site -> site.getValue().isDraining() && !site.getKey().equals(part.server()));
  }
}
