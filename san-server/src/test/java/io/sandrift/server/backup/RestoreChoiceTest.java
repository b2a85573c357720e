package io.sandrift.server.backup;

import static io.sandrift.server.backup.RestorePlan.State.MISSING;
import static io.sandrift.server.backup.RestorePlan.State.SKIPPED;
import static io.sandrift.server.backup.RestorePlan.State.UNCLEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.catalog.LabelSelector;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What comes back from a target whose clock ran backwards: each backup has an earlier date. */
class RestoreChoiceTest {

  private static final String A = new UUID(0, 1).toString();
  private static final String B = new UUID(0, 2).toString();

  private ObjectStore store;
  private Repository repository;
  private int jobs;
  private boolean isEarlierVersion;
  private boolean acceptsLoss;
  private boolean isScheduled;
  private boolean isClockRight;
  private String beforeLoss = "";

  @BeforeEach
  void create(@TempDir Path share) {
    store = new TargetLocation("file://" + share.toAbsolutePath(), "", "", "").open("", "");
    repository = Repository.create(store, "", Repository.Retry.NEVER);
  }

  private BackupIndex index() {
    return new BackupIndex(repository, TargetLedger.EMPTY);
  }

  private BackupJob job(String... volumes) {
    return new BackupJob(
        "%d1221-090000-%08x".formatted(isClockRight ? 2000 + jobs : 2099 - jobs, ++jobs),
        new BackupJob.Order(BackupJob.Kind.CREATE, "nas", "me", Instant.EPOCH, 0, false),
        Stream.of(volumes).map(id -> BackupJob.Part.of(id, "", null)).toList(),
        new BackupJob.Progress(0, 0, 0, "", 0),
        "",
        0,
        "",
        null);
  }

  private BackupRoot write(BackupJob job, String volume, String name, String origin) {
    BackupIndex index = index();
    BackupName backup = new BackupName(volume, job.id());
    BackupRoot previous = index.newest(index.namesOf(volume)).orElse(null);
    BackupRoot root =
        new BackupRoot(
            backup,
            name,
            volume,
            1,
            0,
            1000 - jobs,
            isScheduled,
            512,
            Json.MAPPER.createObjectNode(),
            BackupRoot.Access.CLOSED,
            null,
            new BackupRoot.Descent(
                previous == null ? 1 : previous.sequence() + 1,
                beforeLoss,
                Json.MAPPER.createArrayNode(),
                origin,
                null,
                isEarlierVersion
                    ? null
                    : index.relatives(job.volumes(), backup, name, previous, origin)));
    repository.write(root, Instant.EPOCH, Runnable::run);
    return root;
  }

  private String backUpBoth() {
    BackupJob job = job(A, B);
    write(job, A, "db", "");
    return write(job, B, "log", "").name().id();
  }

  private List<RestorePlan.Step> plan() {
    return RestorePlan.of(RestoreChoice.all(index(), acceptsLoss), List.of(), LabelSelector.ALL);
  }

  private RestorePlan.Step step(String volume) {
    return plan().stream().filter(it -> it.backup().name().volume().equals(volume)).findAny().get();
  }

  @Test
  void aGroupThatWasCutShortGivesWayToTheLastWholeOne() {
    String whole = backUpBoth();
    BackupRoot half = write(job(A, B), A, "db", "");

    assertThat(plan()).extracting(it -> it.backup().name().id()).containsExactly(whole, whole);
    assertThat(step(A).state()).isEqualTo(MISSING);
    assertThat(step(A).detail()).contains(half.name().id());
    assertThat(index().last(A).id()).isEqualTo(whole);
  }

  @Test
  void halfOfTheOnlyGroupIsNotRestoredUnasked() {
    write(job(A, B), A, "db", "");

    assertThat(step(A).state()).isEqualTo(UNCLEAR);
  }

  @Test
  void aLaterBackupOfOneVolumeIsUnclearAndNamesTheCommonOne() {
    String common = backUpBoth();
    BackupRoot later = write(job(A), A, "db", "");

    assertThat(step(A).backup().name()).isEqualTo(later.name());
    assertThat(plan()).extracting(RestorePlan.Step::state).containsOnly(UNCLEAR);
    assertThat(plan()).hasSize(2).allMatch(it -> it.detail().contains("--backup " + common));
  }

  @Test
  void halfAGroupOfTheEarlierVersionNamesTheCommonBackup() {
    isEarlierVersion = true;
    String common = backUpBoth();
    BackupRoot half = write(job(A, B), A, "db", "");

    assertThat(step(A).backup().name()).isEqualTo(half.name());
    assertThat(step(A).detail()).contains("different moments", common);
  }

  @Test
  void aRestoredVolumeReplacesItsOriginalDespiteAnEarlierDate() {
    BackupRoot original = write(job(A), A, "db", "");
    BackupRoot copy = write(job(B), B, "db", A);

    assertThat(List.of(step(A).state(), step(B).state())).containsExactly(SKIPPED, MISSING);
    assertThat(StandbyPoller.behind(original, List.of(copy), Instant.EPOCH)).contains("newer");
    assertThat(StandbyPoller.behind(copy, List.of(original), Instant.EPOCH)).isNull();
  }

