package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each rule has a schedule that loses or shows wrong data without it, and doesn't with it: a seed
 * of the simulation, or a scene where chance would take too long.
 *
 * <p>A change of the code changes what a seed does. Then the following seeds are searched, as many
 * as {@code -Dsandrift.search} says, and the one to record here is printed.
 */
@Tag("S12")
class SafetyRuleTest {

  private static final int SEARCH = Integer.getInteger("sandrift.search", 3000);

  interface Schedule {
    Optional<String> violation(SafetyRule.Book rules);
  }

  @ParameterizedTest
  @EnumSource(SafetyRule.class)
  void dataGoWrongWithoutTheRuleAndNotWithIt(SafetyRule rule) {
    Schedule schedule = against(rule);
    assertThat(schedule.violation(SafetyRule.Book.without(rule)))
        .as("without %s", rule)
        .isPresent();
    assertThat(schedule.violation(SafetyRule.Book.ALL)).as("with %s", rule).isEmpty();
  }

  private static Schedule against(SafetyRule rule) {
    return switch (rule) {
      case READS_NEED_THE_LEASE -> seed(rule, 675);
      case CONFIRMATIONS_ARE_YOUNGER_THAN_REQUESTS ->
          scene(OnePartitionFixture::withoutLeases, SafetyRuleTest::aReplacedPrimaryWakesUp);
      case SECONDARY_READS_NEED_A_LEASE, READERS_STAY_IN_THE_SET ->
          scene(2, SecondaryReadsTest::aReaderIsCutOff);
      case SECONDARIES_READ_ONLY_FINISHED_WRITES ->
          scene(2, SecondaryReadsTest::aReadFollowsAWriteThatThePrimaryLacks);
      case WRITES_CANCEL_SECONDARY_READS -> scene(2, SecondaryReadsTest::aWriteOvertakesARead);
      case A_NEW_PROCESS_KEEPS_ITS_READERS ->
          scene(2, SecondaryReadsTest::aPrimaryRestartsAndResumesWithoutItsReader);
      case READ_LEASES_NEED_THE_OTHER_MEMBERS ->
          scene(
              rules -> OnePartitionFixture.withoutLeases(3, rules),
              SecondaryReadsTest::aReplacedPrimaryIsAsked);
      case READ_LEASES_END_WITH_THE_PRIMARYS ->
          scene(
              rules -> new OnePartitionFixture(3, rules, 0.2),
              SecondaryReadsTest::aReaderIsCutOffWithItsPrimary);
      case READ_LEASES_STOP_BEFORE_A_CHANGE -> scene(3, SecondaryReadsTest::aReaderIsDroppedLate);
      case RETURNED_READ_LEASES_END -> scene(2, SecondaryReadsTest::aReaderHasNoSpaceForAWrite);
      case TAKEOVERS_WAIT_FOR_READERS ->
          scene(3, SecondaryReadsTest::aReaderIsCutOffDuringAHandover);
      case OVERLAPPING_WRITES_WAIT -> seed(rule, 19);
      case COPIES_HOLD_THEIR_RANGE -> seed(rule, 19);
      case OLDER_LINKS_ARE_REFUSED -> seed(rule, 605);
      case OLDER_TERMS_ARE_REFUSED -> seed(rule, 269);
      case COPIES_ARE_QUIET_FIRST -> seed(rule, 1911);
      case THE_PRIMARY_WRITES_LAST -> seed(rule, 23);
      case LOST_MEMBERS_ARE_TAKEN_OUT_FIRST -> seed(rule, 4);
      case A_SERVER_WITH_LATE_PEERS_DROPS_NOBODY ->
          scene(3, SlowLinkTest::aPrimaryBehindASlowLinkDies);
      case RESYNCS_SKIP_ONLY_EQUAL_GRAINS ->
          InterruptedResyncTest::aCopiedGrainChangesBeforeTheResyncProceeds;
      case RESYNCS_FREE_WHAT_THE_PRIMARY_LACKS -> ThinResyncTest::aUnitIsFreedWhileACopyIsAway;
      case RESYNCS_MARK_WHAT_THEY_SKIP -> ThinResyncTest::aNewCopyLeadsWhenAThirdReturns;
      case WRITES_THAT_A_RESYNC_MISSES_ARE_COPIED -> FullCopyTest::aWriteComesWhileAResyncStands;
      case REFUSED_WRITES_ARE_TAKEN_BACK -> FullCopyTest::aWriteIsRefusedByAFullPrimary;
      case RESYNCS_END_WITH_A_FLUSH -> seed(rule, 0);
      case FLUSHES_WAIT_FOR_ADDITIONS -> seed(rule, 34);
      case MEMBERS_ARE_WHOLE -> seed(rule, 0);
      case AN_ADDITION_COUNTS_ONCE_SENT -> seed(rule, 190);
      case ONLY_MEMBERS_LEAD -> seed(rule, 25);
      case UNSURE_COPIES_WAIT -> seed(rule, 421);
      case OLD_DISKS_FALL_OUT_OF_SYNC -> seedWithRestores(rule, 52);
      case ZOOKEEPER_KNOWS_OLD_DISKS -> seedWithDisks(rule, 70);
      case DATA_DIRECTORIES_KNOW_OLD_DISKS -> seedWithDisks(rule, 64);
      case UNCOUNTED_DISKS_ARE_OLD -> seedWithDisks(rule, 79);
      case DISKS_REFUSE_OLD_LOCATIONS -> seedWithDisks(rule, 207);
      case LOCATIONS_FOLLOW_MOVE_NUMBERS -> seedWithDisks(rule, 507);
      case RECOVERIES_WAIT_FOR_ALL_DISKS -> seedWithDisks(rule, 169);
      case CLEARINGS_RAISE_THE_COUNTER -> seedWithRestores(rule, 3296);
      case OLD_CATALOGS_ARE_REFUSED -> seedWithRestores(rule, 0);
      case MEMBERS_ARE_CHECKED_FIRST -> seedWithRestores(rule, 121);
      case ENTRIES_ARE_SAVED_FIRST -> seedWithRestores(rule, 114);
      case RECOVERY_HEARS_ALL_REPLICAS -> seedWithRestores(rule, 0);
      case FAILED_SYNCS_ARE_RECORDED -> seed(rule, 7);
      case EMPTY_DISKS_DONT_LEAD -> seed(rule, 93);
      case THE_FIRST_PRIMARY_CLEARS_THE_BLANK_FLAG ->
          scene(
              OnePartitionFixture::ofNewVolume,
              NewVolumeTest::aMemberGetsANewDiskAfterTheFirstWrite);
      case THE_FIRST_PRIMARY_WAITS_FOR_ALL_MEMBERS ->
          scene(OnePartitionFixture::ofNewVolume, NewVolumeTest::thePrimaryDiesAfterTheFirstWrite);
      case BLANK_COPIES_ARE_RECORDED_FIRST ->
          scene(OnePartitionFixture::ofNewVolume, NewVolumeTest::thePrimaryDiesAsItBeginsToLead);
      case BLANK_COPIES_ARE_SYNCED_FIRST ->
          scene(
              OnePartitionFixture::ofNewVolume,
              NewVolumeTest::thePowerFailsAsThePrimaryBeginsToLead);
      case ONLY_EMPTY_COPIES_ARE_BLANK ->
          scene(OnePartitionFixture::ofNewVolume, NewVolumeTest::aMemberHasLeftovers);
      case RECOVERIES_KEEP_ENTRIES_BLANK -> NewVolumeTest::theCatalogIsRecoveredBeforeTheFirstUse;
      case FLUSHES_ARE_CONFIRMED -> seed(rule, 371);
      case SYNCS_FOLLOW_THEIR_WRITES -> seedWithDurableWrites(rule, 0);
      case DURABLE_WRITES_NEED_EVERY_SYNC -> seedWithDurableWrites(rule, 4);
      case DURABLE_WRITES_NEED_A_COMPLETE_SET -> seedWithDurableWrites(rule, 35);
      case DURABLE_WRITES_NEED_EVERY_LOG -> seedWithDurableWrites(rule, 0);
      case REFUSED_RECORDS_ARE_REVOKED -> FullCopyTest::aRefusedWriteIsInThePrimarysLog;
      case ABANDONED_RECORDS_ARE_REVOKED ->
          scene(2, SafetyRuleTest::aFormerPrimaryReplaysAnOldWrite);
      case ACKNOWLEDGEMENTS_NEED_THE_LEASE ->
          scene(2, SafetyRuleTest::aWriteEndsAfterTheSuccessorHasLostIt);
      case READS_END_WITH_THEIR_TERM -> scene(2, SafetyRuleTest::aStaleReadOutlastsItsPrimary);
      case A_NEW_PROCESS_PROMISES -> scene(2, SafetyRuleTest::aSecondaryRestartsWithinItsLease);
      case LEASES_NAME_WHAT_WAS_LEFT -> scene(2, SafetyRuleTest::aReplacedPrimaryRenewsItsLease);
      case A_RESTART_IS_A_TAKEOVER -> scene(2, SafetyRuleTest::aPrimaryRestartsInTheMiddleOfAWrite);
      case REQUESTS_BELONG_TO_A_TERM ->
          scene(2, SafetyRuleTest::anOldAttemptArrivesWhenTheLeadIsBack);
      case MARKS_OF_BOTH_SIDES_COUNT -> scene(3, SafetyRuleTest::theOnlyCopyWithAWriteReturns);
      case UNFINISHED_WRITES_ARE_SETTLED ->
          scene(3, SafetyRuleTest::aPrimaryDiesBeforeAWriteIsEverywhere);
      case UNSURE_COPIES_LEAVE_A_GAP ->
          search(
              rule,
              54,
              SimulationParameters.Cache.WRITE_THROUGH,
              ReplicaSimulation::violationWithPowerCuts);
      case LOSSES_ARE_COUNTED -> scene(2, UnsureCopiesTest::allCopiesLoseAWrite);
      case COPIES_ARE_SYNCED_BEFORE_THEY_COUNT_AS_CLEAN ->
          scene(2, UnsureCopiesTest::aCopyIsIdleBeforeAPowerCut);
      case A_WRITE_DURING_THE_SYNC_STAYS_DIRTY ->
          scene(2, UnsureCopiesTest::aWriteMeetsTheSyncOfAnIdleCopy);
      case LATE_RELEASES_ARE_VOID ->
          scene(2, SafetyRuleTest::aReleaseArrivesWhenItsSenderLeadsAgain);
      case ONLY_WHOLE_COPIES_SETTLE ->
          scene(4, SafetyRuleTest::twoPrimariesDieBeforeAWriteIsEverywhere);
    };
  }

