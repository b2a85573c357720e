package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Owners that answer as they are told; partition 0 is here, 1 at b, 2 at c. */
@Tag("S12")
@Timeout(60)
class RouteTest {

  private static final ServerId HERE = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final Duration PATIENT = Duration.ofSeconds(40);

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
  private final FakeMaps maps = new FakeMaps();
  private final Map<ServerId, FakeOwner> owners = new ConcurrentHashMap<>();
  private final AtomicInteger fenced = new AtomicInteger();
  private WriteLease lease = WriteLease.NONE;

  @AfterEach
  void stop() {
    loop.shutdownNow();
  }

  @Test
  void eachUnitGoesToItsPartitionsOwner() throws Exception {
    Route routed = routed(PATIENT);
    for (int unit = 0; unit < 6; unit++) {
      assertThat(write(routed, unit)).isEqualTo(IoStatus.OK);
    }
    assertThat(owner(HERE).units()).containsExactly(0L, 3L);
    assertThat(owner(B).units()).containsExactly(1L, 4L);
    assertThat(owner(C).units()).containsExactly(2L, 5L);
    assertThat(routed.localOperations()).isEqualTo(2);
    assertThat(routed.remoteOperations()).containsEntry(B, 2L).containsEntry(C, 2L);
  }

  @Test
  void aRequestReachesItsPrimaryUnchanged() throws Exception {
    Route routed = routed(PATIENT);
    ByteBuf buffer = Unpooled.buffer(16);
    List<CompletableFuture<IoStatus>> ends = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      ends.add(new CompletableFuture<>());
    }
    routed.submit(Requests.read(1, 10, buffer, 3, 5, ends.get(0)::complete));
    routed.submit(Requests.write(1, 11, buffer, 3, 5, ends.get(1)::complete));
    routed.submit(Requests.zero(1, 13, 5, ends.get(3)::complete));
    routed.submit(Requests.or(1, 14, buffer, 3, 5, ends.get(4)::complete));
    routed.submit(
        Requests.compareAndWrite(
            1, 15, buffer, 3, 5, (request, status) -> ends.get(2).complete(status)));
    for (CompletableFuture<IoStatus> end : ends) {
      assertThat(get(end)).isEqualTo(IoStatus.OK);
    }
    assertThat(owner(B).requests)
        .extracting(
            request ->
                request.operation()
                    + " "
                    + request.offset()
                    + " "
                    + request.index()
                    + " "
                    + request.length()
                    + " "
                    + request.bytesOut())
        .containsExactly(
            "READ 10 3 5 0",
            "WRITE 11 3 5 5",
            "ZERO 13 0 5 0",
            "OR 14 3 5 5",
            "COMPARE_AND_WRITE 15 3 5 10");
  }

  @Test
  void onTheNexussOwnThreadNothingIsQueued() throws Exception {
    EventLoop own = new DefaultEventLoop();
    try {
      Route routed =
          new Route(
              new Route.Destination(
                  new StripeLayout(StripeLayout.MIN_UNIT_BYTES, 3), maps, 0, new ReadCounts()),
              HERE,
              owner(HERE),
              this::owner,
              own,
              PATIENT,
              WriteLease.NONE,
              () -> {});
      boolean wasDone =
          own.submit(
                  () -> {
                    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
                    routed.submit(Requests.write(1, 0, Unpooled.buffer(1), 0, 1, ended::complete));
                    return ended.isDone();
                  })
              .get(20, TimeUnit.SECONDS);
      assertThat(wasDone).isTrue();
    } finally {
      own.shutdownGracefully(0, 5, TimeUnit.SECONDS);
    }
  }

  @Test
  void aMovedPartitionIsFoundAtItsNewOwnerWithoutAPause() throws Exception {
    Route routed = routed(PATIENT);
    maps.next = maps.current.moved(1, List.of(C), List.of(C));
    owner(B).answer(IoStatus.MOVED);
    assertThat(write(routed, 1)).isEqualTo(IoStatus.OK);
    assertThat(owner(C).requests.get(0).epoch()).isEqualTo(2);
    assertThat(maps.refreshes).hasValue(1);
  }

  @Test
  void anOwnerThatKnowsANewerMapThanAnybodyElseIsAskedAgain() throws Exception {
    owner(B).answer(IoStatus.MOVED, IoStatus.MOVED, IoStatus.MOVED);
    assertThat(write(routed(PATIENT), 1)).isEqualTo(IoStatus.OK);
    assertThat(owner(B).requests).hasSize(4);
  }

  @Test
  void anOwnerThatCantBeReachedIsAskedAgain() throws Exception {
    owner(B).answer(IoStatus.UNAVAILABLE, IoStatus.CUT_OFF, IoStatus.UNAVAILABLE);
    assertThat(write(routed(PATIENT), 1)).isEqualTo(IoStatus.OK);
    assertThat(owner(B).requests).hasSize(4);
  }

  @Test
  void timeoutHasAnEnd() throws Exception {
    owner(B).always = IoStatus.UNAVAILABLE;
    assertThat(write(routed(Duration.ofMillis(50)), 1)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(owner(B).requests).isNotEmpty();
  }

  @Test
  void aFlushThatWaitedLongForACopyThatHasMovedIsTriedAgain() throws Exception {
    Duration timeout = Duration.ofMillis(300);
    CompletableFuture<Void> slowDisk =
        new CompletableFuture<Void>().completeOnTimeout(null, 600, TimeUnit.MILLISECONDS);
    owner(B).before = request -> slowDisk.join();
    owner(B).answer(IoStatus.MOVED);
    assertThat(flush(routed(timeout))).isEqualTo(IoStatus.OK);
  }

  @Test
  void partitionsThatMoveForEverEndInUnavailable() throws Exception {
    owner(B).always = IoStatus.MOVED;
    assertThat(write(routed(Duration.ofMillis(50)), 1)).isEqualTo(IoStatus.UNAVAILABLE);
  }

  @Test
  void whileTheMapCantBeReadTheRequestWaits() throws Exception {
    owner(B).answer(IoStatus.MOVED);
    maps.failures = 2;
    assertThat(write(routed(PATIENT), 1)).isEqualTo(IoStatus.OK);
  }

  @Test
  void thisServersOwnBusinessIsNotTriedAgain() throws Exception {
    owner(HERE).answer(IoStatus.UNAVAILABLE);
    assertThat(write(routed(PATIENT), 0)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(owner(HERE).requests).hasSize(1);
  }

  @Test
  void aCompareAndWriteThatWasCutOffIsNeverSentTwice() throws Exception {
    owner(B).answer(IoStatus.CUT_OFF);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(PATIENT)
        .submit(
            Requests.compareAndWrite(
                1, 0, Unpooled.buffer(16), 0, 8, (request, status) -> ended.complete(status)));
    assertThat(get(ended)).isEqualTo(IoStatus.CUT_OFF);
    assertThat(owner(B).requests).hasSize(1);
  }

  @Test
  void aCompareAndWriteThatWasNotSentIsSent() throws Exception {
    owner(B).answer(IoStatus.UNAVAILABLE, IoStatus.MOVED);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(PATIENT)
        .submit(
            Requests.compareAndWrite(
                1, 0, Unpooled.buffer(16), 0, 8, (request, status) -> ended.complete(status)));
    assertThat(get(ended)).isEqualTo(IoStatus.OK);
  }

  @Test
  void aMiscompareTellsWhere() throws Exception {
    owner(B).before = request -> request.setMismatchOffset(5);
    owner(B).answer(IoStatus.MISCOMPARE);
    CompletableFuture<Integer> where = new CompletableFuture<>();
    routed(PATIENT)
        .submit(
            Requests.compareAndWrite(
                1,
                0,
                Unpooled.buffer(16),
                0,
                8,
                (request, status) -> where.complete(request.mismatchOffset())));
    assertThat(get(where)).isEqualTo(5);
  }

  @Test
  @Tag("S8")
  void aFencedNexusIsToldOnceAndItsRequestsEnd() throws Exception {
    owner(B).always = IoStatus.FENCED;
    owner(C).always = IoStatus.FENCED;
    Route routed = routed(PATIENT);
    assertThat(write(routed, 1)).isEqualTo(IoStatus.FENCED);
    assertThat(fenced).as("at the first request").hasValue(1);
    assertThat(write(routed, 2)).isEqualTo(IoStatus.FENCED);
    assertThat(fenced).hasValue(1);
  }

  @Test
  void aFlushAsksEveryOwnerAndOneFailureIsTheWholes() throws Exception {
    owner(C).answer(IoStatus.MEDIUM_ERROR);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(PATIENT).submit(Requests.flush(ended::complete));
    assertThat(get(ended)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(List.of(owner(HERE), owner(B), owner(C)))
        .allMatch(owner -> owner.requests.get(0).operation() == Operation.FLUSH);
  }

  @Test
  void aFlushOfARangeAsksItsOwnersAlone() throws Exception {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(PATIENT).submit(Requests.flush(4, 2, ended::complete));
    assertThat(get(ended)).isEqualTo(IoStatus.OK);
    assertThat(owner(HERE).requests).isEmpty();
    assertThat(owner(B).requests).hasSize(1);
    assertThat(owner(C).requests).hasSize(1);
  }

  @Test
  void aFlushOfALongRangeAsksEachOwnerOnce() throws Exception {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(PATIENT).submit(Requests.flush(7, Integer.MAX_VALUE, ended::complete));
    assertThat(get(ended)).isEqualTo(IoStatus.OK);
    assertThat(List.of(owner(HERE), owner(B), owner(C)))
        .allMatch(owner -> owner.requests.size() == 1);
  }

  @Test
  void aFlushTellsEachOwnerTheMapThatItWasChosenBy() throws Exception {
    maps.current = new PartitionMap(maps.current.volume(), 41, maps.current.entries());
    assertThat(flush(routed(PATIENT))).isEqualTo(IoStatus.OK);
    assertThat(List.of(owner(HERE), owner(B), owner(C)))
        .allMatch(owner -> owner.requests.get(0).epoch() == 41);
  }

  @Test
  void aFlushByAnOldMapAsksAllAnewByTheNewerOne() throws Exception {
    ServerId d = new ServerId("d");
    maps.next = maps.current.moved(1, List.of(d), List.of(d));
    owner(B).answer(IoStatus.MOVED);
    assertThat(flush(routed(PATIENT))).isEqualTo(IoStatus.OK);
    assertThat(owner(d).requests).as("the new owner").hasSize(1);
    assertThat(owner(B).requests).as("the former owner").hasSize(1);
    assertThat(owner(C).requests).extracting(BlockRequest::epoch).containsExactly(0L, 1L);
  }

  @Test
  void aFlushWhoseOwnersMoveForEverEnds() throws Exception {
    owner(B).always = IoStatus.MOVED;
    assertThat(flush(routed(Duration.ofMillis(50)))).isEqualTo(IoStatus.UNAVAILABLE);
  }

  @Test
  void aFlushIsRepeatedUntilEveryOwnerIsReached() throws Exception {
    owner(B).answer(IoStatus.UNAVAILABLE);
    owner(C).answer(IoStatus.OK, IoStatus.CUT_OFF);
    assertThat(flush(routed(PATIENT))).isEqualTo(IoStatus.OK);
    assertThat(owner(C).requests).hasSize(3);
  }

  @Test
  void aFlushThatFailsAtOneOwnerIsNotRepeatedForAnother() throws Exception {
    owner(B).answer(IoStatus.MEDIUM_ERROR);
    owner(C).answer(IoStatus.UNAVAILABLE);
    assertThat(flush(routed(PATIENT))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(owner(C).requests).hasSize(1);
  }

  @Test
  void allocationIsMergedFromAllPrimariesWithoutTheirLeftovers() throws Exception {
    owner(HERE).before = request -> request.setAllocated(BitSet.valueOf(new long[] {0b101}));
    owner(B).before = request -> request.setAllocated(BitSet.valueOf(new long[] {0b010}));
    CompletableFuture<BitSet> ended = new CompletableFuture<>();
    routed(PATIENT)
        .submit(
            Requests.allocation(0, 3, (request, status) -> ended.complete(request.allocated())));
    assertThat(get(ended).stream()).containsExactly(0, 1);
  }

  @Test
  void anOldAnswerToWhatIsAllocatedIsForgottenWhenAPartitionHasMoved() throws Exception {
    maps.next = maps.current.moved(1, List.of(C), List.of(C));
    owner(HERE).before = request -> request.setAllocated(BitSet.valueOf(new long[] {0b001}));
    owner(B).answer(IoStatus.MOVED);
    owner(C).before = request -> request.setAllocated(BitSet.valueOf(new long[] {0b110}));
    CompletableFuture<BitSet> ended = new CompletableFuture<>();
    routed(PATIENT)
        .submit(
            Requests.allocation(0, 3, (request, status) -> ended.complete(request.allocated())));
    assertThat(get(ended).stream()).containsExactly(0, 1, 2);
  }

  @Test
  void aVolumeThatHasGrownIsRoutedByTheSamePartitions() throws Exception {
    assertThat(write(routed(PATIENT), 3_000_001)).isEqualTo(IoStatus.OK);
    assertThat(owner(B).units()).containsExactly(3_000_001L);
  }

  @Test
  void anAbandonedWriteIsNotRepeated() throws Exception {
    Route routed = routed(PATIENT);
    owner(B).answer(IoStatus.CUT_OFF);
    owner(B).before = request -> routed.abandon();
    assertThat(write(routed, 1)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(owner(B).requests).hasSize(1);
  }

  @Test
  void afterTheCloseNothingIsBegunAndWhatWaitsEnds() throws Exception {
    owner(B).always = IoStatus.UNAVAILABLE;
    CompletableFuture<BlockRequest> asked = new CompletableFuture<>();
    owner(B).before = asked::complete;
    Route routed = routed(PATIENT);
    CompletableFuture<IoStatus> waiting = new CompletableFuture<>();
    routed.submit(Requests.write(1, 0, Unpooled.buffer(1), 0, 1, waiting::complete));
    get(asked);
    routed.close();
    assertThat(get(waiting)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(write(routed, 0)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(fenced).hasValue(0);
    loop.submit(() -> {}).get(20, TimeUnit.SECONDS);
    assertThat(owner(B).isClosed).isTrue();
  }

  @Test
  void withItsThreadGoneARequestEnds() throws Exception {
    Route routed = routed(PATIENT);
    loop.shutdownNow();
    assertThat(write(routed, 1)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(routed.open().get(20, TimeUnit.SECONDS)).isNull();
  }

  @Test
  void openingReachesEveryOtherOwnerAndSurvivesThoseThatAreAway() throws Exception {
    owner(B).opening = CompletableFuture.failedFuture(new UnavailableException("away"));
    routed(PATIENT).open().get(20, TimeUnit.SECONDS);
    assertThat(owner(B).opened).isOne();
    assertThat(owner(C).opened).isOne();
    assertThat(owner(HERE).opened).isZero();
  }

  @Test
  void aWriteWaitsUntilItsHostHasRenewedTheLease() throws Exception {
    FakeLease host = new FakeLease();
    CompletableFuture<IoStatus> ended = beginWrite(host, PATIENT);
    await().until(() -> host.renewals.get() > 2);
    assertThat(owner(B).requests).isEmpty();

    host.expireIn(Duration.ofHours(1));

    assertThat(get(ended)).isEqualTo(IoStatus.OK);
    assertThat(owner(B).requests.get(0).deadlineNanos()).isEqualTo(host.expiryNanos());
  }

  @Test
  void aWriteWhoseHostHasLeftIsNeverSent() throws Exception {
    FakeLease host = new FakeLease();
    CompletableFuture<IoStatus> ended = beginWrite(host, PATIENT);

    host.hasEnded = true;

    assertThat(get(ended)).isEqualTo(IoStatus.UNAVAILABLE);
    assertThat(owner(B).requests).isEmpty();
  }

  @Test
  void aWriteThatWasCutOffFailsOnlyAfterItsDeadline() throws Exception {
    FakeLease host = new FakeLease();
    owner(B).always = IoStatus.CUT_OFF;
    while (owner(B).requests.isEmpty()) {
      host.expireIn(Duration.ofSeconds(1));
      assertThat(get(beginWrite(host, Duration.ZERO))).isEqualTo(IoStatus.UNAVAILABLE);
    }

    assertThat(DeadlineClock.SYSTEM.getAsLong() - host.expiryNanos()).isNotNegative();
  }

  @Test
  void aWriteThatIsLateAtThisServerIsSentAgain() throws Exception {
    owner(HERE).before = request -> request.setLate(true);
    owner(HERE).answer(IoStatus.UNAVAILABLE);

    assertThat(write(routed(PATIENT), 0)).isEqualTo(IoStatus.OK);
  }

  @Test
  void theFirstReadGoesToThePrimaryAndLaterOnesToTheSecondaryHere() throws Exception {
    Route routed = routedWithSecondaryHere();

    readUntilTriedHere(routed);

    assertThat(owner(B).requests).isNotEmpty().noneMatch(BlockRequest::isAtSecondary);
    assertThat(routed.secondaryReads()).isOne();
    assertThat(routed.remoteOperations()).containsEntry(B, owner(B).requests.size() + 1L);
  }

  @Test
  void aReadThatTheSecondaryFailsGoesToThePrimary() throws Exception {
    Route routed = routedWithSecondaryHere();
    owner(HERE).always = IoStatus.MEDIUM_ERROR;

    readUntilTriedHere(routed);

    assertThat(owner(B).requests).contains(owner(HERE).requests.get(0));
    assertThat(routed.secondaryReads()).isZero();
  }

  @Test
  void thePrimaryStillFencesASessionThatReadsHere() throws Exception {
    Route routed = routedWithSecondaryHere();
    readUntilTriedHere(routed);

    owner(B).always = IoStatus.FENCED;

    await().until(() -> read(routed) == IoStatus.FENCED);
  }

  private Route routedWithSecondaryHere() {
    maps.current = maps.current.moved(1, List.of(B, HERE), List.of(B, HERE));
    return routed(PATIENT);
  }

  private void readUntilTriedHere(Route routed) throws Exception {
    while (owner(HERE).requests.isEmpty()) {
      assertThat(read(routed)).isEqualTo(IoStatus.OK);
    }
  }

  private static IoStatus read(Route routed) throws Exception {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed.submit(Requests.read(1, 0, Unpooled.buffer(1), 0, 1, ended::complete));
    return get(ended);
  }

  private CompletableFuture<IoStatus> beginWrite(WriteLease host, Duration timeout) {
    lease = host;
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed(timeout).submit(Requests.write(1, 0, Unpooled.buffer(1), 0, 1, ended::complete));
    return ended;
  }

  private static IoStatus flush(Route routed) throws Exception {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    routed.submit(Requests.flush(ended::complete));
    return get(ended);
  }

  private IoStatus write(Route routed, long unit) throws Exception {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    ByteBuf data = Unpooled.buffer(1).writeZero(1);
    routed.submit(Requests.write(unit, 0, data, 0, 1, ended::complete));
    return get(ended);
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(50, TimeUnit.SECONDS);
  }

  @Test
  void aWriteWithoutSpaceIsRepeatedWhileSpaceIsBeingFreed() throws Exception {
    owner(B).answer(IoStatus.NO_SPACE, IoStatus.NO_SPACE);
    assertThat(writeAskingForSpace(PATIENT, (servers, since) -> servers.contains(B)))
        .isEqualTo(IoStatus.OK);
  }

  @Test
  void aWriteWithoutSpaceFailsAtOnceIfNoneCanBeFreed() throws Exception {
    owner(B).answer(IoStatus.NO_SPACE);
    assertThat(writeAskingForSpace(PATIENT, (servers, since) -> false))
        .isEqualTo(IoStatus.NO_SPACE);
  }

  @Test
  void aWriteWaitsForSpaceNoLongerThanTheRoutesTimeout() throws Exception {
    owner(B).always = IoStatus.NO_SPACE;
    assertThat(writeAskingForSpace(Duration.ofMillis(300), (servers, since) -> true))
        .isEqualTo(IoStatus.NO_SPACE);
  }

  @Test
  void aFlushThatLearnsOfAGapAfterItsWriteFails() throws Exception {
    assertThat(writeDurablyAcrossAGap(IoStatus.OK, IoStatus.MOVED)).isEqualTo(IoStatus.UNAVAILABLE);
  }

  @Test
  void aWriteThatIsRepeatedAfterAGapIsDurable() throws Exception {
    assertThat(writeDurablyAcrossAGap(IoStatus.MOVED)).isEqualTo(IoStatus.OK);
  }

  private IoStatus writeDurablyAcrossAGap(IoStatus... answers) throws Exception {
    maps.next =
        new PartitionMap(
            maps.current.volume(),
            1,
            maps.current.entries().stream().map(entry -> entry.afterGap(entry.inSync())).toList());
    owner(HERE).answer(answers);
    Route routed = routed(PATIENT);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    new StripedDevice(routed.layout(), 1 << 20, routed)
        .checkingFlushes()
        .writeDurably(0, Unpooled.buffer(512), 0, 512, ended::complete);
    return get(ended);
  }

  private IoStatus writeAskingForSpace(Duration timeout, SpaceReclaimer source) throws Exception {
    Route routed = routed(timeout);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    new NoSpaceRetry(routed, routed, source)
        .submit(Requests.write(1, 0, Unpooled.buffer(1), 0, 1, ended::complete));
    return ended.get(20, TimeUnit.SECONDS);
  }

  private Route routed(Duration timeout) {
    return new Route(
        new Route.Destination(
            new StripeLayout(StripeLayout.MIN_UNIT_BYTES, 3), maps, 0, new ReadCounts()),
        HERE,
        owner(HERE),
        this::owner,
        loop,
        timeout,
        lease,
        fenced::incrementAndGet);
  }

  private FakeOwner owner(ServerId server) {
    return owners.computeIfAbsent(server, id -> new FakeOwner());
  }

  private static final class FakeOwner implements RemotePrimary {

    private final Queue<IoStatus> answers = new ConcurrentLinkedQueue<>();
    private final List<BlockRequest> requests = new CopyOnWriteArrayList<>();
    private volatile IoStatus always = IoStatus.OK;
    private volatile Consumer<BlockRequest> before = request -> {};
    private volatile CompletableFuture<Void> opening = CompletableFuture.completedFuture(null);
    private volatile int opened;
    private volatile boolean isClosed;

    void answer(IoStatus... statuses) {
      answers.addAll(List.of(statuses));
    }

    List<Long> units() {
      List<Long> units = new ArrayList<>();
      requests.forEach(request -> units.add(request.unit()));
      return units;
    }

    @Override
    public void submit(BlockRequest request) {
      requests.add(request);
      before.accept(request);
      IoStatus next = answers.poll();
      request.end(next == null ? always : next);
    }

    @Override
    public CompletableFuture<Void> open() {
      opened = opened + 1;
      return opening;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private static final class FakeMaps implements MapSource {

    private volatile PartitionMap current =
        new PartitionMap(
            VolumeId.random(),
            0,
            List.of(
                PartitionState.first(List.of(HERE)),
                PartitionState.first(List.of(B)),
                PartitionState.first(List.of(C))));
    private volatile PartitionMap next = current;
    private final AtomicInteger refreshes = new AtomicInteger();
    private volatile int failures;

    @Override
    public PartitionMap current() {
      return current;
    }

    @Override
    public CompletableFuture<PartitionMap> refresh(PartitionMap known) {
      refreshes.incrementAndGet();
      if (failures > 0) {
        failures = failures - 1;
        return CompletableFuture.failedFuture(new UnavailableException("no ZooKeeper"));
      }
      current = new PartitionMap(next.volume(), known.version() + 1, next.entries());
      if (next.entries().equals(known.entries())) {
        current = known;
      }
      return CompletableFuture.completedFuture(current);
    }
  }
}
