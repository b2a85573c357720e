package io.sandrift.server.replication;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class ResyncSchedulerTest {
  private static final VolumeId VOLUME = VolumeId.random();
  private static final ServerId RECEIVER = new ServerId("b");
  private final EmbeddedChannel time = new EmbeddedChannel();
  private ResyncThrottle throttle = ResyncThrottle.NONE;
  private final ResyncScheduler turns =
      new ResyncScheduler(
          new ServerId("self"), new ReplicaLoop(time.eventLoop(), Optional::empty), () -> throttle);
  private final List<Integer> begun = new ArrayList<>();
  private final List<Consumer<Content>> ends = new ArrayList<>();
  private int slowPartitions;
  private int disks = 1;
  private int grainsInRun = 1;

  @Test
  void aRunTakesThePlacesOfAllItsGrains() {
    grainsInRun = ResyncScheduler.WINDOW / 2;
    IntStream.range(0, 100).forEach(p -> add(p, 1));
    time.runPendingTasks();
    ends.get(0).accept(null);
    time.runPendingTasks();

    assertThat(begun).hasSize(3);
  }

  @Test
  void fewestCopiesGoFirst() {
    add(0, 2);
    add(1, 1);
    add(2, 1);
    time.runPendingTasks();
    assertThat(begun).containsExactly(1, 2, 0);
  }

  @Test
  void noMoreThanTheWindowIsInFlight() {
    IntStream.range(0, 100).forEach(p -> add(p, 1));
    time.runPendingTasks();
    ends.get(0).accept(null);
    time.runPendingTasks();
    assertThat(begun).hasSize(ResyncScheduler.WINDOW + 1);
  }

  @Test
  void eachDiskGetsAWindowWhileTheReceiverAnswersPromptly() {
    disks = 12;
    IntStream.range(0, 1000).forEach(p -> add(p, 1));

    answer(50, 0);

    assertThat(begun.stream().collect(groupingBy(p -> p % disks, counting())).values())
        .hasSize(disks)
        .containsOnly((long) ResyncScheduler.DISK_WINDOW);
  }

  @Test
  void lateAnswersLeaveAllDisksOneWindow() {
    disks = 12;
    IntStream.range(0, 1000).forEach(p -> add(p, 1));
    answer(50, 0);

    answer(6, ResyncScheduler.MAX_PROMPT_DELAY.toNanos() + 1);
    begun.clear();
    List.copyOf(ends).forEach(end -> end.accept(null));
    time.runPendingTasks();

    assertThat(begun).hasSize(ResyncScheduler.WINDOW);
  }

  private void answer(int times, long nanos) {
    for (int i = 0; i < times; i++) {
      time.runPendingTasks();
      turns.answeredAfter(RECEIVER, nanos);
    }
  }

  @Test
  void aPausedResyncHoldsNoOtherUp() {
    time.freezeTime();
    throttle = (volume, partition, to, bytes) -> bytes;
    add(0, 1);
    time.runPendingTasks();
    ends.get(0).accept(new CopiedPart(CopiedPart.EMPTY_UNIT.history(), null, 512));
    add(0, 1);
    add(1, 1);
    time.runPendingTasks();
    assertThat(begun).containsExactly(0, 1);

    time.advanceTimeBy(512, TimeUnit.NANOSECONDS);
    time.runPendingTasks();
    assertThat(begun).containsExactly(0, 1, 0);
  }

  @Test
  @Tag("D1")
  void resyncsOfADiskThatTurnsSlowLeaveRoomForOthers() {
    IntStream.range(0, 100).forEach(p -> add(p, 1));
    add(100, 2);
    slowPartitions = 100;
    time.runPendingTasks();
    ends.get(0).accept(null);
    time.runPendingTasks();

    assertThat(begun).containsExactly(0, 1, 2, 3, 100, 4);
  }

  private void add(int partition, int inSync) {

    turns.add(
        new PartitionId(VOLUME, partition),
        RECEIVER,
        partition % disks,
        inSync,
        () -> partition < slowPartitions,
        new ResyncScheduler.Copy(
            grainsInRun,
            ended -> {
              begun.add(partition);
              ends.add(ended);
            }));
  }
}
