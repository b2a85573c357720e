package io.sandrift.server.net.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The east has a and b, and the west c and d. Server e is down. */
@Tag("D6")
class ZoneRiskTest {

  @ParameterizedTest
  @CsvSource({
    "ac bd, 1, ''",
    "ac ab, 1, no other zone has a whole copy of db",
    "ac be, 1, no other zone has a whole copy of db",
    "ac e, 1, ''",
    "acd bd, 2, writes to db would wait for --min-in-sync"
  })
  void theEastMayFailIfTheWestCanServe(String sets, int minInSync, String risk) {
    ZoneRisk.Stored volume =
        new ZoneRisk.Stored(
            new VolumeName("db"),
            minInSync,
            Stream.of(sets.split(" ")).map(set -> PartitionState.first(ids(set))).toList());

    assertThat(
            String.join(
                "",
                ZoneRisk.ofData(List.of(volume), Set.copyOf(ids("abcd")), Set.copyOf(ids("cd")))))
        .isEqualTo(risk);
  }

  @ParameterizedTest
  @CsvSource({
    "office, abcdw, ''",
    "office, abcd, ZooKeeper would lack a majority; start it on w",
    "east, abcdw, it has 3 of ZooKeeper's 5 votes; put a witness in a zone of its own"
  })
  void theEastMayFailIfAMajorityRunsElsewhere(String witnessZone, String running, String risk) {
    List<String> zones = List.of("east", "east", "west", "west", witnessZone);
    List<Machine> machines = new ArrayList<>();
    List<QuorumMember> seats = new ArrayList<>();
    Map<Integer, MemberStatus> present = new HashMap<>();
    for (int number = 0; number < zones.size(); number++) {
      String name = "abcdw".substring(number, number + 1);
      machines.add(
          new Machine(number, name, "192.0.2." + number, zones.get(number), false, "", false));
      seats.add(new QuorumMember(number, "192.0.2." + number, true));
      if (running.contains(name)) {
        present.put(number, new MemberStatus(false, 0, ""));
      }
    }
    EnsembleState ensemble =
        new EnsembleState(new Roster(5, machines, List.of()), seats, 1, present);

    assertThat(ZoneRisk.ofVotes("east", Machine::zone, ensemble).orElse("")).isEqualTo(risk);
  }

  @Test
  void noWitnessIsAdvisedIfThereIsAThirdZone() {
    List<Machine> machines =
        List.of(
            new Machine(1, "a", "192.0.2.1", "east", false, "", false),
            new Machine(2, "b", "192.0.2.2", "west", false, "", false),
            new Machine(3, "w", "192.0.2.3", "office", true, "", false));
    EnsembleState ensemble =
        new EnsembleState(
            new Roster(4, machines, List.of()),
            List.of(new QuorumMember(1, "192.0.2.1", true)),
            1,
            Map.of());

    assertThat(ZoneRisk.ofVotes("east", Machine::zone, ensemble).orElseThrow())
        .contains("that all machines run")
        .doesNotContain("witness");
  }

  private static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }
}
