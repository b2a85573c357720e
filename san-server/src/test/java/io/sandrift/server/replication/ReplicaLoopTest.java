package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.sandrift.load.fault.ExpectedFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(60)
class ReplicaLoopTest {
  private final EventExecutor own = new DefaultEventExecutor();
  private final EventExecutor session = new DefaultEventExecutor();
  private final EventExecutor otherSession = new DefaultEventExecutor();
  private final ReplicaLoop loop =
      new ReplicaLoop(
          own, () -> Stream.of(session, otherSession).filter(EventExecutor::inEventLoop).findAny());
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
  private final CompletableFuture<Thread> ranOn = new CompletableFuture<>();
  private int unguarded;

  @AfterEach
  void stop() {
    mayEnd.complete(null);
    Stream.of(own, session, otherSession)
        .forEach(thread -> thread.shutdownGracefully(0, 5, TimeUnit.SECONDS));
  }

  @Test
  void aSessionsThreadTakesItsOwnTurn() {
    session.execute(() -> loop.run(this::noteThread));

    assertThat(session.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  void otherThreadsHandTheirWorkOver() {
    loop.run(this::noteThread);

    assertThat(own.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  void workComesBackToTheSessionsThreadThatAskedForIt() throws Exception {
    Executor back = session.submit(loop::here).get();

    back.execute(this::noteThread);

    assertThat(session.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  void workForAStoppedSessionsThreadGoesToTheLoop() throws Exception {
    Executor back = session.submit(loop::here).get();
    session.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();

    back.execute(this::noteThread);

    assertThat(own.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  void aSessionsThreadDoesNotWaitForALongTurn() throws Exception {
    otherSession.execute(() -> loop.run(this::hang));
    begun.join();

    session.submit(() -> loop.run(this::noteThread)).get();

    assertThat(ranOn).isNotDone();
    mayEnd.complete(null);
    assertThat(own.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  void slowWorkAfterATurnHoldsUpNoOtherTurn() {
    session.execute(() -> loop.run(() -> loop.afterTurn(this::hang)));
    begun.join();

    loop.soon(this::noteThread);

    assertThat(own.inEventLoop(ranOn.join())).isTrue();
  }

  @Test
  @ExpectedFault("Index 7 out of bounds")
  void workAfterATurnKeepsItsOrderAndSurvivesAFailure() throws Exception {
    List<String> done = new ArrayList<>();
    Runnable turn =
        () -> {
          loop.afterTurn(() -> done.add("first"));
          loop.afterTurn(() -> done.get(7));
          loop.afterTurn(() -> done.add("second"));
          done.add("turn");
        };

    runWithDueWork(() -> loop.run(turn));

    assertThat(done).containsExactly("turn", "first", "second");
  }

  @Test
  void turnsInARowComeBeforeTheirWork() throws Exception {
    List<String> done = new ArrayList<>();
    Runnable turn =
        () -> {
          done.add("turn");
          loop.afterTurn(() -> done.add("work"));
        };

    runWithDueWork(() -> Stream.of(turn, turn).forEach(loop::run));

    assertThat(done).containsExactly("turn", "turn", "work", "work");
  }

  @Test
  void onlySoMuchWorkIsPutOff() throws Exception {
    int doneInTheRow =
        session
            .submit(
                () -> {
                  for (int i = 0; i <= ReplicaLoop.MAX_DEFERRED; i++) {
                    loop.run(() -> loop.afterTurn(() -> unguarded++));
                  }
                  return unguarded;
                })
            .get();

    assertThat(doneInTheRow).isEqualTo(ReplicaLoop.MAX_DEFERRED);
  }

  @Test
  void aThreadThatTakesNoMoreTasksDoesItsWorkAtOnce() {
    Executor stopped =
        task -> {
          throw new RejectedExecutionException();
        };
    ReplicaLoop stopping = new ReplicaLoop(own, () -> Optional.of(stopped));

    stopping.run(() -> stopping.afterTurn(this::noteThread));

    assertThat(ranOn).isCompletedWithValue(Thread.currentThread());
  }

  @Test
  void aLongChainOfTurnsNeedsNoDeepStack() throws Exception {
    runWithDueWork(() -> chain(100_000));

    assertThat(unguarded).isEqualTo(100_000);
  }

  @Test
  void turnsNeverOverlap() throws Exception {
    int each = 50_000;
    CountDownLatch ended = new CountDownLatch(3 * each);
    Runnable turn =
        () -> {
          int before = unguarded;
          Thread.onSpinWait();
          unguarded = before + 1;
          ended.countDown();
        };

    for (EventExecutor thread : List.of(own, session, otherSession)) {
      thread.execute(
          () -> {
            for (int i = 0; i < each; i++) {
              loop.run(turn);
            }
          });
    }

    ended.await();
    assertThat(unguarded).isEqualTo(3 * each);
  }

  private void runWithDueWork(Runnable task) throws Exception {
    session.submit(task).get();
    session.submit(() -> {}).get();
  }

  private void chain(int left) {
    if (left > 0) {
      loop.run(
          () -> {
            unguarded++;
            loop.afterTurn(() -> chain(left - 1));
          });
    }
  }

  private void noteThread() {
    ranOn.complete(Thread.currentThread());
  }

  private void hang() {
    begun.complete(null);
    mayEnd.join();
  }
}
