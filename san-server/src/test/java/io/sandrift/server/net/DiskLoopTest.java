package io.sandrift.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.server.block.LoopDiskCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DiskLoopTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final CompletableFuture<Boolean> AT_ONCE = CompletableFuture.completedFuture(true);

  private final DiskLoop.Group group =
      new DiskLoop.Group(1, new DefaultThreadFactory("test", true), NioIoHandler.newFactory());
  private final EventLoop loop = group.next();
  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();

  @AfterEach
  void stop() {
    disk.complete(true);
    group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void callsAndTasksContinueBesideCallsThatHang() {
    TestCall behind = new TestCall(AT_ONCE);

    add(new TestCall(disk), new TestCall(disk), behind);

    assertThat(behind.endedOnLoop).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(loop.submit(() -> loop.inEventLoop())).succeedsWithin(LIMIT).isEqualTo(true);
  }

  @Test
  void aCallThatWasLeftBehindEndsOnTheLoopWhenTheDiskAnswers() {
    TestCall hung = new TestCall(disk);
    add(hung);
    assertThat(hung.leftBehind).succeedsWithin(LIMIT);
    assertThat(hung.endedOnLoop).isNotDone();

    disk.complete(true);

    assertThat(hung.endedOnLoop).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(hung.ranOnLoop).isCompletedWithValue(false);
  }

  @Test
  void aHangIsNoticedAfterTheWatcherHasFallenAsleep() {
    TestCall hung = new TestCall(disk);

    loop.schedule(() -> add(hung), 500, TimeUnit.MILLISECONDS);

    assertThat(hung.leftBehind).succeedsWithin(LIMIT);
  }

  @Test
  void tasksRunBetweenCallsThatAreSlowButDoNotHang() {
    TestCall[] slow = new TestCall[20];
    for (int i = 0; i < slow.length; i++) {
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      slow[i] = new TestCall(answer);
      slow[i].ranOnLoop.thenRun(() -> answer.completeOnTimeout(true, 10, TimeUnit.MILLISECONDS));
    }
    CompletableFuture<Boolean> cameLast =
        slow[0].ranOnLoop.thenApplyAsync(begun -> slow[slow.length - 1].ranOnLoop.isDone(), loop);

    add(slow);

    assertThat(cameLast).succeedsWithin(LIMIT).isEqualTo(false);
  }

  @Test
  void theLoopEndsAlthoughACallHangs() {
    TestCall hung = new TestCall(disk);
    add(hung);
    assertThat(hung.ranOnLoop).succeedsWithin(LIMIT);

    assertThat(group.shutdownGracefully(0, 0, TimeUnit.SECONDS)).succeedsWithin(LIMIT);
  }

  private void add(TestCall... calls) {
    loop.execute(() -> List.of(calls).forEach(LoopDiskCalls.ofThisThread()::add));
  }

  private final class TestCall implements LoopDiskCalls.Call {
    private final CompletableFuture<Boolean> answer;
    private final CompletableFuture<Boolean> ranOnLoop = new CompletableFuture<>();
    private final CompletableFuture<Boolean> leftBehind = new CompletableFuture<>();
    private final CompletableFuture<Boolean> endedOnLoop = new CompletableFuture<>();

    TestCall(CompletableFuture<Boolean> answer) {

      this.answer = answer;
    }

    @Override
    public void run() {
      ranOnLoop.complete(loop.inEventLoop());
      answer.join();
    }

    @Override
    public void leftBehind() {
      leftBehind.complete(true);
    }

    @Override
    public void ended(boolean wasLeftBehind) {
      endedOnLoop.complete(loop.inEventLoop());
    }
  }
}