  private static Schedule seed(SafetyRule rule, long recorded) {
    return search(
        rule, recorded, SimulationParameters.Cache.WRITE_BACK, ReplicaSimulation::violation);
  }

  private static Schedule seedWithRestores(SafetyRule rule, long recorded) {
    return search(
        rule,
        recorded,
        SimulationParameters.Cache.WRITE_BACK,
        ReplicaSimulation::violationWithRestores);
  }

  private static Schedule seedWithDurableWrites(SafetyRule rule, long recorded) {
    return search(
        rule,
        recorded,
        SimulationParameters.Cache.WRITE_BACK,
        ReplicaSimulation::violationWithDurableWrites);
  }

  private static Schedule seedWithDisks(SafetyRule rule, long recorded) {
    return search(
        rule,
        recorded,
        SimulationParameters.Cache.WRITE_BACK,
        ReplicaSimulation::violationWithDisks);
  }

  private static Schedule search(
      SafetyRule rule,
      long recorded,
      SimulationParameters.Cache cache,
      Schedules.Simulation simulation) {
    LongFunction<Schedule> schedules =
        seed -> rules -> simulation.violation(new SimulationParameters(seed, cache, rules, false));
    for (long seed = recorded; seed <= recorded + SEARCH; seed++) {
      if (schedules.apply(seed).violation(SafetyRule.Book.without(rule)).isPresent()) {
        if (seed != recorded) {
          System.out.println("Record seed " + seed + " for " + rule);
        }
        return schedules.apply(seed);
      }
    }
    throw new AssertionError(
        "no seed needs " + rule + "; raise -Dsandrift.search, or write a scene");
  }

