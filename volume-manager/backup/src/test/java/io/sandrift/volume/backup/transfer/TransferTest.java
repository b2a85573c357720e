package io.sandrift.volume.backup.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.CountingSupervisor;
import io.sandrift.volume.backup.MemoryPieces;
import io.sandrift.volume.backup.MemoryStore;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupKey;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeCursor;
import io.sandrift.volume.backup.format.TreeWalk;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class TransferTest {

  private static final int MIB = Repository.PIECE_BYTES;
  private static final long LAST = (1L << 26) - 1;

  private final MemoryStore store = new MemoryStore();
  private final MemoryPieces volume = new MemoryPieces();
  private final MemoryPieces copy = new MemoryPieces();
  private final Random random = new Random(1);
  private Repository repository = Repository.create(store, "", Repository.Retry.NEVER);
  private CountingSupervisor counts = new CountingSupervisor();
  private int backups;

  private enum Fault {
    FLIPPED,
    CUT_SHORT,
    MISSING,
    SWAPPED
  }

  private void fill(long... pieces) {
    for (long piece : pieces) {
      byte[] content = new byte[MIB];
      Arrays.fill(content, (byte) 7);
      ByteBuffer.wrap(content).putLong(random.nextLong());
      volume.write(piece, content);
    }
  }

  private BackupRoot backUp(BackupRoot base, PieceRanges damaged) {
    counts = new CountingSupervisor();
    ObjectId top =
        new Upload(
                repository,
                ++backups,
                new Upload.Base(base == null ? null : base.top(), damaged),
                volume,
                counts)
            .run(new Upload.Position(null, 0), volume.allocated(), Runnable::run, position -> {});
    BackupName name =
        new BackupName(new UUID(0, 0).toString(), "20260101-000000-%08x".formatted(backups));
    BackupRoot root =
        new BackupRoot(
            name,
            "payroll",
            "",
            0,
            0,
            backups,
            false,
            1L << 46,
            Json.MAPPER.createObjectNode(),
            BackupRoot.Access.CLOSED,
            top,
            null);
    repository.write(root, Instant.EPOCH, Runnable::run);
    return root;
  }

  private Download download(BackupRoot root, boolean skipsDamage) {
    counts = new CountingSupervisor();
    return new Download(repository, root, copy, skipsDamage, counts, Runnable::run, position -> {});
  }

  private void assertCopyIsEqual() {
    assertThat(copy.pieces.keySet()).isEqualTo(volume.pieces.keySet());
    volume.pieces.forEach(
        (piece, content) -> assertThat(Arrays.mismatch(copy.read(piece), content)).isEqualTo(-1));
  }

  private String objectOf(BackupRoot root, long piece) {
    return TreeCursor.ofIntactParts(repository, root.top()).get(piece).name();
  }

  private Map<BackupName, PieceRanges> verify(BackupRoot root) {
    return new Verification(repository, counts, Runnable::run)
        .run(List.of(root.name()), () -> repository.contents().backups(), name -> {});
  }

  private void encrypt() {
    store.objects.clear();
    repository = Repository.create(store, BackupKey.generate(), Repository.Retry.NEVER);
  }

  static Stream<Arguments> faults() {
    return Stream.of(Fault.values())
        .flatMap(fault -> Stream.of(Arguments.of(fault, false), Arguments.of(fault, true)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  @Tag("gate")
  void aBadPieceIsNamedNeverRestoredAndSentAgain(Fault fault, boolean isEncrypted) {
    if (isEncrypted) {
      encrypt();
    }
    fill(0, 600, LAST);
    BackupRoot first = backUp(null, PieceRanges.NONE);
    fill(0);
    BackupRoot second = backUp(first, PieceRanges.NONE);
    String name = objectOf(second, 600);
    byte[] stored = store.objects.get(name);
    switch (fault) {
      case FLIPPED -> stored[stored.length / 2] ^= 1;
      case CUT_SHORT -> store.objects.put(name, Arrays.copyOf(stored, stored.length - 1));
      case MISSING -> store.objects.remove(name);
      case SWAPPED -> store.objects.put(name, store.objects.get(objectOf(second, LAST)));
    }
    PieceRanges bad = PieceRanges.NONE.with(600, 601);

    assertThat(verify(second)).isEqualTo(Map.of(first.name(), bad, second.name(), bad));
    assertThatThrownBy(() -> download(second, false).update(null, Download.Position.START))
        .isInstanceOf(BackupDamageException.class);
    assertThat(download(second, true).update(null, Download.Position.START)).isEqualTo(bad);
    assertThat(copy.pieces).containsOnlyKeys(0L, LAST);
    backUp(second, bad);
    assertThat(verify(first)).isEmpty();
  }

  @Test
  void aLostIndexPageCostsOnlyItsPiecesAndTheNextBackupIsWhole() {
    fill(0);
    backUp(null, PieceRanges.NONE);
    volume.pieces.clear();
    fill(600, LAST);
    BackupRoot root = backUp(null, PieceRanges.NONE);
    List<ObjectId> pages = new ArrayList<>();
    TreeWalk.differences(
        repository,
        root.top(),
        null,
        0,
        new TreeWalk.Visitor() {
          @Override
          public void piece(long piece, ObjectId object) {}

          @Override
          public void page(ObjectId page) {
            pages.add(page);
          }
        });
    store.objects.remove(pages.get(2).name());

    PieceRanges bad = PieceRanges.NONE.with(512, 1024);
    assertThat(verify(root)).isEqualTo(Map.of(root.name(), bad));
    assertThat(download(root, true).update(null, Download.Position.START)).isEqualTo(bad);
    download(backUp(root, bad), false).replace(copy.allocated(), Download.Position.START);
    assertCopyIsEqual();
  }

  @Test
  void anUploadContinuesFromItsCheckpoint() {
    fill(1, 2, 700, LAST);
    List<Upload.Position> positions = new ArrayList<>();
    ObjectId whole =
        new Upload(repository, 1, Upload.Base.NONE, volume, counts)
            .run(new Upload.Position(null, 0), volume.allocated(), Runnable::run, positions::add);
    counts = new CountingSupervisor();

    assertThat(
            new Upload(repository, 1, Upload.Base.NONE, volume, counts)
                .run(positions.get(2), volume.allocated(), Runnable::run, position -> {}))
        .isEqualTo(whole);
    assertThat(counts.read).isEqualTo(MIB);
  }

  @Test
  void anUpdateFetchesOnlyDifferencesAndRemovesWhatIsGone() {
    fill(0, 1, 600);
    BackupRoot first = backUp(null, PieceRanges.NONE);
    download(first, false).update(null, Download.Position.START);
    volume.zero(600);
    fill(1);

    download(backUp(first, PieceRanges.NONE), false).update(first.top(), Download.Position.START);
    assertThat(counts.read).isEqualTo(MIB);
    assertCopyIsEqual();
  }

  @Test
  void aVolumeWhoseLastBackupIsGoneIsComparedInstead() {
    fill(0, 1, 600);
    BackupRoot first = backUp(null, PieceRanges.NONE);
    download(first, false).update(null, Download.Position.START);
    volume.zero(600);
    fill(1);
    BackupRoot second = backUp(first, PieceRanges.NONE);
    store.objects.remove(first.top().name());

    assertThatThrownBy(() -> download(second, false).update(first.top(), Download.Position.START))
        .isInstanceOf(Download.BaseLostException.class);
    download(second, false).replace(copy.allocated(), Download.Position.START);
    assertThat(counts.read).isEqualTo(MIB);
    assertCopyIsEqual();
  }

  @Test
  void aRootUnderAnotherBackupsNameIsRefused() {
    BackupRoot first = backUp(null, PieceRanges.NONE);
    BackupRoot second = backUp(null, PieceRanges.NONE);
    store.objects.put(second.name().root(), store.objects.get(first.name().root()));

    assertThatThrownBy(() -> repository.root(second.name())).hasMessageContaining("another backup");
  }

  @Test
  void anEncryptedTargetShowsNoVolumesName() {
    encrypt();
    backUp(null, PieceRanges.NONE);

    store.objects.forEach(
        (name, stored) -> assertThat(name + new String(stored, UTF_8)).doesNotContain("payroll"));
  }

  @Test
  void manyRangesAreJoinedWithoutLosingAPiece() {
    PieceRanges ranges = PieceRanges.NONE;
    long[] pieces = random.longs(500, 0, 100_000).toArray();
    for (long piece : pieces) {
      ranges = ranges.with(piece, piece + 1);
    }

    assertThat(ranges.ranges()).hasSize(32);
    assertThat(LongStream.of(pieces).allMatch(ranges::contains)).isTrue();
  }
}
