package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.task.Worker;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class OpeningQueueTest implements OpeningQueue.Owner {

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Set<VolumeId> open = new HashSet<>();
  private final List<VolumeId> failed = new ArrayList<>();
  private final List<CompletableFuture<?>> results = new ArrayList<>();
  private final Worker threads = new Worker("opening-test", OpeningQueue.MAX_BATCH);
  private final OpeningQueue<Integer> queue =
      new OpeningQueue<>(this, threads, Duration.ofMinutes(1), () -> 0, this::stretch);
  private final List<CompletableFuture<?>> starts = new ArrayList<>();
  private int stretch = 1;

  @AfterEach
  void close() {
    queue.close();
  }

  @Override
  public void submit(Runnable task) {
    tasks.add(task);
  }

  @Override
  public boolean isOpen(VolumeId lineage) {
    return open.contains(lineage);
  }

  @Override
  public CompletableFuture<?> whenStarted(VolumeId lineage) {
    starts.add(new CompletableFuture<>());
    return starts.get(starts.size() - 1);
  }

  private int stretch() {
    return stretch;
  }

  @Override
  public void failedToOpen(VolumeId lineage, Throwable cause) {
    failed.add(lineage);
  }

  @Test
  void differentLineagesOpenInParallel() {
    CyclicBarrier both = new CyclicBarrier(2);
    var first = forServer(id(1), () -> both.await(10, TimeUnit.SECONDS));
    var second = forServer(id(2), () -> both.await(10, TimeUnit.SECONDS));

    runOneBatch();

    assertThat(List.of(first.join(), second.join())).containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void twoUnitsOfOneLineageOpenOneAfterTheOther() {
    var volume = forLogin("volume", id(1), () -> 1);
    var clone = forLogin("clone", id(1), () -> 2);

    runOneBatch();
    assertThat(volume).isCompletedWithValue(1);
    assertThat(clone).isNotDone();

    runOneBatch();
    assertThat(clone).isCompletedWithValue(2);
  }

  @Test
  void callersShareAnOpening() {
    forLogin("volume", id(1), () -> 1);
    var second = forLogin("volume", id(1), () -> 2);

    runOneBatch();

    assertThat(second).isCompletedWithValue(1);
  }

  @Test
  void aStormOfLoginsIsOvertakenByServersAndByLoginsToOpenLineages() {
    var storm = logins(50);
    open.add(id(100));
    var toOpen = forLogin("open", id(100), () -> 100);
    var ofServer = forServer(id(101), () -> 101);

    runOneBatch();

    assertThat(toOpen).isDone();
    assertThat(ofServer).isDone();
    assertThat(storm)
        .filteredOn(CompletableFuture::isDone)
        .isEqualTo(storm.subList(0, OpeningQueue.MAX_LOGINS));
  }

  @Test
  void oneLoginAdvancesHoweverManyServersWait() {
    IntStream.range(100, 150).forEach(number -> forServer(id(number), () -> number));
    var storm = logins(5);

    runOneBatch();

    assertThat(storm).filteredOn(CompletableFuture::isDone).containsExactly(storm.get(0));
  }

  @Test
  void aLaggingServerOpensTheNextVolumeOnlyWhenOneHasStarted() {
    stretch = 2;
    logins(50);
    runAll();
    assertThat(ended()).isEqualTo(OpeningQueue.MAX_STARTING);

    starts.get(0).complete(null);
    runAll();
    assertThat(ended()).isEqualTo(OpeningQueue.MAX_STARTING + 1);
  }

  @Test
  void aCalmServerDoesNotWaitForStarts() {
    logins(50);

    runAll();

    assertThat(ended()).isEqualTo(50);
  }

  @Test
  void aFailureIsReportedAndMayBeRetried() {
    var broken =
        forServer(
            id(1),
            () -> {
              throw new IOException("no disk");
            });
    runOneBatch();
    var again = forServer(id(1), () -> 1);
    runOneBatch();

    assertThatThrownBy(broken::join).hasCauseInstanceOf(IOException.class);
    assertThat(failed).containsExactly(id(1));
    assertThat(again).isCompletedWithValue(1);
  }

  @Test
  void aWaitTimesOutIfTheQueueStandsStill() {
    assertThatThrownBy(waitForThreeTimeouts(1)::join).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void aLaggingServersQueueMayStandStillForLonger() {
    assertThatThrownBy(waitForThreeTimeouts(4)::join)
        .hasCauseInstanceOf(StillQueuedException.class);
  }

  /** The queue's clock jumps after its first reading, and no opening runs. */
  private CompletableFuture<Integer> waitForThreeTimeouts(int factor) {
    Duration timeout = Duration.ofMillis(10);
    AtomicLong clock = new AtomicLong();
    return new OpeningQueue<Integer>(
            this, threads, timeout, () -> clock.getAndSet(3 * timeout.toNanos()), () -> factor)
        .forServer(id(1), timeout, () -> 1);
  }

  private CompletableFuture<Integer> forServer(VolumeId lineage, Callable<Integer> work) {
    return kept(queue.forServer(lineage, Duration.ofMinutes(1), work));
  }

  private CompletableFuture<Integer> forLogin(
      Object unit, VolumeId lineage, Callable<Integer> work) {
    return kept(queue.forLogin(unit, lineage, work));
  }

  private CompletableFuture<Integer> kept(CompletableFuture<Integer> result) {
    results.add(result);
    return result;
  }

  private List<CompletableFuture<Integer>> logins(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> forLogin(number, id(number), () -> number))
        .toList();
  }

  /** Runs the tasks that add openings, and then the batch that they have scheduled. */
  private void runOneBatch() {
    long before = ended();
    while (ended() == before) {
      tasks.remove().run();
    }
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private long ended() {
    return results.stream().filter(CompletableFuture::isDone).count();
  }

  private static VolumeId id(int number) {
    return new VolumeId(new UUID(0, number));
  }
}