  private static Schedule scene(int servers, Consumer<OnePartitionFixture> script) {
    return scene(rules -> new OnePartitionFixture(servers, rules), script);
  }

  static Schedule scene(
      Function<SafetyRule.Book, OnePartitionFixture> stage, Consumer<OnePartitionFixture> script) {
    return rules -> {
      OnePartitionFixture scene = stage.apply(rules);
      try {
        script.accept(scene);
        scene.pass(1000);
        return Optional.empty();
      } catch (ProtocolInvariants.Violation violation) {
        return Optional.of(violation.getMessage());
      }
    };
  }

  private static void aReplacedPrimaryWakesUp(OnePartitionFixture scene) {
    scene.a.pause();
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.isolate(scene.a);
    scene.read(scene.a);
    scene.a.resume();
  }

  private static void aWriteEndsAfterTheSuccessorHasLostIt(OnePartitionFixture scene) {
    scene.disk(scene.a).isStuck = true;
    scene.write(scene.a);
    scene.isolate(scene.a);
    scene.awaitLead(scene.b);
    scene.cutPower(scene.b);
    scene.b.start();
    scene.awaitLead(scene.b);
    scene.disk(scene.a).unstick();
  }

  private static void aStaleReadOutlastsItsPrimary(OnePartitionFixture scene) {
    scene.disk(scene.a).isStuck = true;
    scene.isolate(scene.a);
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.read(scene.a);
    scene.tellEntry(scene.a);
    scene.disk(scene.a).unstick();
  }

