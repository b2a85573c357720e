package io.sandrift.volume.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.CountingSupervisor;
import io.sandrift.volume.backup.MemoryPieces;
import io.sandrift.volume.backup.MemoryStore;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.target.VersionedStore;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.Upload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Which requests collections and locks cost, in virtual time. */
class RequestsTest implements TargetLedger.Store {

  private static final Duration DAY = Duration.ofDays(1);

  private final List<String> dataRequests = new CopyOnWriteArrayList<>();
  private final Map<String, Instant> locks = new ConcurrentHashMap<>();
  private final Map<String, String> versionIds = new ConcurrentHashMap<>();
  private Runnable beforeCommit = () -> {};
  private final Bucket store = new Bucket();
  private final MemoryPieces volume = new MemoryPieces();
  private final List<BackupName> backups = new ArrayList<>();
  private Repository repository = Repository.create(store, "", Repository.Retry.NEVER);
  private TargetLedger ledger = TargetLedger.EMPTY;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  /** Has one version of each object. */
  private final class Bucket extends MemoryStore implements VersionedStore {

    private void count(String name) {
      if (name.startsWith(ObjectId.DIRECTORY)) {
        dataRequests.add(name);
      }
    }

    @Override
    public Optional<byte[]> get(String name) {
      count(name);
      return super.get(name);
    }

    @Override
    public Listing list(String prefix, String from) {
      count(prefix + " from " + from);
      return super.list(prefix, from);
    }

    @Override
    public Versions versions(String prefix, String from) {
      Listing part = list(prefix, from);
      return new Versions(
          part.names().stream().map(name -> versionsOf(name).get(0)).toList(), part.next());
    }

    @Override
    public List<Version> versionsOf(String name) {
      return objects.containsKey(name)
          ? List.of(new Version(name, versionIds.getOrDefault(name, "1"), Instant.EPOCH, false))
          : List.of();
    }

    @Override
    public boolean hasDeleteMarker(String name) {
      return false;
    }

    @Override
    public String putVersion(String name, byte[] content) {
      put(name, content);
      return "1";
    }

    @Override
    public Optional<byte[]> read(Version version) {
      return get(version.name());
    }

    @Override
    public boolean erase(Version version) {
      return locks.getOrDefault(version.name(), Instant.EPOCH).isBefore(now)
          && objects.remove(version.name()) != null;
    }

    @Override
    public void lock(String name, String version, Instant until) {
      count(name);
      assertThat(version).isEqualTo(versionIds.getOrDefault(name, "1"));
      locks.merge(name, until, (a, b) -> a.isAfter(b) ? a : b);
    }
  }

  RequestsTest() {
    repository.claim("cluster");
    List.of(0L, 600L, 1200L).forEach(this::change);
  }

  private void change(long piece) {
    volume.write(piece, (piece + " at " + backups.size()).getBytes(StandardCharsets.UTF_8));
  }

  private void makeImmutable() {
    ImmutableStore.Terms terms =
        new ImmutableStore.Terms(ImmutableStore.begin(store), 30 * DAY.toSeconds(), null);
    repository =
        Repository.find(new ImmutableStore(store, terms), "", Repository.Retry.NEVER).orElseThrow();
  }

  private BackupName backUp(Duration later) throws IOException {
    now = now.plus(later);
    BackupName name = new BackupName(new UUID(0, 0).toString(), BackupName.newId(now));
    BackupName base = backups.isEmpty() ? null : backups.get(backups.size() - 1);
    BackupRegistration registration =
        BackupRegistration.register(repository, this, name.id(), name, base, () -> now);
    CountingSupervisor counting = new CountingSupervisor();
    ObjectId top =
        registration
            .upload(PieceRanges.NONE, volume, counting)
            .run(
                new Upload.Position(base == null ? null : registration.base().top(), 0),
                volume.allocated(),
                Runnable::run,
                position -> {});
    Map<String, Object> fields =
        Map.of(
            "name",
            name,
            "volumeName",
            "db",
            "lineage",
            "",
            "properties",
            Map.of(),
            "access",
            BackupRoot.Access.CLOSED,
            "top",
            top);
    beforeCommit.run();
    dataRequests.clear();
    registration.commit(Json.read(Json.bytes(fields), BackupRoot.class));
    ledger = ledger.release(job -> true);
    backups.add(name);
    return name;
  }

  private long collect(Duration pause) {
    dataRequests.clear();
    return new GarbageCollection(repository, this, "cluster", Runnable::run, 1000).run(now, pause);
  }

