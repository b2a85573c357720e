package io.sandrift.load.ensemble.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterPlanTest {

  /**
   * Each word is a machine: V a voter, O an observer. Lower case is down, ! down for long, -
   * leaving, and a digit names a zone.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "two machines have one voter, V O, V O",
    "three machines have three, V O O, V V V",
    "four machines have three, V V V O, V V V O",
    "six machines have five, V V V O O O, V V V V V O",
    "a joiner that doesn't run gets no vote, V O o, V O O",
    "voters don't grow to an even number, V V V O o, V V V O O",
    "a voter that is down keeps its vote, V V v O, V V V O",
    "a voter that is down for long is replaced, V V v! O, V V O V",
    "a lost voter stays if nobody can replace it, V V v!, V V V",
    "two voters wait for a reinstalled third, V V o, V V O",
    "voters are spread over zones, V1 V1 V2 O3, V O V V",
    "a third machine in one of three zones gets no vote, V1 O1 V2 V3 O1, V O V V O",
    "five voters become three if that lets any zone fail, V1 V1 V1 V2 V3, V O O V V",
    "five stay while one of the three would be down, V1 V1 V1 V2 v3, V V V V V",
    "five vote if no zone has three of them, V1 O1 O1 V2 O2 V3, V V O V V V",
    "five vote in two zones, V1 V1 V2 O1 O2, V V V V V",
    "a lost voter's zone doesn't lose its weight, V1 V1 O1 V2 v2! V3, V O O V O V",
    "a leaving voter hands its vote over, V- V V O, O V V V",
    "the only voter hands its vote over, V- O, O V",
    "the only voter stays while its successor is down, V- o, V O",
    "a running machine becomes the only voter, v V V-, O V O",
    "zones count less than a running majority, V1 V1 v2 v3 V1-, V V V O O",
  })
  void votersAreChosen(String rule, String before, String after) {
    List<Machine> machines = new ArrayList<>();
    List<QuorumMember> seats = new ArrayList<>();
    Map<Integer, MemberStatus> running = new HashMap<>();
    Set<Integer> lost = new HashSet<>();
    for (String word : before.split(" ")) {
      int number = machines.size() + 1;
      String address = "192.0.2." + number;
      machines.add(
          new Machine(
              number,
              "m" + number,
              address,
              word.replaceAll("\\D", ""),
              false,
              "",
              word.contains("-")));
      seats.add(new QuorumMember(number, address, word.matches("[Vv].*")));
      if (Character.isUpperCase(word.charAt(0))) {
        running.put(number, new MemberStatus(false, 0, ""));
      }
      if (word.contains("!")) {
        lost.add(number);
      }
    }
    EnsembleState state = new EnsembleState(new Roster(99, machines, List.of()), seats, 1, running);

    for (int step = 0; step < 2; step++) {
      List<QuorumMember> next = VoterPlan.next(state, lost).orElse(state.seats());
      // ZooKeeper would refuse to promote an observer directly.
      assertThat(state.seats())
          .filteredOn(seat -> !seat.voter())
          .noneMatch(seat -> next.contains(new QuorumMember(seat.number(), seat.address(), true)));
      state = new EnsembleState(state.roster(), next, 1, running);
    }

    assertThat(VoterPlan.next(state, lost)).isEmpty();
    assertThat(state.seats().stream().map(seat -> seat.voter() ? "V" : "O"))
        .containsExactly(after.split(" "));
  }

  /** Machines join and leave in any order; the plan runs after each of these events. */
  @Test
  void anyZoneMayFailWheneverThereAreThreeZones() {
    Seeds.each(
        200,
        seed -> {
          Random random = new Random(seed);
          List<Machine> machines = new ArrayList<>(List.of(machine(1, random)));
          List<QuorumMember> seats = List.of(new QuorumMember(1, machines.get(0).address(), true));
          for (int number = 2; number < 30; number++) {
            int index = random.nextInt(machines.size());
            if (machines.size() < 2 || random.nextInt(9) >= machines.size()) {
              machines.add(machine(number, random));
            } else {
              machines.set(index, machines.get(index).withLeaving(true));
            }
            EnsembleState state = planned(machines, seats);
            machines.removeIf(Machine::leaving);
            seats = state.seats();

            List<String> votes = machines.stream().filter(state::votes).map(Machine::zone).toList();
            assertThat(votes).hasSize(VoterPlan.votersAmong(machines));
            if (machines.stream().map(Machine::zone).distinct().count() >= 3) {
              assertThat(votes)
                  .allMatch(zone -> Collections.frequency(votes, zone) * 2 < votes.size());
            }
          }
        });
  }

  private static Machine machine(int number, Random random) {
    String zone = "zone-" + random.nextInt(1 + random.nextInt(4));
    return new Machine(number, "m" + number, "192.0.2." + number, zone, false, "", false);
  }

  private static EnsembleState planned(List<Machine> machines, List<QuorumMember> seats) {
    Map<Integer, MemberStatus> running = new HashMap<>();
    machines.forEach(each -> running.put(each.number(), new MemberStatus(false, 0, "")));
    Roster roster = new Roster(99, List.copyOf(machines), List.of());
    EnsembleState state = new EnsembleState(roster, seats, 1, running);
    for (int step = 0; step < 2; step++) {
      state =
          new EnsembleState(
              roster, VoterPlan.next(state, Set.of()).orElse(state.seats()), 1, running);
    }
    assertThat(VoterPlan.next(state, Set.of())).isEmpty();
    return state;
  }

  @Test
  void aConfigurationIsReadAsItWasWritten() {
    List<QuorumMember> seats =
        List.of(
            new QuorumMember(1, "192.0.2.11", true),
            new QuorumMember(2, "2001:db8:0:0:0:0:0:2", false));

    assertThat(
            QuorumMember.parse(
                seats.get(1).line() + "\n" + seats.get(0).line() + "\nversion=100000002"))
        .isEqualTo(seats);
  }

  @ParameterizedTest
  @CsvSource({"2, ''", "3, has no failover", "4, ''", "5, only one machine may fail", "6, ''"})
  void aRemovalNamesTheSafetyThatItCosts(int count, String cost) {
    List<Machine> machines = new ArrayList<>();
    List<QuorumMember> seats = new ArrayList<>();
    Map<Integer, MemberStatus> running = new HashMap<>();
    for (int number = 1; number <= count; number++) {
      machines.add(new Machine(number, "m" + number, "192.0.2." + number, "", false, "", false));
      seats.add(
          new QuorumMember(number, "192.0.2." + number, number <= VoterPlan.votersAmong(count)));
      running.put(number, new MemberStatus(false, 0, ""));
    }
    EnsembleState state = new EnsembleState(new Roster(99, machines, List.of()), seats, 1, running);

    String words = state.costOfRemoving(machines.get(0)).orElse("");

    assertThat(words).contains(cost);
    assertThat(words.isEmpty()).isEqualTo(cost.isEmpty());
  }
}