  private static void aSecondaryRestartsWithinItsLease(OnePartitionFixture scene) {
    scene.isolate(scene.a);
    scene.b.kill();
    scene.b.start();
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.read(scene.a);
  }

  private static void aReplacedPrimaryRenewsItsLease(OnePartitionFixture scene) {
    scene.world.swallows = (to, message) -> message instanceof Message.OfPartition;
    scene.a.isCutFromZooKeeper = true;
    scene.a.pause();
    scene.awaitLead(scene.b);
    scene.write(scene.b);
    scene.a.resume();
    scene.read(scene.a);
  }

  private static void aPrimaryRestartsInTheMiddleOfAWrite(OnePartitionFixture scene) {
    scene.awaitAllInSync();
    scene.disk(scene.a).isStuck = true;
    scene.write(scene.a);
    scene.a.kill();
    scene.giveUpWrite();
    scene.disk(scene.a).unstick();
    scene.a.start();
    scene.pass(3000);
    scene.read(scene.world.server(scene.entry().primary()));
  }

  private static void anOldAttemptArrivesWhenTheLeadIsBack(OnePartitionFixture scene) {
    long epoch = scene.entry().epoch();
    scene.leading(scene.a).handOver(scene.b.id);
    scene.awaitAllInSync();
    scene.write(scene.b);
    scene.write(scene.b);
    scene.leading(scene.b).handOver(scene.a.id);
    scene.awaitAllInSync();
    scene.send(scene.a, epoch, 1, outcome -> {});
  }

  private static void aReleaseArrivesWhenItsSenderLeadsAgain(OnePartitionFixture scene) {
    List<Message> held = new ArrayList<>();
    scene.world.swallows =
        (to, message) -> message instanceof Message.OfPartition && held.add(message);
    scene.leading(scene.a).handOver(scene.b.id);
    scene.await(() -> scene.entry().inSync().size() == 1);
    scene.write(scene.a);
    scene.tellEntry(scene.b);
    scene.b.replicas().handle(scene.a.id, held.get(0), answer -> {});
  }

  private static void theOnlyCopyWithAWriteReturns(OnePartitionFixture scene) {
    SimulatedServer c = scene.world.servers().get(2);
    scene.writeAtAllBut(c);
    scene.a.kill();
    scene.b.kill();
    scene.giveUpWrite();
    scene.awaitLead(c);
    scene.read(c);
    scene.b.start();
    scene.await(() -> scene.entry().inSync().contains(scene.b.id));
  }

  private static void aPrimaryDiesBeforeAWriteIsEverywhere(OnePartitionFixture scene) {
    scene.writeAtAllBut(scene.world.servers().get(2));
    scene.a.kill();
    scene.awaitLead(scene.b);
    scene.read(scene.b);
  }

  private static void twoPrimariesDieBeforeAWriteIsEverywhere(OnePartitionFixture scene) {
    SimulatedServer c = scene.world.servers().get(2);
    scene.writeAtAllBut(scene.world.servers().get(3));
    scene.a.kill();
    scene.world.swallows = (to, message) -> message instanceof Message.Write;
    scene.awaitLead(scene.b);
    scene.pass(20);
    scene.b.kill();
    scene.awaitLead(c);
    scene.read(c);
  }

  private static void aFormerPrimaryReplaysAnOldWrite(OnePartitionFixture scene) {
    scene.world.logsAllWrites = true;
    scene.writeAtAllBut(scene.b);
    scene.leading(scene.a).stepDown();
    scene.giveUpWrite();
    scene.awaitAllInSync();
    scene.write(scene.b);
    scene.disk(scene.a).isClean = true;
    scene.cutPower(scene.a);
  }
}