  private void deleteOldest() {
    ledger = ledger.delete(List.of(backups.remove(0)));
  }

  @Test
  void aSweepReadsNoPageTwice() throws IOException {
    for (long piece : List.of(0L, 600L, 0L, 1200L)) {
      change(piece);
      backUp(DAY);
    }

    collect(null);

    assertThat(dataRequests).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void theExpiryOfAnUnchangedBackupCostsNoSweep() throws IOException {
    backUp(DAY);
    collect(DAY);
    backUp(DAY.multipliedBy(2));
    deleteOldest();

    collect(DAY);

    assertThat(dataRequests).isEmpty();
    assertThat(repository.contents().backups()).isEqualTo(backups);
    assertThat(ledger.hasGarbage()).isFalse();
  }

  @Test
  void unusedPiecesWaitForTheDailySweep() throws IOException {
    backUp(DAY);
    collect(DAY);
    change(0);
    backUp(Duration.ofHours(1));
    deleteOldest();

    assertThat(collect(DAY)).isZero();
    assertThat(ledger.hasGarbage()).isTrue();
    now = now.plus(DAY);
    assertThat(collect(DAY)).isGreaterThanOrEqualTo(4);
  }

  @Test
  void everyBackupOutlastsItsPeriodWithAllItsOldPieces() throws IOException {
    backUp(DAY);
    makeImmutable();
    for (int day = 0; day < 100; day += 7) {
      change(0);
      BackupName backup = backUp(DAY.multipliedBy(7));

      Instant last = now.plus(DAY.multipliedBy(30));
      assertThat(repository.lockedUntil(backup)).isBetween(last, last.plus(DAY.multipliedBy(31)));
      List<String> needed = new ArrayList<>(List.of("immutable.json", backup.root()));
      dataRequests.clear();
      TreeWalk.differences(
          repository,
          repository.root(backup).orElseThrow().top(),
          null,
          0,
          (piece, object) -> needed.add(object.name()));
      needed.addAll(dataRequests);
      assertThat(needed)
          .hasSize(10)
          .allSatisfy(name -> assertThat(locks.get(name)).isAfterOrEqualTo(last));
    }
  }

  @Test
  void withinAPeriodAnUnchangedBackupLocksNoPiece() throws IOException {
    makeImmutable();
    backUp(DAY);

    backUp(DAY.multipliedBy(29));

    assertThat(dataRequests).isEmpty();
  }

  private String firstPiece() {
    return store.objects.keySet().stream()
        .filter(name -> name.contains(repository.hash(volume.read(0))))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aBackupFailsIfAPieceWasReplacedBeforeItsLock() {
    makeImmutable();
    beforeCommit =
        () -> {
          versionIds.put(firstPiece(), "2");
          store.put(firstPiece(), new byte[] {0, 1});
        };

    assertThatThrownBy(() -> backUp(DAY)).hasMessageContaining("erased or replaced");
    assertThat(repository.contents().backups()).isEmpty();
  }

  @Test
  void aPieceThatAnotherServerHasSentIsReadAndLocked() throws IOException {
    makeImmutable();
    beforeCommit = () -> versionIds.put(firstPiece(), "2");

    backUp(DAY);

    assertThat(dataRequests).filteredOn(firstPiece()::equals).hasSize(2);
    assertThat(locks).containsKey(firstPiece());
  }

  @Test
  void aPieceThatWasJustSentIsLockedUnread() throws IOException {
    makeImmutable();

    backUp(DAY);

    assertThat(dataRequests).containsOnlyOnce(firstPiece());
  }

  @Test
  void nothingIsSweptWhileAFolderOfBackupsIsHidden() throws IOException {
    BackupName backup = backUp(DAY);
    store.objects.remove(backup.root());
    store.put("backups/" + backup.volume(), new byte[1]);

    assertThatThrownBy(() -> collect(null)).hasMessageContaining("hidden");
    assertThat(store.objects).containsKey(firstPiece());
  }

  @Test
  void aLockedBackupThatWasDeletedStaysWhole() throws IOException {
    makeImmutable();
    BackupName backup = backUp(DAY);
    deleteOldest();

    collect(null);

    assertThat(repository.contents().backups()).containsExactly(backup);
    assertThat(ledger.deleted()).isEmpty();
  }

  @Override
  public TargetLedger read() {
    return ledger;
  }

  @Override
  public TargetLedger update(UnaryOperator<TargetLedger> change) {
    ledger = change.apply(ledger);
    return ledger;
  }
}
