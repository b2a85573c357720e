package io.sandrift.volume.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Four volumes share one disk, which gives each the same unless it asks for less. */
@Tag("D4")
class MinIopsControllerTest {

  private static final ServerId SERVER = new ServerId("a");
  private static final double DISK_IOPS = 4000;
  private static final double GREEDY = 1e6;

  private static final class Host {
    final String name;
    final VolumeId id;
    double demand = GREEDY;

    /** What its queue depth allows on an idle disk. */
    double most = GREEDY;

    int minIops;
    double iops;

    Host(String name) {
      this.name = name;
      this.id = new VolumeId(new UUID(1, name.hashCode()));
    }
  }

  private final Host gold = new Host("gold");
  private final Host one = new Host("one");
  private final List<Host> hosts = List.of(gold, one, new Host("two"), new Host("three"));
  private final MinIopsController minimums = new MinIopsController();
  private List<NeighbourLimit> limits = List.of();
  private double leastOfOne = GREEDY;
  private int now;

  /** Whether the disk is still busy with what the neighbours have queued. */
  private boolean hasBacklog;

  @ParameterizedTest
  @ValueSource(ints = {1500, 2500, 3700})
  void aMinimumThatTheDiskCanGiveHoldsWithoutAnAlert(int minimum) {
    gold.minIops = minimum;
    run(80);

    for (int round = 0; round < 100; round++) {
      run(2);
      assertThat(gold.iops).isGreaterThan(0.8 * minimum);
      assertThat(minimums.unmet()).isEmpty();
    }
  }

  @Test
  void limitsReturnOnlySlowlyToARateThatHasStarvedTheVolume() {
    gold.minIops = 1500;
    gold.demand = 1500;
    run(20);

    int starvedRounds = 0;
    for (int round = 0; round < 200; round++) {
      run(2);
      starvedRounds += gold.iops < 0.92 * 1500 ? 1 : 0;
    }

    assertThat(starvedRounds).isBetween(1, 15);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 22})
  void oneBadRoundTakesBackACarefulRise(int second) {
    gold.minIops = 1500;
    gold.demand = 1500;
    run(second);
    int before = limits.get(0).maxIops();

    gold.most = 1300;
    run(2);
    gold.most = GREEDY;
    run(2);

    assertThat(limits.get(0).maxIops()).isBetween((int) (0.9 * before), before - 1);
  }

  @Test
  void aMinimumFarBeyondTheDiskIsToldAndCostsTheNeighboursLittle() {
    gold.minIops = 50_000;

    run(30);

    assertThat(limits).isEmpty();
    assertThat(minimums.unmet()).containsExactly("gold");
    assertThat(leastOfOne).isGreaterThan(DISK_IOPS / 4 / 3);
  }

  @Test
  void aMinimumJustBeyondTheDiskIsGivenUpToo() {
    gold.minIops = 4500;

    run(120);

    assertThat(limits).isEmpty();
    assertThat(minimums.unmet()).containsExactly("gold");
  }

  @Test
  void cutsThatGainNothingWhileQueuesDrainAreNoReasonToGiveUp() {
    gold.minIops = 1500;
    gold.most = 200;
    hasBacklog = true;
    run(30);
    gold.most = GREEDY;
    hasBacklog = false;

    run(20);

    assertThat(gold.iops).isGreaterThan(0.9 * 1500);
  }

  @Test
  void limitsThatGainTheVolumeNothingEnd() {
    gold.minIops = 1000;
    gold.most = 850;

    run(30);

    assertThat(limits).isEmpty();
    assertThat(minimums.unmet()).containsExactly("gold");
  }

  @Test
  void aMinimumThatCantBeMetWithoutAnyNeighbourIsTold() {
    hosts.forEach(host -> host.demand = host == gold ? GREEDY : 0);
    gold.minIops = 50_000;

    run(20);

    assertThat(minimums.unmet()).containsExactly("gold");
  }

  @Test
  void aMinimumThatCantBeMetLeavesAnotherOneItsLimits() {
    gold.minIops = 50_000;
    one.minIops = 1500;

    run(120);

    assertThat(one.iops).isGreaterThan(0.85 * 1500);
    assertThat(minimums.unmet()).containsExactly("gold");
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 20, 1800})
  void limitsEndWithinTenSecondsOfTheVolumesAskingForLess(double demand) {
    gold.minIops = 3000;
    run(60);
    assertThat(limits).hasSize(3);

    gold.demand = demand;
    run(8);

    assertThat(limits).isEmpty();
  }

  @Test
  void limitsEndWithTheMinimum() {
    gold.minIops = 3000;
    run(60);

    gold.minIops = 0;
    run(2);

    assertThat(limits).isEmpty();
  }

  @Test
  void theAlertEndsWhenTheVolumeGoesIdle() {
    gold.minIops = 50_000;
    run(60);

    gold.demand = 0;
    run(12);

    assertThat(minimums.unmet()).isEmpty();
  }

  @Test
  void aLoweredMinimumIsTriedAtOnce() {
    gold.minIops = 50_000;
    run(60);

    gold.minIops = 2000;
    run(30);

    assertThat(gold.iops).isGreaterThan(0.85 * 2000);
    assertThat(minimums.unmet()).isEmpty();
  }

  @Test
  void theAlertEndsForGoodOnceALaterTrySucceeds() {
    gold.minIops = 2000;
    gold.most = 900;
    run(60);
    gold.most = GREEDY;
    run(640);

    for (int round = 0; round < 100; round++) {
      run(2);
      assertThat(minimums.unmet()).isEmpty();
    }
  }

  private void run(int seconds) {
    for (int end = now + seconds; now < end; now += 2) {
      limits = minimums.next(new PlannerRun(BalanceMode.FULL, survey(), Instant.EPOCH, now));
    }
  }

  private PlannerInput survey() {
    List<VolumeLoad> loads = new ArrayList<>();
    List<CopyLoad> copies = new ArrayList<>();
    double left = DISK_IOPS;
    for (Host host : hosts.stream().sorted(Comparator.comparingDouble(this::asks)).toList()) {
      host.iops = Math.min(asks(host), left / (hosts.size() - loads.size()));
      left -= host.iops;
      boolean waits = host.iops < asks(host) || host.iops == host.most;
      loads.add(
          new VolumeLoad(
              host.name, host.id, host.minIops, host.iops, hasBacklog || waits ? 4 : 0.1));
      VolumeName name = new VolumeName(host.name);
      copies.add(new CopyLoad(host.id, name, 0, 0, host.iops, 0, List.of(SERVER), true, "", 0));
    }
    leastOfOne = Math.min(leastOfOne, one.iops);
    Activity activity =
        new Activity(hasBacklog ? 1 : 1 - left / DISK_IOPS, 20, DISK_IOPS - left, DISK_IOPS - left);
    DiskLoad disk =
        new DiskLoad(
            new DiskOrServer(SERVER, 1, "d1"), "ssd", true, true, 1, 0, 0, activity, null, copies);
    ServerReport report =
        new ServerReport(SERVER, List.of(disk), List.of(), null, loads, false, null);
    return new PlannerInput(List.of(report), Map.of(), Set.of(), false);
  }

  private double asks(Host host) {
    return limits.stream()
        .filter(limit -> limit.volume().equals(host.name))
        .mapToDouble(NeighbourLimit::maxIops)
        .reduce(Math.min(host.demand, host.most), Math::min);
  }
}
