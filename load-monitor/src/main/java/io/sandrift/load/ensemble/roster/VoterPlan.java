package io.sandrift.load.ensemble.roster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which machines vote in the ZooKeeper ensemble; the others are observers. A cluster of one
 * or two machines has one voter, one of three or four has three, and a larger one has five. Three
 * vote instead of five if only that lets the ensemble survive the loss of any zone. Voters are
 * spread over zones, and otherwise keep their votes.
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
   * @param lost the members that have been down for so long that they should be replaced
   */
  public static Optional<List<QuorumMember>> next(EnsembleState state, Set<Integer> lost) {
    Set<Integer> wanted = wantedVoters(state, lost);
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    List<QuorumMember> withoutPromoted =
        state.seats().stream()
            .filter(seat -> seat.voter() || !wanted.contains(seat.number()))
            .toList();
    if (withoutPromoted.size() < state.seats().size()) {
      return Optional.of(withoutPromoted);
    }
    List<QuorumMember> seats =
        state.roster().machines().stream()
            .map(
                each ->
                    new QuorumMember(each.number(), each.address(), wanted.contains(each.number())))
            .sorted(Comparator.comparingInt(QuorumMember::number))
            .toList();
    return seats.equals(state.seats()) ? Optional.empty() : Optional.of(seats);
  }

  static int votersAmong(int machines) {
    return machines < 3 ? 1 : machines < 5 ? 3 : 5;
  }

  /** How many of these machines vote while all of them run. */
  static int votersAmong(List<Machine> machines) {
    Collection<Long> zones = zoneSizes(machines);
    boolean needsThree =
        zones.size() >= 3 && zones.stream().mapToLong(size -> Math.min(size, 2)).sum() < 5;
    return needsThree ? 3 : votersAmong(machines.size());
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
      List<Machine> chosen = choose(state, candidates, count, avoided);
      List<Machine> three = chosen.subList(0, Math.min(count, 3));
      // To take votes away while one of the three is down would leave no voter to spare.
      boolean areThreeSafe =
          three.stream().allMatch(state::runs)
              || (hasMajority(state, three) && staying.stream().filter(state::votes).count() <= 3);
      if (!survivesAnyZoneLoss(chosen) && survivesAnyZoneLoss(three) && areThreeSafe) {
        return numbers(three);
      }
      if (hasMajority(state, chosen)) {
        return numbers(chosen);
      }
    }
    return Set.of();
  }

  private static boolean hasMajority(EnsembleState state, List<Machine> voters) {
    return voters.stream().filter(state::runs).count() * 2 > voters.size();
  }

  private static boolean survivesAnyZoneLoss(List<Machine> voters) {
    return zoneSizes(voters).stream().allMatch(votes -> votes * 2 < voters.size());
  }

  private static Collection<Long> zoneSizes(List<Machine> machines) {
    return machines.stream()
        .collect(Collectors.groupingBy(Machine::failureDomain, Collectors.counting()))
        .values();
  }

  private static Set<Integer> numbers(List<Machine> machines) {
    return machines.stream().map(Machine::number).collect(Collectors.toSet());
  }

  /** The best come first. */
  private static List<Machine> choose(
      EnsembleState state, List<Machine> candidates, int count, Set<Integer> avoided) {
    List<Machine> left = new ArrayList<>(candidates);
    List<String> zones = new ArrayList<>();
    List<Machine> chosen = new ArrayList<>();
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
      chosen.add(next);
    }
    return chosen;
  }
}
