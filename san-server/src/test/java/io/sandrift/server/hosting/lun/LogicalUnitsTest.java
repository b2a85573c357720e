package io.sandrift.server.hosting.lun;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.server.hosting.lun.SimulatedCluster.Server;
import io.sandrift.server.scsi.disk.Initiator;
import io.sandrift.server.scsi.disk.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class LogicalUnitsTest {

  private static final String READ = "28 00 00 00 00 00 00 00 01 00";
  private static final String WRITE = "2a 00 00 00 00 00 00 00 01 00";
  private static final String READ_KEYS = "5e 00 00 00 00 00 00 10 00 00";
  private static final String RESERVE_6 = "16 00 00 00 00 00";
  private static final String RELEASE_6 = "17 00 00 00 00 00";
  private static final String CONFLICT = "RESERVATION_CONFLICT";

  private static final int REGISTER = 0;
  private static final int RESERVE = 1;
  private static final int PREEMPT = 4;
  private static final int PREEMPT_AND_ABORT = 5;

  private static final int EXCLUSIVE = 3;
  private static final int APTPL = 0x01;

  private static final Duration LEASE_OVER = Duration.ofSeconds(8);
  private static final Duration SESSION_OVER = Duration.ofSeconds(12);

  private final SimulatedCluster cluster = new SimulatedCluster(42, 3);
  private final Server a = cluster.server(0);
  private final Server b = cluster.server(1);
  private final Server c = cluster.server(2);

  private CompletableFuture<Reply> begin(
      Initiator initiator, int action, long key, long actionKey, int flags) {
    byte[] list = ByteBuffer.allocate(24).putLong(key).putLong(actionKey).array();
    list[20] = (byte) flags;
    return initiator.begin(
        String.format("5f %02x %02x 00 00 00 00 00 18 00", action, EXCLUSIVE), list);
  }

  private String out(Initiator initiator, int action, long key, long actionKey, int flags) {
    CompletableFuture<Reply> reply = begin(initiator, action, key, actionKey, flags);
    cluster.runUntil(reply::isDone);
    return reply.join().summary();
  }

  private void register(Initiator initiator, long key) {
    assertThat(out(initiator, REGISTER, 0, key, 0)).isEqualTo("GOOD");
  }

  private void reserve(Initiator initiator, long key) {
    assertThat(out(initiator, RESERVE, key, 0, 0)).isEqualTo("GOOD");
  }

  private String write(Initiator initiator) {
    return initiator.send(WRITE, new byte[512]).summary();
  }

  private String send(Initiator initiator, String cdb) {
    return cluster.send(initiator, cdb, new byte[0]).summary();
  }

  /**
   * A nexus that may not write any more is never told GOOD, and RESERVATION CONFLICT in the end.
   */
  private boolean isRefusedAtLast(Initiator initiator) {
    String answer = write(initiator);
    assertThat(answer).isNotEqualTo("GOOD");
    return answer.equals(CONFLICT);
  }

  private int keys(Server server) {
    return server.login("observer").send(READ_KEYS).fields().getInt(4) / 8;
  }

  @Test
  void twoInitiatorsOnTwoServersSeeOneReservation() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    assertThat(keys(c)).isEqualTo(2);
    reserve(one, 1);
    assertThat(write(one)).isEqualTo("GOOD");
    assertThat(write(two)).isEqualTo(CONFLICT);
    assertThat(out(two, RESERVE, 2, 0, 0)).isEqualTo(CONFLICT);
  }

  @Test
  void aNexusThatMovesKeepsItsRegistrationAndItsReservation() {
    Initiator one = a.login("one");
    register(one, 1);
    reserve(one, 1);
    one.close();
    Initiator moved = b.login("one");
    assertThat(write(moved)).isEqualTo("GOOD");
    assertThat(write(a.login("two"))).isEqualTo(CONFLICT);
  }

  @Test
  void aPreemptedNexusIsToldAtItsOwnServer() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    reserve(two, 2);
    assertThat(out(one, PREEMPT, 1, 2, 0)).isEqualTo("GOOD");
    assertThat(write(one)).isEqualTo("GOOD");
    assertThat(write(two)).isEqualTo("UNIT_ATTENTION REGISTRATIONS_PREEMPTED");
    assertThat(write(two)).isEqualTo(CONFLICT);
    assertThat(two.aborts()).isZero();
  }

  @Test
  void preemptAndAbortIsGoodOnlyWhenNothingOfTheVictimsIsInFlightAnywhere() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    two.abortsUntil(quiet);
    CompletableFuture<Reply> preempted = begin(one, PREEMPT_AND_ABORT, 1, 2, 0);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(two.aborts()).isEqualTo(1);
    assertThat(preempted).isNotDone();
    quiet.complete(null);
    cluster.runUntil(preempted::isDone);
    assertThat(preempted.join().summary()).isEqualTo("GOOD");
    assertThat(one.aborts()).isZero();
  }

  @Test
  void twoThatPreemptEachOtherDoNotWaitForEachOther() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    CompletableFuture<Reply> first = begin(one, PREEMPT_AND_ABORT, 1, 2, 0);
    CompletableFuture<Reply> second = begin(two, PREEMPT_AND_ABORT, 2, 1, 0);
    cluster.runUntil(() -> first.isDone() && second.isDone());
    assertThat(keys(c)).isEqualTo(1);
  }

  @Test
  void onlyOneOfTwoConcurrentReservationsSucceeds() {
    Seeds.each(
        40,
        seed -> {
          SimulatedCluster other = new SimulatedCluster(seed, 3);
          Initiator one = other.server(0).login("one");
          Initiator two = other.server(1).login("two");
          CompletableFuture<Reply> first = begin(one, REGISTER, 0, 1, 0);
          CompletableFuture<Reply> second = begin(two, REGISTER, 0, 2, 0);
          other.runUntil(() -> first.isDone() && second.isDone());
          CompletableFuture<Reply> firstReserves = begin(one, RESERVE, 1, 0, 0);
          CompletableFuture<Reply> secondReserves = begin(two, RESERVE, 2, 0, 0);
          other.runUntil(() -> firstReserves.isDone() && secondReserves.isDone());
          assertThat(new String[] {firstReserves.join().summary(), secondReserves.join().summary()})
              .containsExactlyInAnyOrder("GOOD", CONFLICT);
          assertThat(new String[] {write(one), write(two)})
              .containsExactlyInAnyOrder("GOOD", CONFLICT);
        });
  }

  @Test
  void aResetEndsTasksAndReserveOnAllServersAndIsToldToAll() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    assertThat(send(two, RESERVE_6)).isEqualTo("GOOD");
    assertThat(write(one)).isEqualTo(CONFLICT);
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    two.abortsUntil(quiet);
    CompletableFuture<Boolean> reset = a.disk().reset(one.nexus());
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(reset).isNotDone();
    quiet.complete(null);
    cluster.runUntil(reset::isDone);
    assertThat(reset.join()).isTrue();
    assertThat(one.aborts()).isZero();
    assertThat(two.aborts()).isEqualTo(1);
    for (Initiator told : new Initiator[] {one, two}) {
      assertThat(write(told))
          .isEqualTo("UNIT_ATTENTION POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED");
      assertThat(write(told)).isEqualTo("GOOD");
    }
  }

  @Test
  void modeParametersAreEverybodysAndTheOthersAreTold() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    byte[] writeProtect = new byte[16];
    writeProtect[4] = 0x0a;
    writeProtect[5] = 0x0a;
    writeProtect[6] = 0x20;
    writeProtect[7] = 0x10;
    writeProtect[8] = 0x08;
    writeProtect[9] = 0x40;
    writeProtect[12] = (byte) 0xff;
    writeProtect[13] = (byte) 0xff;
    assertThat(cluster.send(one, "15 10 00 00 10 00", writeProtect).summary()).isEqualTo("GOOD");
    assertThat(write(two)).isEqualTo("UNIT_ATTENTION MODE_PARAMETERS_CHANGED");
    assertThat(write(two)).isEqualTo("DATA_PROTECT SOFTWARE_WRITE_PROTECTED");
    assertThat(write(one)).isEqualTo("DATA_PROTECT SOFTWARE_WRITE_PROTECTED");
  }

  @Test
  void reserveEndsWithItsNexusAndWithItsServer() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    assertThat(send(one, RESERVE_6)).isEqualTo("GOOD");
    assertThat(send(two, RESERVE_6)).isEqualTo(CONFLICT);
    one.close();
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(send(two, RESERVE_6)).isEqualTo("GOOD");
    b.kill();
    cluster.runFor(SESSION_OVER.plusSeconds(10));
    Initiator three = a.login("three");
    assertThat(send(three, RESERVE_6)).isEqualTo("GOOD");
    assertThat(send(three, RELEASE_6)).isEqualTo("GOOD");
  }

  @Test
  void nexusThatMovesBeforeItsUnitAttentionGetsItAtTheNewServer() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    out(one, PREEMPT, 1, 2, 0);
    two.close();
    Initiator moved = c.login("two");
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(write(moved)).isEqualTo("UNIT_ATTENTION REGISTRATIONS_PREEMPTED");
    cluster.runFor(Duration.ofSeconds(1));
    moved.close();
    assertThat(write(c.login("two"))).as("told once").isEqualTo("GOOD");
  }

  @Test
  void aChangeWaitsForAServerThatCannotBeReachedUntilItsMembershipHasEnded() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    b.isCutFrom.add(a.id);
    b.isCutFrom.add(c.id);
    b.isCutFromZooKeeper = true;
    CompletableFuture<Reply> reserved = begin(one, RESERVE, 1, 0, 0);
    cluster.runFor(Duration.ofSeconds(2));
    assertThat(reserved).isNotDone();
    cluster.runUntil(reserved::isDone);
    assertThat(reserved.join().summary()).isEqualTo("GOOD");
    assertThat(write(one)).isEqualTo("GOOD");
    assertThat(write(two)).as("it can't know").isEqualTo("BUSY");
    b.isCutFrom.clear();
    b.isCutFromZooKeeper = false;
    cluster.runUntil(() -> isRefusedAtLast(two));
  }

  @Test
  void aServerThatIsAMemberAndCannotBeReachedIsWaitedFor() {
    Initiator one = a.login("one");
    register(one, 1);
    b.isCutFrom.add(a.id);
    CompletableFuture<Reply> reserved = begin(one, RESERVE, 1, 0, 0);
    cluster.runFor(SESSION_OVER);
    assertThat(reserved).isNotDone();
    b.isCutFrom.clear();
    cluster.runUntil(reserved::isDone);
    assertThat(reserved.join().summary()).isEqualTo("GOOD");
  }

  @Test
  void aServerThatIsCutOffFromZooKeeperContinuesForItsLeaseAndThenIsBusyWhereAnythingIsGranted() {
    Initiator one = b.login("one");
    register(one, 1);
    b.isCutFromZooKeeper = true;
    cluster.runFor(Duration.ofSeconds(3));
    assertThat(write(one)).isEqualTo("GOOD");
    cluster.runFor(LEASE_OVER);
    assertThat(write(one)).isEqualTo("BUSY");
    assertThat(one.send("12 00 00 00 ff 00").summary()).isEqualTo("GOOD");
    b.isCutFromZooKeeper = false;
    cluster.runUntil(() -> write(one).equals("GOOD"));
  }

  @Test
  void aServerThatIsCutOffFromZooKeeperServesUnitsThatGrantNothing() {
    Initiator one = b.login("one");
    b.isCutFromZooKeeper = true;
    cluster.runFor(Duration.ofMinutes(2));
    assertThat(write(one)).isEqualTo("GOOD");
    assertThat(out(one, REGISTER, 0, 1, 0)).isEqualTo("BUSY");
  }

  @Test
  void aServerThatWasStoppedForLongAdmitsNothingUntilItKnowsWhatHappened() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    reserve(two, 2);
    b.pause();
    assertThat(out(one, PREEMPT, 1, 2, 0)).isEqualTo("GOOD");
    b.resume();
    assertThat(write(two)).isEqualTo("BUSY");
    cluster.runUntil(() -> isRefusedAtLast(two));
  }

  @Test
  void aFenceWithoutAptplOutlastsAStopOfAllServers() {
    Initiator one = a.login("one");
    register(one, 1);
    register(b.login("two"), 2);
    reserve(one, 1);
    out(one, PREEMPT_AND_ABORT, 1, 2, 0);

    cluster.servers().forEach(Server::kill);
    cluster.servers().forEach(Server::start);
    cluster.runFor(Duration.ofSeconds(5));

    assertThat(write(b.login("two"))).isEqualTo(CONFLICT);
    assertThat(write(c.login("one"))).isEqualTo("GOOD");
  }

  @Test
  void keysAreReadWhileAFenceWaitsForADeadServer() {
    Initiator one = a.login("one");
    register(one, 1);
    register(c.login("three"), 3);
    c.kill();

    CompletableFuture<Reply> fence = begin(one, PREEMPT_AND_ABORT, 1, 3, 0);
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(fence).isNotDone();
    assertThat(keys(b)).as("the fence isn't safe yet").isEqualTo(2);
    cluster.runUntil(fence::isDone);
    assertThat(keys(b)).isOne();
  }

  @Test
  void aHostThatWasToldOfItsFenceDoesNotReadItsOldKey() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    c.kill();
    begin(one, PREEMPT_AND_ABORT, 1, 2, 0);
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(send(two, READ_KEYS)).isEqualTo("UNIT_ATTENTION REGISTRATIONS_PREEMPTED");
    assertThat(send(two, READ_KEYS)).isEqualTo("BUSY");
  }

  @Test
  void aHostOfADeadServerSoonReadsItsKeyAtAServerWhoseUnitWasClosed() {
    register(c.login("three"), 3);
    b.closeUnit();
    c.kill();

    b.openUnit();
    cluster.runFor(Duration.ofSeconds(1));

    assertThat(keys(b)).isOne();
  }

  @Test
  void aUnitThatOpensDuringAFenceDoesNotShowItEarly() {
    Initiator one = a.login("one");
    register(one, 1);
    register(c.login("three"), 3);
    b.closeUnit();
    c.kill();
    begin(one, PREEMPT_AND_ABORT, 1, 3, 0);
    cluster.runFor(Duration.ofSeconds(1));

    b.openUnit();
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(send(b.login("two"), READ_KEYS)).isEqualTo("BUSY");
  }

  /** The first server closes the unit and opens it again, while its host's change is in flight. */
  private static SimulatedCluster reopenedDuring(Consumer<Initiator> change, long seed) {
    SimulatedCluster its = new SimulatedCluster(seed, 2);
    Server server = its.server(0);
    its.runFor(Duration.ofSeconds(1));
    change.accept(server.login("one"));
    its.runFor(Duration.ofMillis(2));
    server.closeUnit();
    server.openUnit();
    return its;
  }

  @Test
  void aUnitThatIsReopenedDuringItsOwnChangeAdmitsNothingThatOthersRefuse() {
    Seeds.each(
        50,
        seed -> {
          SimulatedCluster its = reopenedDuring(one -> one.begin(RESERVE_6, new byte[0]), seed);
          Initiator elsewhere = its.server(1).login("two");

          its.runUntil(() -> write(elsewhere).equals(CONFLICT));

          assertThat(write(its.server(0).login("three"))).isNotEqualTo("GOOD");
        });
  }

  @Test
  void aUnitThatIsReopenedDuringItsOwnChangeSoonSettles() {
    Seeds.each(
        50,
        seed -> {
          SimulatedCluster its = reopenedDuring(one -> begin(one, REGISTER, 0, 1, 0), seed);

          its.runFor(Duration.ofSeconds(2));

          assertThat(keys(its.server(0))).isOne();
        });
  }

  @Test
  void aRegistrationThatWasAbortedInTheQueueIsNotMade() {
    Initiator one = a.login("one");
    Initiator two = a.login("two");
    c.kill();
    begin(one, REGISTER, 0, 1, 0);
    begin(two, REGISTER, 0, 2, 0);
    cluster.runFor(Duration.ofSeconds(1));

    two.abort();
    cluster.runFor(SESSION_OVER.plusSeconds(3));

    assertThat(keys(a)).isOne();
  }

  @Test
  void aHostWhoseReserveHasEndedWithItsSessionIsToldEvenAfterTwoMoves() {
    Initiator one = a.login("one");
    send(one, RESERVE_6);
    one.close();
    cluster.runFor(Duration.ofSeconds(1));
    b.login("one").close();
    cluster.runFor(Duration.ofSeconds(1));

    assertThat(write(c.login("one")))
        .isEqualTo("UNIT_ATTENTION POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED");
  }

  @Test
  void reserveEndsWhenItsServerHasRestartedWithoutOpeningTheUnit() {
    send(a.login("one"), RESERVE_6);

    a.kill();
    a.start();
    a.closeUnit();
    cluster.runFor(Duration.ofSeconds(3));

    assertThat(write(b.login("two"))).isEqualTo("GOOD");
  }

  @ParameterizedTest
  @CsvSource({"1, 7, GOOD", "7, 1, GOOD", "7, 8, " + CONFLICT})
  void aRegistrationOutlastsASwitchOfMultipathButNotAChangeOfPath(
      int portBefore, int portAfter, String answer) {
    Initiator one = new Initiator(a.disk(), "one", portBefore);
    register(one, 1);
    reserve(one, 1);
    one.close();

    assertThat(write(new Initiator(b.disk(), "one", portAfter))).isEqualTo(answer);
  }

  @Test
  void registrationsOfAClosedUnitSurviveARollingRestart() {
    register(a.login("one"), 1);
    cluster.servers().forEach(Server::closeUnit);
    for (Server server : cluster.servers()) {
      server.kill();
      server.start();
      server.closeUnit();
      cluster.runFor(Duration.ofSeconds(1));
    }

    a.kill();
    a.start();
    cluster.runFor(Duration.ofSeconds(5));

    assertThat(keys(a)).isEqualTo(1);
  }

  @Test
  void aPreemptionIsFencedAtAServerWhoseUnitIsClosed() {
    Initiator one = a.login("one");
    register(one, 1);
    register(a.login("two"), 2);
    b.closeUnit();

    assertThat(out(one, PREEMPT_AND_ABORT, 1, 2, 0)).isEqualTo("GOOD");

    assertThat(b.fencedWithoutUnit).hasSize(1);
  }

  @Test
  void registrationsWithAptplSurviveARestartOfAllServers() {
    assertThat(out(a.login("one"), REGISTER, 0, 1, APTPL)).isEqualTo("GOOD");
    cluster.servers().forEach(Server::kill);
    cluster.servers().forEach(Server::start);
    cluster.runFor(Duration.ofSeconds(5));
    cluster.servers().forEach(server -> assertThat(keys(server)).isEqualTo(1));
  }

  @Test
  void stateWrittenByADyingServerTakesEffectEverywhere() {
    Initiator one = a.login("one");
    register(one, 1);
    a.isCutFrom.add(b.id);
    a.isCutFrom.add(c.id);
    begin(one, RESERVE, 1, 0, 0);
    cluster.runFor(Duration.ofSeconds(1));
    a.kill();
    Initiator two = b.login("two");
    assertThat(write(two)).isEqualTo("GOOD");
    cluster.runFor(SESSION_OVER.plusSeconds(3));
    assertThat(write(two)).isEqualTo(CONFLICT);
    assertThat(write(c.login("two"))).isEqualTo(CONFLICT);
  }

  @Test
  void aServerThatJoinsLearnsWhatIsReserved() {
    Initiator one = a.login("one");
    register(one, 1);
    reserve(one, 1);
    Server d = cluster.add("server-4");
    Initiator two = d.login("two");
    cluster.runUntil(() -> isRefusedAtLast(two));
    assertThat(two.send(READ).summary()).isEqualTo(CONFLICT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void preemptAndAbortWaitsAtEveryServerForWhatAServerThatIsGoneHadAdmitted(int slow) {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    b.pause();
    cluster.server(slow).gatesQuiet = new CompletableFuture<>();

    CompletableFuture<Reply> preempted = begin(one, PREEMPT_AND_ABORT, 1, 2, 0);
    cluster.runUntil(() -> !a.shutOut.isEmpty());
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(preempted).isNotDone();
    assertThat(a.shutOut).containsExactly(b.id);
    assertThat(c.shutOut).containsExactly(b.id);
    cluster.server(slow).gatesQuiet.complete(null);
    cluster.runUntil(preempted::isDone);
    assertThat(preempted.join().summary()).isEqualTo("GOOD");
  }

  @Test
  void aResetShutsOutAServerWhoseMembershipHasEndedBefore() {
    b.pause();
    cluster.runFor(SESSION_OVER);

    cluster.runUntil(a.disk().reset(a.login("one").nexus())::isDone);

    assertThat(c.shutOut).containsExactly(b.id);
  }

  @Test
  void aPrimaryThatHasLostZooKeeperAloneEndsThePreemptedTasksItself() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    b.isPrimary = true;
    b.isCutFromZooKeeper = true;
    cluster.runFor(SESSION_OVER);

    assertThat(out(one, PREEMPT_AND_ABORT, 1, 2, 0)).isEqualTo("GOOD");

    assertThat(two.aborts()).isOne();
  }

  @Test
  void loginsAndWritesContinueWhileAChangeWaitsForAServerThatHangs() {
    Initiator one = a.login("one");
    Initiator two = b.login("two");
    register(one, 1);
    register(two, 2);
    reserve(two, 2);
    b.pause();
    CompletableFuture<Reply> waiting = begin(one, REGISTER, 1, 3, 0);

    cluster.runUntil(
        () -> {
          try (Initiator moved = c.login("two")) {
            assertThat(write(moved)).isEqualTo("GOOD");
          }
          return waiting.isDone();
        });
  }
}
