package io.sandrift.volume.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.task.CheckedClock;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.WithZooKeeper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ScheduleRunnerTest extends WithZooKeeper implements ScheduleRunner.Actions {

  private static final Interval HOURLY = Interval.parse("1h");

  private final List<VolumeId> grouped = new ArrayList<>();
  private final List<List<String>> cuts = new ArrayList<>();
  private String held = "";
  private String offline = "";
  private Labels lastLabels = Labels.NONE;
  private Optional<String> doubt = Optional.empty();
  private boolean isPaused;
  private Instant now;
  private Runnable beforeNextCut;
  private Lineages lineages;
  private Schedules schedules;
  private Volume db;

  @BeforeEach
  void scheduleAVolume() {
    now = at("09:30");
    beforeNextCut = () -> {};
    cuts.clear();
    lineages = new Lineages(zookeeper, () -> now);
    db = placed("db");
    schedules = new Schedules(zookeeper);
    keep(2);
    schedules.start();
  }

  @AfterEach
  void close() {
    schedules.close();
  }

  @Test
  void anHourlyScheduleTakesOneSnapshotAnHourAndKeepsTheNewest() {
    runAt("09:30", "10:00", "11:00", "11:59");
    assertThat(snapshots()).containsExactly(auto("1000"), auto("1100"));
  }

  @Test
  void aClockInDoubtPrunesOnlyBeyondTwiceTheKeep() {
    runAt("09:30", "10:00");
    doubt = Optional.of("it has jumped");
    runAt("15:00", "16:00");
    assertThat(snapshots()).containsExactly(auto("0900"), auto("1000"), auto("1500"), auto("1600"));
    runAt("17:00");
    assertThat(snapshots()).hasSize(4).startsWith(auto("1000"));

    doubt = Optional.empty();
    runAt("18:00");
    assertThat(snapshots()).containsExactly(auto("1700"), auto("1800"));
  }

  @Test
  void aRunThatIsRepeatedOnALaterDayOfItsPeriodTakesNoSecondSnapshot() {
    Schedule yearly = Schedule.starting(Interval.parse("365d"), TimeOfDay.MIDNIGHT_UTC, 2, now);
    String yesterdays = yearly.snapshotName(now.minusSeconds(86_400));
    take(name(yesterdays), "365d");
    schedules.change(db, all -> all.replaced(List.of(yearly)));
    runAt("09:30");
    assertThat(snapshots()).containsExactly(yesterdays);
  }

  @Test
  @Tag("D8")
  void aScheduleRunsAsSoonAsItsPauseEnds() {
    isPaused = true;
    runAt("09:30", "10:00");
    isPaused = false;
    runAt("10:01");
    assertThat(snapshots()).containsExactly(auto("1000"));
  }

  @Test
  void aGroupsSchedulesWithTheSameTimesShareOneInstant() {
    grouped.addAll(List.of(db.id(), scheduled("log", "1h"), scheduled("daily", "1d")));
    scheduled("other", "1h");

    runAt("09:30");

    assertThat(cuts)
        .containsExactlyInAnyOrder(List.of("db", "log"), List.of("daily"), List.of("other"));
  }

  @Test
  void anOfflineVolumeFailsAloneAndTheRestOfItsGroupIsMarked() {
    grouped.addAll(List.of(db.id(), scheduled("log", "1h"), scheduled("index", "1h")));
    offline = "db";

    runAt("09:30", "09:31");

    assertThat(cuts).containsExactly(List.of("index", "log"));
    assertThat(lastLabels.values()).containsKey("incomplete-group");
    assertThat(schedules.all())
        .filteredOn(its -> !its.schedules().get(0).lastError().isEmpty())
        .map(VolumeSchedules::volume)
        .containsExactly(db.id());
  }

  @Test
  void aSnapshotThatComesLaterThanThoseOfItsGroupIsMarked() {
    grouped.addAll(List.of(db.id(), scheduled("log", "1h")));
    offline = "db";
    runAt("09:30");
    offline = "";

    runAt("09:45");

    assertThat(cuts).containsExactly(List.of("log"), List.of("db"));
    assertThat(lastLabels.values()).containsKey("incomplete-group");
  }

  @Test
  void aGroupOfMoreThan64VolumesSharesOneInstant() {
    grouped.add(db.id());
    IntStream.range(0, 64).forEach(n -> grouped.add(scheduled("v" + n, "1h")));

    runAt("09:30");

    assertThat(cuts).map(List::size).containsExactly(65);
    assertThat(lastLabels).isEqualTo(Labels.NONE);
  }

  private VolumeId scheduled(String name, String every) {
    Volume volume = placed(name);
    Schedule schedule = Schedule.starting(Interval.parse(every), TimeOfDay.MIDNIGHT_UTC, 2, now);
    schedules.change(volume, timetable -> timetable.replaced(List.of(schedule)));
    return volume.id();
  }

  @Test
  void missedPeriodsAreNotMadeUp() {
    runAt("09:30", "15:20", "15:21");
    assertThat(snapshots()).containsExactly(auto("0900"), auto("1500"));
  }

  @Test
  void aScheduleKeepsForeignAndPublishedSnapshots() {
    take(name("mine"), "");
    take(name("daily"), "1d");
    runAt("09:30");
    lineages.publish(name(auto("0900")), true);
    runAt("10:00", "11:00", "12:00");
    assertThat(snapshots())
        .containsExactly("mine", "daily", auto("0900"), auto("1100"), auto("1200"));
  }

  @Test
  void aHeldSnapshotWaitsForALaterRunAndStopsNothing() {
    held = auto("0900");
    runAt("09:30", "10:00", "11:00", "12:00");
    assertThat(snapshots()).containsExactly(auto("0900"), auto("1100"), auto("1200"));

    held = "";
    runAt("13:00");
    assertThat(snapshots()).containsExactly(auto("1200"), auto("1300"));
  }

  @Test
  void aNewTimeOfDayIsStoredAndFollowed() {
    runAt("09:30");
    TimeOfDay start = TimeOfDay.of("00:15", "Asia/Kolkata");
    schedules.change(db, all -> all.replaced(List.of(Schedule.starting(HOURLY, start, 5, now))));
    runAt("09:31", "09:44", "09:45", "10:00");
    assertThat(snapshots()).containsExactly(auto("0900"), auto("0845"), auto("0945"));
  }

  @Test
  void aSnapshotThatAUserDeletedIsNotTakenAgain() {
    runAt("09:30");
    delete(name(auto("0900")));
    runAt("09:31");
    assertThat(snapshots()).isEmpty();
  }

  @Test
  void twoServersAtOnceTakeOneSnapshot() {
    beforeNextCut = () -> runAt("09:30");
    runAt("09:30");
    assertThat(snapshots()).containsExactly(auto("0900"));
    assertThat(schedules.of(db).schedules())
        .containsExactly(new Schedule(HOURLY, TimeOfDay.MIDNIGHT_UTC, 2, at("10:00"), ""));
  }

  @Test
  void aFailureCostsNoOldSnapshotAndIsShownUntilARetrySucceeds() {
    runAt("09:30", "10:00");
    beforeNextCut =
        () -> {
          throw new LineageException(LineageException.Reason.REFUSED, "no room");
        };
    runAt("11:00", "11:00");
    assertThat(snapshots()).containsExactly(auto("0900"), auto("1000"));
    assertThat(schedules.of(db).schedules())
        .extracting(Schedule::lastError)
        .containsExactly("no room");
    assertThat(schedules.failing(now, id -> Optional.of(db)))
        .containsExactly(new Schedules.Failure(db.name(), "no room"));
    runAt("11:01", "11:01");
    assertThat(snapshots()).endsWith(auto("1100"));
    assertThat(schedules.failing(now, id -> Optional.of(db))).isEmpty();
  }

  @Test
  void aKeepThatIsRaisedDuringARunCounts() {
    runAt("09:30", "10:00");
    beforeNextCut = () -> keep(4);
    runAt("11:00", "12:00");
    assertThat(snapshots()).hasSize(4);
  }

  @Test
  void aLineageHasOneTaskAtATime() {
    awaitKnown();
    List<Runnable> tasks = new ArrayList<>();
    ScheduleRunner runner = runner();
    runner.dispatch(tasks::add);
    runner.dispatch(tasks::add);
    assertThat(tasks).hasSize(1);
  }

  @Test
  void aCloneSharesTheTaskOfItsLineageAlthoughItIsInAGroup() {
    take(name("template"), "");
    lineages.clone(
        name("template"),
        new NewClone(
            VolumeSpec.of(new VolumeName("clone"), db.sizeBytes()),
            VolumeId.random(),
            CompanionZnodes.NONE));
    Volume clone = catalog.find(new VolumeName("clone")).orElseThrow();
    schedules.change(clone, all -> all.replaced(schedules.of(db).schedules()));
    grouped.addAll(List.of(clone.id(), scheduled("log", "1h")));
    scheduled("other", "1h");
    awaitKnown();
    List<Runnable> tasks = new ArrayList<>();

    runner().dispatch(tasks::add);

    assertThat(tasks).hasSize(2);
  }

  @Test
  void aScheduleInTheTrashIsNotOverdue() {
    Instant later = now.plus(Duration.ofDays(1));
    await().until(() -> schedules.failing(later, id -> Optional.of(db)).size() == 1);

    Volume deleted =
        new VolumeTransitions(zookeeper, () -> now).trash(db, Duration.ofDays(2), false, 0);

    assertThat(schedules.failing(later, id -> Optional.of(deleted))).isEmpty();
  }

  @Test
  void schedulesGoWithTheirVolume() {
    catalog.delete(db.name());
    assertThat(schedules.all()).isEmpty();
  }

  @Test
  void aLeftoverScheduleDoesNotTouchANamesake() {
    catalog.delete(db.name());
    keep(3);
    db = placed("db");
    runAt("09:30");
    assertThat(snapshots()).isEmpty();
    assertThat(schedules.all()).isEmpty();
  }

  private void take(SnapshotName name, String schedule) {
    take(List.of(name), schedule, Labels.NONE);
  }

  @Override
  public Optional<ConsistencyGroup> groupOf(VolumeId volume) {
    return Optional.of(new ConsistencyGroup("", "guest")).filter(any -> grouped.contains(volume));
  }

  @Override
  public void requireReady(SnapshotName name, String schedule) {
    if (name.volume().value().equals(offline)) {
      throw new UnavailableException("it is offline");
    }
  }

  @Override
  public void take(List<SnapshotName> names, String schedule, Labels labels) {
    names.forEach(name -> requireReady(name, schedule));
    Runnable before = beforeNextCut;
    beforeNextCut = () -> {};
    before.run();
    lineages.finish(lineages.begin(names, schedule, any -> {}), labels);
    lastLabels = labels;
    cuts.add(names.stream().map(name -> name.volume().value()).sorted().toList());
  }

  @Override
  public void delete(SnapshotName name) {
    if (name.name().equals(held)) {
      throw new LineageException(LineageException.Reason.HELD, "it is held");
    }
    lineages.delete(name, (any, point) -> {});
  }

  @Override
  public boolean isPaused(VolumeId volume) {
    return isPaused;
  }

  private void keep(int count) {
    schedules.change(
        db,
        timetable ->
            timetable.replaced(
                List.of(Schedule.starting(HOURLY, TimeOfDay.MIDNIGHT_UTC, count, now))));
  }

  /** Runs at each of these times, each time as another server. */
  private void runAt(String... times) {
    for (String time : times) {
      now = at(time);
      awaitKnown();
      runner().dispatch(Runnable::run);
    }
  }

  private ScheduleRunner runner() {
    return new ScheduleRunner(
        schedules,
        catalog,
        lineages,
        this,
        new CheckedClock() {
          @Override
          public Instant instant() {
            return now;
          }

          @Override
          public Instant earliest() {
            return now;
          }

          @Override
          public Instant latest() {
            return now;
          }

          @Override
          public Optional<String> doubt() {
            return doubt;
          }
        });
  }

  private void awaitKnown() {
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofSeconds(30))
        .until(() -> Set.copyOf(schedules.known()).equals(Set.copyOf(schedules.all())));
  }

  private List<String> snapshots() {
    return lineages.read(db.id()).snapshotsOf(db.id()).stream().map(SnapshotPoint::name).toList();
  }

  private SnapshotName name(String name) {
    return new SnapshotName(db.name(), name);
  }

  private static String auto(String time) {
    return "auto-1h-20261201-" + time;
  }

  private static Instant at(String time) {
    return Instant.parse("2026-12-01T" + time + ":00Z");
  }
}
