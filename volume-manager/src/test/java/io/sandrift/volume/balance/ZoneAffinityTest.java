package io.sandrift.volume.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.InZone;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The whole planner, with servers of one disk. A server is a letter, and a partition the letters of
 * its copies, the primary's first. The east has a and b, the west c and d, and the north e.
 */
@Tag("D6")
class ZoneAffinityTest {

  private static final class Volume {
    final VolumeId id;
    final List<String> partitions;
    String sessions;
    String hostZone = "";
    Locality locality = Locality.STRIPED;

    Volume(int number, String sessions, String... partitions) {
      this.id = new VolumeId(new UUID(0, number));
      this.sessions = sessions;
      this.partitions = new ArrayList<>(List.of(partitions));
    }

    List<PartitionState> entries() {
      return partitions.stream().map(its -> PartitionState.first(ids(its))).toList();
    }
  }

  private final DataPlanner planner = new DataPlanner();
  private final List<Volume> volumes = new ArrayList<>();
  private final List<ReplicaMove> shifts = new ArrayList<>();
  private Map<String, List<ServerId>> zones =
      Map.of("east", ids("ab"), "west", ids("cd"), "north", ids("e"));
  private BalanceMode mode = BalanceMode.FULL;
  private BalanceState state = BalanceState.EMPTY;
  private boolean wantsCopies;
  private boolean isMoving;
  private boolean isSettled = true;
  private String busy = "";
  private String slow = "";
  private int second;

  @ParameterizedTest
  @EnumSource(names = {"ROLES", "FULL"})
  void primariesFollowIntoTheZoneOfTheSessions(BalanceMode given) {
    mode = given;
    Volume db = add("cd", "ac", "bd", "ca", "ad");
    run(66);
    assertThat(db.partitions).containsExactly("ca", "db", "ca", "da");
  }

  @Test
  void theMinuteBeginsAnewInEachZone() {
    Volume db = add("a", "ac", "ca");
    run(50);
    db.sessions = "c";
    run(58);
    assertThat(shifts).isEmpty();
  }

  @Test
  void aPartitionWithoutACopyThereKeepsItsPrimary() {
    Volume db = add("e", "ac", "ce");
    run(300);
    assertThat(db.partitions).containsExactly("ac", "ec");
  }

  @Test
  void severalCopiesInTheZoneShareTheRoles() {
    Volume db = add("c", "acd", "acd");
    run(66);
    assertThat(db.partitions).containsExactly("cad", "dac");
  }

  @Test
  void aVolumeFollowsOnlyOnceInTenMinutes() {
    Volume db = add("c", "ac", "bd");
    run(66);
    db.sessions = "a";
    run(590);
    assertThat(db.partitions).containsExactly("ca", "db");
    run(14);
    assertThat(db.partitions).containsExactly("ac", "bd");
  }

  @Test
  void rolesThatStayedBehindFollowSoon() {
    Volume db = add("c", "ac", "bd");
    run(64);
    assertThat(shifts).hasSize(2);
    db.partitions.set(1, "bd");
    run(20);
    assertThat(db.partitions).containsExactly("ca", "db");
  }

  @Test
  void aHundredVolumesFollowWithinTwoMinutes() {
    IntStream.range(0, 100).forEach(any -> add("c", "ac", "bd"));
    run(110);
    assertThat(volumes).allMatch(each -> each.partitions.equals(List.of("ca", "db")));
  }

  @Test
  void rolesFollowWhileOtherDataMove() {
    Volume db = add("c", "ac", "bd");
    isMoving = true;
    run(66);
    assertThat(db.partitions).containsExactly("ca", "db");
  }

  @Test
  void aPartitionWaitsUntilItsCopiesAreInSync() {
    add("c", "ac", "bd");
    isSettled = false;
    run(300);
    assertThat(shifts).isEmpty();
  }

  @Test
  void aVolumeThatIsUsedFromTwoZonesStays() {
    add("ac", "ac", "ca", "bd", "db");
    run(300);
    assertThat(shifts).isEmpty();
  }

  @Test
  void aVolumeWhoseHostStandsInAnotherZoneStays() {
    add("c", "ac", "bd").hostZone = "east";
    run(300);
    assertThat(shifts).isEmpty();
  }

  @Test
  void oneNamedZoneDrawsNothing() {
    zones = Map.of("west", ids("cd"));
    add("c", "ac", "bd");
    run(300);
    assertThat(shifts).isEmpty();
  }

