package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An unverified block isn't served or spread while a copy that may be right hasn't been read. */
@Tag("S12")
class LateCopyTest {
  private static final int GRAIN = 5;
  private static final int GOOD = 1;
  private static final int ROT = 99;

  @Test
  void aReadWaitsForTheCopyThatMayBeRight() {
    ManyGrainsFixture copies = rottenWithoutB(2);

    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);
  }

  @Test
  void aReadFailsOnceTheWaitHasTimedOut() {
    ManyGrainsFixture copies = rottenWithoutB(2);
    read(copies);

    copies.pass(copies.world.unsureWait.toSeconds());

    assertThat(read(copies)).isEqualTo(RequestOutcome.FAILED);
  }

  @Test
  void aCopyThatReturnsAfterTheTimeoutStillRepairsTheBlock() {
    ManyGrainsFixture copies = rottenWithoutB(2);
    read(copies);
    copies.pass(copies.world.unsureWait.toSeconds());
    read(copies);

    copies.b.start();
    copies.awaitAllInSync();

    assertGoodEverywhere(copies);
  }

  @Test
  void aRestartOfThePrimaryDoesNotEndTheWait() {
    ManyGrainsFixture copies = rottenWithoutB(2);
    read(copies);
    copies.a.kill();
    copies.a.start();
    copies.await(() -> copies.primary() != null);
    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);

    copies.b.start();
    copies.awaitAllInSync();

    assertGoodEverywhere(copies);
  }

  @Test
  void aRestartBeforeTheBlockIsReadDoesNotEndTheWait() {
    ManyGrainsFixture copies = flushed(2, 0);
    startOnlyAAfterPowerCut(copies, ROT);
    restartA(copies);
    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);

    copies.b.start();
    copies.awaitAllInSync();

    assertGoodEverywhere(copies);
  }

  @Test
  void aRestartDoesNotEndTheWaitWhereAThirdCopyWasAlreadyBehind() {
    ManyGrainsFixture copies = withThirdBehind(GOOD);
    startOnlyAAfterPowerCut(copies, ROT);
    read(copies);
    restartA(copies);
    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);

    copies.b.start();
    copies.await(() -> copies.entry().inSync().contains(copies.b.id));

    assertThat(copies.disk(copies.a).value(GRAIN)).isEqualTo(GOOD);
  }

  @Test
  void aCopyThatWasAlreadyBehindDoesNotReplaceTheBlockAfterARestart() {
    ManyGrainsFixture copies = withThirdBehind(2);
    SimulatedServer third = copies.world.servers().get(2);
    startOnlyAAfterPowerCut(copies, 2);
    restartA(copies);

    third.start();
    copies.await(() -> copies.entry().inSync().contains(third.id));

    assertThat(copies.disk(copies.a).value(GRAIN)).isEqualTo(2);
  }

  @Test
  void aWriteBetweenTwoPowerCutsIsNotUndoneByTheLateCopy() {
    ManyGrainsFixture copies = flushed(2, 0);
    startOnlyAAfterPowerCut(copies, ROT);
    copies.fill(GRAIN, GRAIN + 1, 2);
    startOnlyAAfterPowerCut(copies, 2);

    copies.b.start();
    copies.awaitAllInSync();

    assertThat(copies.world.servers()).map(its -> copies.disk(its).value(GRAIN)).containsOnly(2);
  }

  @Test
  void aCopyThatFellOutOfSyncJustBeforeThePowerCutIsAwaited() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.b.cutPower();
    copies.killB();

    startOnlyAAfterPowerCut(copies, ROT);

    assertWaitsForB(copies);
  }

  @Test
  void aSecondPowerCutBeforeTheBlockIsReadDoesNotEndTheWait() {
    ManyGrainsFixture copies = flushed(2, 0);
    startOnlyAAfterPowerCut(copies, ROT);

    startOnlyAAfterPowerCut(copies, ROT);

    assertWaitsForB(copies);
  }

  @Test
  void aSecondPowerCutDoesNotEndTheWaitWhereAThirdCopyWasAlreadyBehind() {
    ManyGrainsFixture copies = withThirdBehind(GOOD);
    startOnlyAAfterPowerCut(copies, ROT);
    read(copies);

    startOnlyAAfterPowerCut(copies, ROT);

    assertWaitsForB(copies);
  }

  @Test
  void aRestartDoesNotEndTheWaitForABlockWithoutAChecksum() {
    ManyGrainsFixture copies = flushed(2, 0);
    startOnlyAAfterPowerCut(copies, ROT);
    copies.disk(copies.a).withoutChecksum.set(GRAIN);

    restartA(copies);

    assertWaitsForB(copies);
  }

  @Test
  void aCheckedBlockWithoutAChecksumIsRepairedAfterOtherWritesAndARestart() {
    ManyGrainsFixture copies = flushed(2, 0);
    startOnlyAAfterPowerCut(copies, ROT);
    copies.disk(copies.a).withoutChecksum.set(GRAIN);
    read(copies);
    copies.fill(20, 21, 2);

    restartA(copies);

    assertWaitsForB(copies);
  }

  @Test
  void aKillRightAfterTheTakeoverHasWrittenTheEntryDoesNotEndTheWait() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.world.servers().forEach(SimulatedServer::cutPower);
    doubt(copies, copies.a, ROT);
    copies.a.start();
    while (copies.entry().inSync().contains(copies.b.id)) {
      copies.world.step(Long.MAX_VALUE);
    }

    restartA(copies);

    assertWaitsForB(copies);
  }

  @Test
  void aNewPrimaryWaitsTooThoughNoHostHasReadTheBlock() {
    ManyGrainsFixture copies = flushed(3, 0);
    SimulatedServer third = copies.world.servers().get(2);
    startOnlyAAfterPowerCut(copies, ROT);
    doubt(copies, third, ROT + 1);
    third.start();
    copies.await(() -> copies.entry().inSync().contains(third.id));
    copies.pass(1);

    copies.primary().handOver(third.id);
    copies.pass(5);

    assertThat(copies.entry().primary()).isEqualTo(third.id);
    assertWaitsForB(copies);
  }

  @Test
  void aFlushThatTheOtherCopyHasMissedIsNotUndone() {
    ManyGrainsFixture copies = withWriteThatBHasLost();
    assertThat(flush(copies)).isEqualTo(RequestOutcome.DONE);

    assertThat(valueAfterPowerCutOfA(copies)).isEqualTo(2);
  }

  /** No host learns of a loss then. */
  @Test
  void anIdleSyncThatTheOtherCopyHasMissedIsNotUndone() {
    ManyGrainsFixture copies = withWriteThatBHasLost();
    copies.world.syncsIdleCopies = true;
    copies.await(() -> copies.disk(copies.a).isClean);

    assertThat(valueAfterPowerCutOfA(copies)).isEqualTo(2);
  }

  @Test
  void aWriteThatWasInFlightWhenTheOtherCopyLeftIsNotUndone() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.disk(copies.b).isStuck = true;
    copies.fill(GRAIN, GRAIN + 1, 2);
    copies.b.cutPower();
    copies.disk(copies.b).isStuck = false;

    assertThat(valueAfterPowerCutOfA(copies)).isEqualTo(2);
  }

  @Test
  void noWriteIsAcknowledgedWhileTheRecordSaysThatTheOtherCopyHasMissedNothing() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.killB();
    copies.disk(copies.a).holdsSaves = true;

    assertThat(beginWrite(copies)).isNotDone();
  }

  @Test
  void aReopenedReplicaWaitsForTheRecordThatItsPredecessorHasBegunToSave() {
    ManyGrainsFixture copies = flushed(2, 0);
    SimulatedCopy disk = copies.disk(copies.a);
    disk.holdsSaves = true;
    disk.save(disk.record(), () -> {});
    List<Boolean> reported = new ArrayList<>();

    new TrackedStorage(disk, SafetyRule.Book.ALL).sync(reported::add);
    copies.pass(1);
    assertThat(reported).isEmpty();

    disk.releaseSaves();
    copies.pass(1);
    assertThat(reported).containsExactly(true);
  }

  @Test
  void aWriteFailsIfTheRecordCannotBeSaved() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.killB();
    copies.disk(copies.a).failsSaves = true;

    assertThat(beginWrite(copies)).isCompletedWithValueMatching(its -> its != RequestOutcome.DONE);
  }

  @Test
  void aFlushFailsIfTheRecordCannotBeSaved() {
    ManyGrainsFixture copies = withWriteThatBHasLost();
    copies.disk(copies.a).failsSaves = true;

    assertThat(flush(copies)).isNotEqualTo(RequestOutcome.DONE);
  }

  @Test
  void writesResumeOnceTheRecordIsSaved() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.killB();
    copies.disk(copies.a).failsSaves = true;
    beginWrite(copies);

    copies.disk(copies.a).releaseSaves();
    copies.await(() -> copies.primary() != null);

    assertThat(beginWrite(copies)).isCompletedWithValue(RequestOutcome.DONE);
  }

  @Test
  void aCopyIsNotCleanWhileTheRecordSaysThatTheOtherCopyHasMissedNothing() {
    ManyGrainsFixture copies = withWriteThatBHasLost();
    SimulatedCopy disk = copies.disk(copies.a);
    disk.holdsSaves = true;
    copies.world.syncsIdleCopies = true;

    copies.pass(30);
    assertThat(disk.isClean).isFalse();

    disk.releaseSaves();
    copies.await(() -> disk.isClean);
  }

  /** A's write waits for its record, while B loses it in a power cut and takes over. */
  @Test
  void theRetryOfACompareAndWriteThatWasUndoneDoesNotCountAsDone() {
    ManyGrainsFixture copies = flushed(3, 0);
    SimulatedServer a = copies.a;
    copies.world.servers().get(2).kill();
    copies.await(() -> copies.entry().inSync().size() == 2);
    copies.pass(1);
    copies.disk(a).holdsSaves = true;
    long first = copies.entry().epoch();
    assertThat(compareAndWrite(copies, first)).isNotDone();
    a.pause();
    copies.b.cutPower();
    copies.b.start();
    copies.pass(copies.world.unsureWait.toSeconds() + 10);
    assertThat(copies.entry().primary()).isEqualTo(copies.b.id);
    a.resume();
    copies.pass(10);
    copies.disk(a).releaseSaves();
    copies.await(() -> copies.entry().inSync().contains(a.id));
    copies.pass(1);
    copies.primary().handOver(a.id);
    copies.pass(5);
    assertThat(copies.entry().primary()).isEqualTo(a.id);
    assertThat(copies.disk(a).value(GRAIN)).isEqualTo(GOOD);

    assertThat(compareAndWrite(copies, first)).isCompletedWithValue(RequestOutcome.UNKNOWN);
  }

  /** Sends the same request each time, and lets a second pass. */
  private static CompletableFuture<RequestOutcome> compareAndWrite(
      ManyGrainsFixture copies, long firstEpoch) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    copies
        .primary()
        .change(
            copies.entry().epoch(),
            firstEpoch,
            SimulatedCopy.range(GRAIN, 1),
            there -> new SimulatedCopy.Values(new int[] {2}),
            new RequestId("host", 1, 1),
            outcome::complete);
    copies.pass(1);
    return outcome;
  }

  /** Lets a second pass. */
  private static CompletableFuture<RequestOutcome> beginWrite(ManyGrainsFixture copies) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    copies
        .primary()
        .write(
            copies.entry().epoch(),
            SimulatedCopy.range(GRAIN, 1),
            new SimulatedCopy.Values(new int[] {2}),
            outcome::complete);
    copies.pass(1);
    return outcome;
  }

  /** Any power cut may outdate the block's checksum, and any kill may remove it. No block rots. */
  @Test
  void noLateCopyUndoesAFlushedWrite() {
    Seeds.each(
        100,
        seed -> {
          ManyGrainsFixture copies = flushed(2 + Math.floorMod(seed, 2), seed);
          SimulatedWorld world = copies.world;
          world.unsureWait = Duration.ofSeconds(4);
          world.slowness = 0.1;
          FlushingHost host = new FlushingHost(copies);

          for (int step = 0; step < 60; step++) {
            SimulatedServer server = world.servers().get(world.random(world.servers().size()));
            switch (world.random(10)) {
              case 0 -> host.write(GRAIN);
              case 1 -> host.write(GRAIN + 8);
              case 2, 8 -> host.flush();
              case 3, 9 -> crash(copies, server);
              case 4 -> server.start();
              case 5 -> world.server(copies.entry().primary()).start();
              default -> host.read();
            }
            long until =
                world.now()
                    + world.random(0, (world.happens(0.2) ? 5 : 4000) * SimulatedWorld.MILLI);
            while (world.step(until)) {
              host.check();
            }
          }
          world.servers().forEach(SimulatedServer::start);
          copies.pass(10);
          copies.awaitAllInSync();

          host.check();
        });
  }

  private static void crash(ManyGrainsFixture copies, SimulatedServer server) {
    SimulatedCopy disk = copies.disk(server);
    boolean losesPower = copies.world.happens(0.7);
    if (losesPower) {
      if (copies.world.happens(0.5)) {
        disk.writeBack(GRAIN);
      }
      server.cutPower();
    } else {
      server.kill();
    }
    if (!disk.doubted.get(GRAIN) && copies.world.happens(0.7)) {
      disk.doubted.set(GRAIN);
      disk.withoutChecksum.set(GRAIN, !losesPower || copies.world.happens(0.3));
    }
  }

  /** Writes growing values, and waits for no answer. */
  private static final class FlushingHost {
    private final ManyGrainsFixture copies;
    private int written = GOOD;
    private int acknowledged = GOOD;
    private long lossesBeforeWrite;
    private int flushed = GOOD;

    FlushingHost(ManyGrainsFixture copies) {
      this.copies = copies;
    }

    void write(int grain) {
      int value = ++written;
      PartitionState entry = copies.entry();
      if (copies.primary() != null) {
        copies
            .primary()
            .write(
                entry.epoch(),
                SimulatedCopy.range(grain, 1),
                new SimulatedCopy.Values(new int[] {value}),
                outcome -> {
                  if (outcome == RequestOutcome.DONE && grain == GRAIN) {
                    acknowledged = value;
                    lossesBeforeWrite = entry.losses();
                  }
                });
      }
    }

    void flush() {
      PartitionState entry = copies.entry();
      List<SimulatedServer> members = entry.inSync().stream().map(copies.world::server).toList();
      if (entry.losses() != lossesBeforeWrite
          || !members.stream().allMatch(SimulatedServer::isUp)) {
        return;
      }
      int value = acknowledged;
      AtomicInteger awaited = new AtomicInteger(members.size());
      for (SimulatedServer member : members) {
        Replica replica = member.replicas().replica(copies.disk(member).partition);
        if (replica != null) {
          replica.flush(
              entry.epoch(),
              outcome -> {
                if (outcome == RequestOutcome.DONE && awaited.decrementAndGet() == 0) {
                  flushed = Math.max(flushed, value);
                }
              });
        }
      }
    }

    /** An unverified block isn't served, and neither is that of a former primary. */
    void check() {
      SimulatedCopy disk = copies.disk(copies.world.server(copies.entry().primary()));
      if (copies.primary() != null && !disk.doubted.get(GRAIN)) {
        assertThat(disk.value(GRAIN)).isGreaterThanOrEqualTo(flushed);
      }
    }

    void read() {
      if (copies.primary() != null) {
        copies.primary().repair(SimulatedCopy.range(GRAIN, 1), 0, outcome -> {});
      }
    }
  }

  @Test
  void theBlockIsAcceptedOnceTheOtherServerIsRemoved() {
    ManyGrainsFixture copies = rottenWithoutB(2);

    copies.world.left = copies.b.id;

    assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);
  }

  @Test
  void nobodyWaitsForACopyThatHasMissedWritesBeforeThePowerCut() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.killB();
    copies.fill(GRAIN, GRAIN + 1, 2);
    copies.a.cutPower();
    doubt(copies, copies.a, 2);
    copies.a.start();
    copies.await(() -> copies.primary() != null);

    assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);
  }

  @Test
  void aWriteOfAPartOfTheBlockWaitsToo() {
    ManyGrainsFixture copies = rottenWithoutB(2);
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();

    copies.primary().verify(List.of(SimulatedCopy.range(GRAIN, 1)), 0, outcome::complete);
    copies.await(outcome::isDone);

    assertThat(outcome).isCompletedWithValue(RequestOutcome.BUSY);
  }

  @Test
  void aReadErrorThatPassesDoesNotCountAsAnAnswer() {
    ManyGrainsFixture copies = rottenWithUnreadableB();
    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);

    copies.disk(copies.b).rotten.clear();

    assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);
    assertGoodEverywhere(copies);
  }

  @Test
  void aBlockThatStaysUnreadableIsNotAwaitedForEver() {
    ManyGrainsFixture copies = rottenWithUnreadableB();
    read(copies);

    copies.pass(copies.world.unsureWait.toSeconds());

    assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);
  }

  @Test
  void aLaterReadErrorGetsItsOwnWait() {
    ManyGrainsFixture copies = rottenWithUnreadableB();
    read(copies);
    copies.disk(copies.b).rotten.clear();
    read(copies);
    copies.pass(copies.world.unsureWait.toSeconds());

    doubt(copies, copies.a, ROT);
    copies.disk(copies.b).rotten.set(GRAIN);

    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);
  }

  @Test
  void aCopyIsNotDroppedForAReadErrorWhereThePrimaryIsDamaged() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.disk(copies.a).rotten.set(GRAIN);
    copies.disk(copies.b).isRotUnreadable = true;
    copies.disk(copies.b).rotten.set(GRAIN);

    copies.order(copies.a);

    assertThat(copies.entry().replicas()).contains(copies.b.id);
  }

  @Test
  void aThirdCopyGetsTheBlockAsUnverified() {
    ManyGrainsFixture copies = rottenWithoutB(3);
    SimulatedServer third = copies.world.servers().get(2);
    third.kill();
    copies.await(() -> copies.entry().inSync().size() == 1);
    doubt(copies, third, ROT + 1);

    third.start();
    copies.await(() -> copies.entry().inSync().contains(third.id));

    assertThat(copies.disk(third).doubted.get(GRAIN)).isTrue();
  }

  @Test
  void aCopyThatGetsInSyncDuringTheRepairIsAsked() {
    ManyGrainsFixture copies = flushed(3, 0);
    SimulatedServer third = copies.world.servers().get(2);
    copies.pass(200); // so that no resync copies the grain
    copies.killB();
    third.kill();
    copies.await(() -> copies.entry().inSync().size() == 1);
    copies.fill(20, 40, 2);
    doubt(copies, copies.a, ROT);
    copies.world.swallows = (to, message) -> to == copies.b;
    third.start();
    copies.await(() -> isResyncing(copies, third));

    assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);

    assertThat(copies.disk(copies.a).value(GRAIN)).isEqualTo(GOOD);
  }

  /** After a power cut, the servers start at any time within ten minutes, while a host reads. */
  @Test
  void noOrderOfStartsServesOrSpreadsRot() {
    Seeds.each(
        300,
        seed -> {
          ManyGrainsFixture copies = flushed(2 + Math.floorMod(seed, 2), seed);
          SimulatedWorld world = copies.world;
          copies.pass(world.happens(0.5) ? 0 : 200);
          world.servers().forEach(SimulatedServer::cutPower);
          List<SimulatedServer> down = new ArrayList<>(world.servers());
          int sound = world.happens(0.5) ? 0 : down.size() - 1;
          for (SimulatedServer server : down) {
            if (server != down.get(sound) && world.happens(0.8)) {
              doubt(copies, server, ROT);
            }
          }
          world.slowness = 0.2;

          while (!down.isEmpty()) {
            down.remove(world.happens(0.5) ? 0 : down.size() - 1).start();
            for (int seconds : world.happens(0.5) ? List.of(1, 5) : List.of(5, 150, 5, 150)) {
              copies.pass(seconds);
              requireNoRotIsRead(copies);
            }
          }
          copies.pass(30);
          copies.awaitAllInSync();

          assertThat(read(copies)).isEqualTo(RequestOutcome.DONE);
          assertThat(copies.disk(world.server(copies.entry().primary())).value(GRAIN))
              .isEqualTo(GOOD);
          assertThat(world.servers())
              .allMatch(
                  its ->
                      copies.disk(its).value(GRAIN) == GOOD || copies.disk(its).doubted.get(GRAIN));
        });
  }

  private static void requireNoRotIsRead(ManyGrainsFixture copies) {
    SimulatedServer primary = copies.world.server(copies.entry().primary());
    if (copies.primary() != null && read(copies) == RequestOutcome.DONE) {
      assertThat(copies.disk(primary).value(GRAIN)).isEqualTo(GOOD);
    }
  }

  private static boolean isResyncing(ManyGrainsFixture copies, SimulatedServer server) {
    SecondaryLink link = copies.primary().membership().member(server.id);
    return link != null && link.isCatchingUp();
  }

  /** What a host's read of the grain makes the primary do. */
  private static RequestOutcome read(ManyGrainsFixture copies) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    copies.primary().repair(SimulatedCopy.range(GRAIN, 1), 0, outcome::complete);
    copies.await(outcome::isDone);
    return outcome.join();
  }

  private static RequestOutcome flush(ManyGrainsFixture copies) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    copies.primary().flush(copies.entry().epoch(), outcome::complete);
    copies.await(outcome::isDone);
    return outcome.join();
  }

  private static void assertWaitsForB(ManyGrainsFixture copies) {
    assertThat(read(copies)).isEqualTo(RequestOutcome.BUSY);

    copies.b.start();
    copies.await(() -> copies.entry().inSync().contains(copies.b.id));

    assertThat(copies.disk(copies.a).value(GRAIN)).isEqualTo(GOOD);
    assertThat(copies.disk(copies.b).value(GRAIN)).isEqualTo(GOOD);
  }

  /** Both copies have acknowledged the value 2, and B is out of sync after a power cut. */
  private static ManyGrainsFixture withWriteThatBHasLost() {
    ManyGrainsFixture copies = flushed(2, 0);
    copies.fill(GRAIN, GRAIN + 1, 2);
    copies.b.cutPower();
    copies.killB();
    return copies;
  }

  /** A's block has the value 2 and an outdated checksum when both servers start. */
  private static int valueAfterPowerCutOfA(ManyGrainsFixture copies) {
    copies.a.cutPower();
    doubt(copies, copies.a, 2);
    copies.world.servers().forEach(SimulatedServer::start);
    copies.pass(10);
    copies.awaitAllInSync();
    return copies.disk(copies.a).value(GRAIN);
  }

  private static void assertGoodEverywhere(ManyGrainsFixture copies) {
    assertThat(copies.world.servers()).map(its -> copies.disk(its).value(GRAIN)).containsOnly(GOOD);
  }

  /** A's block is then unverified, and has that value. */
  private static void startOnlyAAfterPowerCut(ManyGrainsFixture copies, int value) {
    copies.world.servers().forEach(SimulatedServer::cutPower);
    doubt(copies, copies.a, value);
    copies.a.start();
    copies.pass(copies.world.unsureWait.toSeconds() + 10);
    copies.await(() -> copies.primary() != null);
  }

  private static void restartA(ManyGrainsFixture copies) {
    copies.a.kill();
    copies.a.start();
    copies.await(() -> copies.primary() != null);
  }

  /** The other two have flushed that value since. */
  private static ManyGrainsFixture withThirdBehind(int value) {
    ManyGrainsFixture copies = flushed(3, 0);
    copies.world.servers().get(2).kill();
    copies.await(() -> copies.entry().inSync().size() == 2);
    copies.fill(GRAIN, GRAIN + 1, value);
    copies.world.servers().forEach(server -> copies.disk(server).writeBack(GRAIN));
    return copies;
  }

  private static ManyGrainsFixture rottenWithoutB(int servers) {
    ManyGrainsFixture copies = flushed(servers, 0);
    copies.killB();
    doubt(copies, copies.a, ROT);
    return copies;
  }

  private static ManyGrainsFixture rottenWithUnreadableB() {
    ManyGrainsFixture copies = flushed(2, 0);
    doubt(copies, copies.a, ROT);
    copies.disk(copies.b).isRotUnreadable = true;
    copies.disk(copies.b).rotten.set(GRAIN);
    return copies;
  }

  /** The grain is durable, and still marked. */
  private static ManyGrainsFixture flushed(int servers, long seed) {
    ManyGrainsFixture copies = new ManyGrainsFixture(servers, SafetyRule.Book.ALL, seed);
    copies.fill(GRAIN, GRAIN + 1, GOOD);
    copies.world.servers().forEach(server -> copies.disk(server).writeBack(GRAIN));
    return copies;
  }

  private static void doubt(ManyGrainsFixture copies, SimulatedServer server, int value) {
    copies.disk(server).falsify(GRAIN, value);
    copies.disk(server).doubted.set(GRAIN);
  }
}