  @Test
  void aCopyThatWasGivenUpReplacesNothingDespiteALaterDate() {
    write(job(A), A, "db", "");
    BackupRoot copy = write(job(B), B, "db", A);
    BackupRoot inUse = write(job(A), A, "db", "");

    assertThat(List.of(step(A).state(), step(B).state())).containsExactly(UNCLEAR, UNCLEAR);
    assertThat(StandbyPoller.behind(inUse, List.of(copy), Instant.EPOCH)).isNull();
    assertThat(StandbyPoller.behind(copy, List.of(inUse), Instant.EPOCH)).contains("newer");
  }

  @Test
  void halfAGroupShowsThatTheOriginalIsInUseAgain() {
    write(job(A), A, "db", "");
    write(job(B), B, "db", A);
    write(job(A, new UUID(0, 3).toString()), A, "db", "");

    assertThat(List.of(step(A).state(), step(B).state())).containsExactly(UNCLEAR, UNCLEAR);
  }

  @Test
  void aDamagedBackupDoesNotPassForAnOlderOneWhoseIdEndsAlike() {
    BackupRoot older = write(job(A), A, "db", "");
    write(job(A), A, "db", "");
    store.put(new BackupName(A, "2000" + older.name().id().substring(4)).root(), new byte[1]);

    assertThat(step(A).state()).isEqualTo(UNCLEAR);
  }

  @Test
  void olderDataAreNotTakenInPlaceOfADamagedBackup() {
    write(job(A), A, "db", "");
    store.put(write(job(A), A, "db", "").name().root(), new byte[1]);
    store.put(write(job(B), B, "log", "").name().root(), new byte[1]);

    assertThat(plan()).extracting(RestorePlan.Step::state).containsExactly(UNCLEAR, UNCLEAR);
  }

  @Test
  void aDamagedOlderBackupIsNoObstacle() {
    BackupRoot older = write(job(A), A, "db", "");
    write(job(A), A, "db", "");
    store.put(older.name().root(), new byte[1]);

    assertThat(step(A).state()).isEqualTo(MISSING);
  }

  @Test
  void aBackupAfterALossIsUnclearAndNamesTheOneBefore() {
    beforeLoss = "whole";
    write(job(A), A, "db", "");

    assertThat(step(A).state()).isEqualTo(UNCLEAR);
    assertThat(step(A).detail()).contains("--backup whole", "--accept-loss");
  }

  @Test
  void aBackupAfterALossIsRestoredWithConsent() {
    beforeLoss = "whole";
    acceptsLoss = true;
    write(job(A), A, "db", "");

    assertThat(step(A).state()).isEqualTo(MISSING);
  }

  @Test
  void aLossInOneVolumeHoldsBackItsGroup() {
    BackupJob job = job(A, B);
    write(job, A, "db", "");
    beforeLoss = "whole";
    write(job, B, "log", "");

    assertThat(step(A).state()).isEqualTo(UNCLEAR);
    assertThat(step(A).detail()).contains("'log'", "--backup whole");
  }

  @Test
  void aGroupThatWasMadeByHandIsUnclearAfterSeparateSchedules() {
    String common = backUpBoth();
    isScheduled = true;
    write(job(A), A, "db", "");
    write(job(B), B, "log", "");

    assertThat(plan()).extracting(RestorePlan.Step::state).containsExactly(UNCLEAR, UNCLEAR);
    assertThat(step(A).detail()).contains("--backup " + common);
  }

  @Test
  void aVolumeThatHasLeftItsGroupDoesNotHoldBackTheOthers() {
    isScheduled = true;
    backUpBoth();
    write(job(A), A, "db", "");

    assertThat(plan()).extracting(RestorePlan.Step::state).containsExactly(MISSING, MISSING);
  }

  @Test
  void aRemovedDiskComesBackWithItsLastBackupAfterItsPartnersHaveExpired() {
    isScheduled = true;
    isClockRight = true;
    backUpBoth();
    BackupRoot last = write(job(A, B), B, "log", "");
    write(job(A), A, "db", "");

    assertThat(index().last(B)).isEqualTo(last.name());
    assertThat(step(B).state()).isEqualTo(MISSING);
  }

  @Test
  void aScheduledGroupWhosePartnerHasFailedOnceIsIncomplete() {
    isScheduled = true;
    isClockRight = true;
    backUpBoth();
    BackupRoot half = write(job(A, B), B, "log", "");
    backUpBoth();

    assertThat(index().isComplete(half)).isFalse();
  }

  @Test
  void aHiddenVolumeIsNotLeftOutInSilence() {
    store.put("backups/" + A, new byte[1]);

    assertThat(step(A).state()).isEqualTo(UNCLEAR);
    assertThat(step(A).detail()).contains("hidden");
  }
}
