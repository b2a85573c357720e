package io.sandrift.load.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.MembershipException;
import io.sandrift.load.task.Daemons;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Each place where an exception could get lost passes it to the handler. */
@ExpectedFault("planted bug")
class FaultHandlerTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final RuntimeException bug = new IllegalStateException("planted bug");
  private final EventLoop loop = new DefaultEventLoop();
  private final Worker worker = new Worker("tested");

  @AfterEach
  void stop() {
    worker.close();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void aWorkersTaskIsReported() {
    worker.execute(this::fail);

    assertThat(awaitFault().work()).isEqualTo("A task on thread tested");
  }

  @Test
  void aSubmittedTaskIsReportedThoughNobodyReadsItsResult() {
    worker.submit(this::fail);

    awaitFault();
  }

  @Test
  void aThreadThatDiesIsReported() {
    Daemons.start("doomed", this::fail);

    assertThat(awaitFault().work()).isEqualTo("Thread doomed");
  }

  @Test
  void aThreadIsStillReportedWhenZooKeeperHasReplacedTheDefaultHandler() {
    // What the static initializer of that class installs.
    LoggerFactory.getLogger(NIOServerCnxnFactory.class)
        .error("Thread {} died", Thread.currentThread(), bug);

    awaitFault();
  }

  @Test
  void anEventLoopsTaskIsReported() {
    loop.execute(this::fail);

    awaitFault();
  }

  @Test
  void aListenerOfNettyIsReported() {
    loop.newPromise().addListener(done -> fail()).setSuccess(true);

    awaitFault();
  }

  @Test
  void aHandshakeThatFailsAtAZooKeeperWithoutQuorumIsNoFault() throws Exception {
    String listener =
        Class.forName(NettyServerCnxnFactory.class.getName() + "$CertificateVerifier").getName();
    NullPointerException noServer = new NullPointerException();
    noServer.setStackTrace(
        new StackTraceElement[] {new StackTraceElement(listener, "operationComplete", null, -1)});

    loop.newPromise()
        .addListener(
            done -> {
              throw noServer;
            })
        .setSuccess(true);
    loop.submit(() -> {}).sync();

    assertThat(FaultHandler.count()).isZero();
  }

  @Test
  void aGuardedTimerIsReportedAndRepeated() {
    loop.scheduleWithFixedDelay(FaultHandler.guarded(this::fail), 0, 50, TimeUnit.MILLISECONDS);

    await().until(() -> FaultHandler.count() >= 2);
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void aStageOfAFutureThatNobodyReadsIsReported() {
    CompletableFuture.completedFuture(1)
        .thenRun(this::fail)
        .exceptionally(FaultHandler::endOfChain);

    awaitFault();
  }

  @Test
  void aCallbackOfCuratorIsReported() throws Exception {
    ENSEMBLE.client().checkExists().inBackground((client, event) -> fail()).forPath("/");

    awaitFault();
  }

  @Test
  void failuresOfDisksPeersAndAStoppingServerAreNoBugs() {
    CuratorFramework closed = ENSEMBLE.client();
    closed.close();

    assertThat(
            List.of(
                new IOException("no disk"),
                new UncheckedIOException(new IOException("no disk")),
                new CompletionException(new RejectedExecutionException("stopping")),
                new MembershipException("no ZooKeeper"),
                catchThrowable(closed::checkExists),
                catchThrowable(closed.getZookeeperClient()::getZooKeeper)))
        .noneMatch(failure -> FaultHandler.reportIfBug("Work", failure));
    assertThat(FaultHandler.count()).isZero();
  }

  @Test
  void aTaskThatOutlivesItsZooKeeperClientIsNoFault() {
    CuratorFramework closed = ENSEMBLE.client();
    closed.close();

    FaultHandler.report("Work", catchThrowable(closed::checkExists));

    assertThat(FaultHandler.count()).isZero();
  }

  @Test
  void aBugIsFoundInsideAFuturesFailure() {
    assertThat(FaultHandler.reportIfBug("Work", new CompletionException(bug))).isTrue();

    awaitFault();
  }

  @Test
  void aBugThatPassesSeveralHandlersCountsOnce() {
    worker.submit(this::fail).exceptionally(FaultHandler::endOfChain).join();

    assertThat(FaultHandler.count()).isOne();
  }

  @Test
  void anExceptionThatTheJvmReusesCountsAgainLaterEvenIfTheClockWasSetBack() {
    AtomicLong nanos = new AtomicLong();
    FaultLog log = new FaultLog(nanos::get);

    log.add(Instant.EPOCH, "thread", "Work", bug);
    nanos.addAndGet(FaultLog.SAME_FAULT_WINDOW.toNanos());
    log.add(Instant.EPOCH.minusSeconds(3600), "thread", "Work", bug);

    assertThat(log.count()).isEqualTo(2);
  }

  @Test
  void theFirstFaultsOutlastAFloodOfLaterOnes() {
    FaultLog log = new FaultLog(System::nanoTime);

    for (int i = 0; i < 1000; i++) {
      log.add(Instant.EPOCH, "thread", "Work", new NullPointerException());
    }

    assertThat(log.kept())
        .extracting(Fault::number)
        .hasSize(FaultLog.MAX_FIRST + FaultLog.MAX_LATEST)
        .startsWith(1L, 2L)
        .endsWith(999L, 1000L);
  }

  @Test
  void aFaultThatNoTestExpectsFailsTheTest() {
    FaultHandler.report("Work", new NullPointerException("a surprise"));

    assertThatThrownBy(() -> FaultCheck.check(false)).hasMessageContaining("a surprise");
  }

  private void fail() {
    throw bug;
  }

  private Fault awaitFault() {
    Fault fault = await().until(FaultHandler::kept, kept -> !kept.isEmpty()).get(0);
    assertThat(fault.exception()).isSameAs(bug);
    return fault;
  }
}
