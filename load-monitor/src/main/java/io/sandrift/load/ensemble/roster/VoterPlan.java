package io.sandrift.load.ensemble.roster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides who votes: one machine of one or two, three of three or four, and five of more. Voters
 * are spread over zones, and otherwise keep their votes. The other machines are observers.
 */
public final class VoterPlan {

  private VoterPlan() {}

  /**
   * Returns the next configuration; empty if the present one is right.
   *
   * <p>ZooKeeper wants a majority of the new voters to follow the leader already, and doesn't count
   * observers. So an observer is promoted in two steps: it is left out, which makes it a follower
   * without a vote, and then it is added as a voter.
   *
   * @param lost the members that have been away for so long that they should be replaced
   */
  public static Optional<List<Seat>> next(EnsembleState state, Set<Integer> lost) {
    Set<Integer> wanted = wantedVoters(state, lost);
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    List<Seat> withoutPromoted =
        state.seats().stream()
            .filter(seat -> seat.voter() || !wanted.contains(seat.number()))
            .toList();
    if (withoutPromoted.size() < state.seats().size()) {
      return Optional.of(withoutPromoted);
    }
    List<Seat> seats =
        state.roster().machines().stream()
            .map(each -> new Seat(each.number(), each.address(), wanted.contains(each.number())))
            .sorted(Comparator.comparingInt(Seat::number))
            .toList();
    return seats.equals(state.seats()) ? Optional.empty() : Optional.of(seats);
  }

  static int votersAmong(int machines) {
    return machines < 3 ? 1 : machines < 5 ? 3 : 5;
  }

  /** Empty if no choice has a running majority. */
  private static Set<Integer> wantedVoters(EnsembleState state, Set<Integer> lost) {
    List<Machine> staying =
        state.roster().machines().stream().filter(each -> !each.leaving()).toList();
    List<Machine> candidates =
        staying.stream().filter(each -> state.votes(each) || state.runs(each)).toList();
    int count = Math.min(candidates.size(), votersAmong(staying.size()));
    if (count % 2 == 0 && count > candidates.stream().filter(state::votes).count()) {
      // Growing to an even number would add a machine that must not fail.
      count--;
    }
    Set<Integer> away =
        candidates.stream()
            .filter(each -> !state.runs(each))
            .map(Machine::number)
            .collect(Collectors.toSet());
    for (Set<Integer> avoided : List.of(lost, away)) {
      Set<Integer> chosen = choose(state, candidates, count, avoided);
      if (chosen.stream().filter(number -> !away.contains(number)).count() * 2 > count) {
        return chosen;
      }
    }
    return Set.of();
  }

  private static Set<Integer> choose(
      EnsembleState state, List<Machine> candidates, int count, Set<Integer> avoided) {
    List<Machine> left = new ArrayList<>(candidates);
    List<String> zones = new ArrayList<>();
    Set<Integer> chosen = new HashSet<>();
    Comparator<Machine> best =
        Comparator.<Machine, Boolean>comparing(each -> avoided.contains(each.number()))
            .thenComparingLong(each -> zones.stream().filter(each.failureDomain()::equals).count())
            .thenComparing(each -> !state.votes(each))
            .thenComparing(each -> !state.runs(each))
            .thenComparing(Machine::witness)
            .thenComparing(each -> !state.leads(each))
            .thenComparingInt(Machine::number);
    while (chosen.size() < count) {
      Machine next = left.stream().min(best).orElseThrow();
      left.remove(next);
      zones.add(next.failureDomain());
      chosen.add(next.number());
    }
    return chosen;
  }
}
