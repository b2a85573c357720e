package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.catalog.VolumeId;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupIndexTest {

  private static final String VOLUME = VolumeId.random().toString();
  private static final BackupName FUTURE = new BackupName(VOLUME, "20991221-090000-5f0c1e9a");
  private static final BackupName LAST = new BackupName(VOLUME, "20261221-090000-5f0c1e9a");

  @TempDir private Path share;
  private final AtomicInteger requests = new AtomicInteger();
  private Repository repository;
  private BackupIndex index;

  @BeforeEach
  void writeBackups() {
    repository =
        Repository.create(
            new TargetLocation("file://" + share.toAbsolutePath(), "", "", "").open("", ""),
            "",
            new Repository.Retry() {
              @Override
              public <T> T call(Supplier<T> request) {
                requests.incrementAndGet();
                return request.get();
              }
            });
    repository.write(withoutDescent(FUTURE, "db", 1, 2000), Instant.EPOCH, Runnable::run);
    repository.write(withoutDescent(LAST, "orders", 2, 1000), Instant.EPOCH, Runnable::run);
    index = new BackupIndex(repository, TargetLedger.EMPTY);
  }

  private static BackupRoot withoutDescent(
      BackupName name, String volumeName, long snapshot, long takenMillis) {
    return new BackupRoot(
        name,
        volumeName,
        "",
        snapshot,
        0,
        takenMillis,
        true,
        0,
        Json.MAPPER.createObjectNode(),
        BackupRoot.Access.CLOSED,
        null,
        null);
  }

  @Test
  void backupsOfTheEarlierVersionAreOrderedByTheirSnapshots() {
    assertThat(index.last(VOLUME)).isEqualTo(LAST);
  }

  @Test
  void aVolumeHasTheNameOfItsLastBackupWhateverTheDates() {
    assertThat(index.newestNamed("db", volume -> true)).isEmpty();
    assertThat(index.newestNamed("orders", volume -> true))
        .extracting(BackupRoot::name)
        .containsExactly(LAST);
  }

  @Test
  void aBackupFromTheFutureMakesNoNamesake() {
    BackupName other = new BackupName(VolumeId.random().toString(), LAST.id());

    assertThat(index.namesakes(withoutDescent(other, "db", 1, 1500))).isEmpty();
  }

  @Test
  void theRootsOfADistantTargetAreReadManyAtATime() {
    ObjectStore near =
        new TargetLocation("file://" + share.toAbsolutePath(), "", "", "").open("", "");
    Repository writing = Repository.find(near, "", Repository.Retry.NEVER).orElseThrow();
    for (int i = 0; i < 30; i++) {
      BackupName name = new BackupName(VolumeId.random().toString(), LAST.id());
      writing.write(withoutDescent(name, "db", 1, 0), Instant.EPOCH, Runnable::run);
    }
    AtomicInteger reading = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    InvocationHandler distance =
        (proxy, method, arguments) -> {
          if (method.getName().equals("getListed")) {
            most.accumulateAndGet(reading.incrementAndGet(), Math::max);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            reading.decrementAndGet();
          }
          return method.getName().equals("roundTrip")
              ? Duration.ofSeconds(10)
              : method.invoke(near, arguments);
        };
    ObjectStore far =
        (ObjectStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, distance);
    index =
        new BackupIndex(
            Repository.find(far, "", Repository.Retry.NEVER).orElseThrow(), TargetLedger.EMPTY);

    assertThat(index.read(index.names())).hasSize(32);
    assertThat(most).hasValueGreaterThan(6);
  }

  private List<BackupRoot> poll(String name) {
    return new BackupIndex(repository, TargetLedger.EMPTY)
        .latestOfEach(volume -> true, its -> its.name().equals(name));
  }

  private void backUp(BackupName backup, String name) {
    repository.write(withoutDescent(backup, name, 3, 0), Instant.EPOCH, Runnable::run);
  }

  @Test
  void aLaterPollReadsNoRootOfVolumesWithOtherNames() {
    for (int i = 0; i < 20; i++) {
      backUp(new BackupName(VolumeId.random().toString(), LAST.id()), "claim-" + i);
    }
    poll("claim-1");
    requests.set(0);

    assertThat(poll("claim-2")).hasSize(1);
    assertThat(requests).as("the listing and one root").hasValue(2);
  }

  @Test
  void aLaterPollFindsAVolumeUnderItsNewName() {
    assertThat(poll("renamed")).isEmpty();
    BackupName later = new BackupName(VOLUME, "21001221-090000-5f0c1e9a");
    backUp(later, "renamed");

    assertThat(poll("renamed")).extracting(BackupRoot::name).containsExactly(later);
  }

  @Test
  void aSecondStandbyOfOneLookCostsNoRequest() {
    index.latestOfEach(volume -> true, any -> true);
    requests.set(0);

    assertThat(index.latestOfEach(volume -> true, any -> true)).hasSize(1);
    assertThat(requests).hasValue(0);
  }
}
