package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ticks cost with many replicas, and that those which rest miss nothing. */
@Tag("S12")
@Tag("long")
class TickScheduleTest {
  private static final int PARTITIONS = 1000;

  private final SimulatedWorld world = new SimulatedWorld(0, false);
  private final SimulatedServer a = new SimulatedServer(world, "a", 1, true, SafetyRule.Book.ALL);
  private final SimulatedServer b = new SimulatedServer(world, "b", 1, true, SafetyRule.Book.ALL);
  private final List<PartitionId> partitions =
      IntStream.range(0, PARTITIONS)
          .mapToObj(number -> new PartitionId(new VolumeId(new UUID(1, 2)), number))
          .toList();

  @Test
  void idleReplicasRest() {
    settle();

    assertThat(a.replicas().awake()).isZero();
    assertThat(b.replicas().awake()).isZero();
  }

  @Test
  void aWriteWakesOnlyItsReplicas() {
    settle();
    PartitionId partition = partitions.stream().filter(p -> a.leading(p) != null).findFirst().get();

    a.leading(partition)
        .write(
            world.entry(partition).epoch(),
            SimulatedCopy.range(0, 1),
            new SimulatedCopy.Values(new int[] {1}),
            outcome -> {});

    assertThat(a.replicas().awake()).isOne();
  }

  @Test
  void restingSecondariesAreWokenWhenTheirPromiseEnds() {
    settle();
    a.kill();

    pass(Leases.PROMISE_DURATION + 100 * SimulatedWorld.MILLI);

    assertThat(partitions)
        .allMatch(
            p ->
                world.entry(p).primary().equals(b.id)
                    || !b.replicas().replica(p).waitsForNothingUntil(b.now()));
  }

  @Test
  void restingPrimariesAreWokenWhenTheirLeaseEnds() {
    settle();
    long led = partitions.stream().filter(p -> a.leading(p) != null).count();
    b.pause();

    pass(Leases.LEASE_DURATION + 200 * SimulatedWorld.MILLI);

    assertThat(a.replicas().awake())
        .isGreaterThanOrEqualTo((int) led)
        .isGreaterThan(PARTITIONS / 2);
  }

  @Test
  @Tag("D7")
  void aSliceThatHasWaitedLongDoesMore() {
    Queue<Runnable> turns = new ArrayDeque<>();
    AtomicLong now = new AtomicLong();
    List<Integer> visited = new ArrayList<>();
    new TimeSlicer(64, turns::add, now::get).forEach(Collections.nCopies(8000, 1), visited::add);

    now.addAndGet(100 * SimulatedWorld.MILLI);
    turns.remove().run();

    assertThat(visited).hasSize(64 + 640);
  }

  @Test
  @Tag("D7")
  void aSliceOfSlowStepsEndsBeforeALeaseWouldExpire() {
    Queue<Runnable> turns = new ArrayDeque<>();
    AtomicLong now = new AtomicLong();

    new TimeSlicer(64, turns::add, now::get)
        .forEach(Collections.nCopies(64, 20 * SimulatedWorld.MILLI), now::addAndGet);

    assertThat(now.get()).isLessThan(Leases.RENEWAL_INTERVAL);
    assertThat(turns).hasSize(1);
  }

  @Test
  void noTurnHasMoreThanASliceOfALoop() {
    Queue<Runnable> turns = new ArrayDeque<>();
    List<PartitionId> visited = new ArrayList<>();

    new TimeSlicer(64, turns::add, () -> 0).forEach(partitions, visited::add);

    for (int turn = 1; !turns.isEmpty(); turn++) {
      assertThat(visited).hasSize(64 * turn);
      turns.remove().run();
    }
    assertThat(visited).isEqualTo(partitions);
  }

  /** Ends just after all have begun a rest, so that the end of that explains no wake-up. */
  private void settle() {
    world.trouble = 0;
    world.servers().addAll(List.of(a, b));
    for (PartitionId partition : partitions) {
      world.create(partition, PartitionState.first(List.of(a.id, b.id)).blank());
      world.servers().forEach(server -> server.create(partition, 1));
    }
    world.servers().forEach(SimulatedServer::start);
    pass(10 * SimulatedWorld.SECOND);
    for (SimulatedServer server : world.servers()) {
      partitions.forEach(partition -> server.replicas().replica(partition).wake());
    }
    pass(150 * SimulatedWorld.MILLI);
  }

  private void pass(long nanos) {
    long until = world.now() + nanos;
    while (world.step(until)) {
      // Each step is one event.
    }
  }
}