  @Test
  void aSlowDiskGetsNoRole() {
    mode = BalanceMode.ROLES;
    busy = "d";
    slow = "d";
    Volume db = add("c", "ac", "bd");
    run(300);
    assertThat(db.partitions).containsExactly("ca", "bd");
  }

  @Test
  void adviceIsGivenOnceAndChangesNothing() {
    mode = BalanceMode.ADVISE;
    add("c", "ac", "bd");
    run(300);
    assertThat(shifts).isEmpty();
    assertThat(state.decisions()).singleElement().matches(PlannerDecision::advice);
  }

  @Test
  void aBusyDiskHandsNoRoleOutOfTheZone() {
    mode = BalanceMode.ROLES;
    busy = "c";
    add("c", "ca", "cb", "ca", "cb");
    run(900);
    assertThat(shifts).isEmpty();
  }

  @Test
  void stripingHandsNoRoleOutOfTheZone() {
    add("e", "ea", "eb", "ec", "ed").locality = Locality.SHARED;
    run(3600);
    assertThat(shifts).isEmpty();
  }

  private Volume add(String sessions, String... partitions) {
    volumes.add(new Volume(volumes.size(), sessions, partitions));
    return volumes.get(volumes.size() - 1);
  }

  private static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(letter -> new ServerId(Character.toString(letter))).toList();
  }

  private void run(int seconds) {
    Map<ServerId, PlannerInput.Site> sites = new HashMap<>();
    ids("abcde").forEach(id -> sites.put(id, new PlannerInput.Site("host-" + id, 1, false)));
    zones.forEach(
        (zone, its) -> its.forEach(id -> sites.put(id, new PlannerInput.Site(zone, 1, false))));
    for (int end = second + seconds; second < end; second += 2) {
      PlannerInput survey =
          new PlannerInput(
              ids("abcde").stream().map(this::report).toList(), sites, Set.of(), isMoving);
      DataPlanner.Outcome outcome =
          planner.plan(mode, state, survey, Instant.EPOCH, Duration.ofSeconds(second));
      state = outcome.state();
      wantsCopies = outcome.wantsCopies();
      outcome.shifts().forEach(this::carryOut);
    }
  }

  private void carryOut(ReplicaMove shift) {
    shifts.add(shift);
    List<String> partitions =
        volumes.stream()
            .filter(each -> each.id.equals(shift.copy().lineage()))
            .findAny()
            .orElseThrow()
            .partitions;
    String before = partitions.get(shift.copy().partition());
    String to = shift.to().server().value();
    partitions.set(
        shift.copy().partition(),
        shift.goal() == ReplicaMove.Goal.LEAD
            ? to + before.replace(to, "")
            : before.replace(shift.from().server().value(), to));
  }

  private ServerReport report(ServerId server) {
    List<CopyLoad> copies = new ArrayList<>();
    List<VolumeLoad> loads = new ArrayList<>();
    boolean isBusy = busy.contains(server.value());
    for (Volume volume : volumes) {
      VolumeName name = new VolumeName("v" + volumes.indexOf(volume));
      boolean isListed = !busy.isEmpty() || planner.followingLineages().contains(volume.id);
      for (int number = 0; number < volume.partitions.size(); number++) {
        List<ServerId> replicas = ids(volume.partitions.get(number));
        if (wantsCopies && isListed && replicas.contains(server)) {
          double reads = replicas.get(0).equals(server) ? 100 : 0;
          copies.add(
              new CopyLoad(volume.id, name, number, 10, reads, 0, replicas, isSettled, "", 10));
        }
      }
      if (volume.sessions.contains(server.value())) {
        InZone zone = InZone.at(server, zones, Stream.of(volume.hostZone), volume.entries());
        loads.add(
            new VolumeLoad(name.value(), volume.id, 0, 400, 1)
                .with(Mount.at(server, 1, volume.locality, volume.entries(), zone)));
      }
    }
    DiskLoad disk =
        new DiskLoad(
            new DiskOrServer(server, 1, "d1"),
            "ssd",
            true,
            true,
            100_000,
            1000,
            0,
            isBusy ? new Activity(1, 200, 5, 400) : new Activity(0.1, 20, 5, 50),
            new Speed(slow.contains(server.value()) ? 10 : 100, 1),
            copies);
    return new ServerReport(server, List.of(disk), List.of(), null, loads, false, null);
  }
}
