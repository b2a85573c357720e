package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.backup.transfer.TransferControl;
import io.sandrift.volume.backup.transfer.Verification;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target really has the pieces of a backup that was just uploaded, including those
 * that it shares with earlier backups, and uploads lost or damaged ones again. Used by one thread;
 * blocks.
 */
record UploadCheck(
    Repository repository, PieceDevice snapshot, TransferControl supervisor, Executor threads) {

  /** A bucket charges for each request, so a backup looks for about this many pieces there. */
  private static final int BUCKET_SAMPLE = 1024;

  /** A bucket is listed only if it has at most this many objects, which take 32 MiB. */
  private static final long MAX_LISTED = 1 << 21;

  /**
   * A list shows 1,000 objects for the price of about 10 lookups, but covers all volumes. With more
   * objects than this for each piece of the backup, it would cost more than looking for each piece.
   */
  private static final int MAX_LISTED_PER_PIECE = 100;

  /** The names of one object in 4,096 begin with this. */
  private static final String SLICE = ObjectId.DIRECTORY + "00/000";

  private static final int SLICES = 4096;

  /**
   * Selects the pieces of a backup that must be looked up in a bucket: those that a list of the
   * bucket doesn't show, or a sample if the bucket is too large to be listed for this backup.
   *
   * @param list see {@link Repository#list}
   */
  static Predicate<ObjectId> doubtedInBucket(
      long pieces, BiConsumer<String, Consumer<String>> list) {
    if (pieces <= BUCKET_SAMPLE) {
      return any -> true;
    }
    LongAdder estimate = new LongAdder();
    list.accept(SLICE, name -> estimate.add(SLICES));
    if (estimate.sum() > Math.min(MAX_LISTED, MAX_LISTED_PER_PIECE * pieces)) {
      return bucketSample(pieces);
    }
    LongStream.Builder found = LongStream.builder();
    list.accept(
        ObjectId.DIRECTORY,
        name ->
            ObjectId.ofName(name)
                .filter(object -> object.name().equals(name))
                .ifPresent(object -> found.add(fingerprint(object))));
    long[] listed = found.build().toArray();
    Arrays.sort(listed);
    return object -> Arrays.binarySearch(listed, fingerprint(object)) < 0;
  }

  private static long fingerprint(ObjectId object) {
    return HexFormat.fromHexDigitsToLong(object.hash(), 48, 64) ^ object.generation();
  }

  /** Selects a different random sample of a backup's pieces each time; all of a small backup. */
  static Predicate<ObjectId> bucketSample(long pieces) {
    long stride = Math.max(1, (pieces + BUCKET_SAMPLE - 1) / BUCKET_SAMPLE);
    long chosen = ThreadLocalRandom.current().nextLong(stride);
    return object -> HexFormat.fromHexDigitsToLong(object.hash(), 0, 12) % stride == chosen;
  }

  /**
   * Reads a tree's index pages, and looks for its pieces. If one is missing, it looks for all, and
   * sends the missing ones again. That also repairs the earlier backups that share them.
   *
   * @param sample the pieces to look for first
   * @param lockedUntil until when the earlier backups are locked; the epoch if they aren't
   * @return whether any piece was missing
   * @throws BackupDamageException if the tree can't be completed, and must be built anew
   */
  boolean complete(@Nullable ObjectId top, Predicate<ObjectId> sample, Instant lockedUntil) {
    if (missing(top, sample).isEmpty()) {
      return false;
    }
    BitSet missing = missing(top, any -> true);
    resend(top, piece -> missing.get(Math.toIntExact(piece)), lockedUntil);
    if (!missing(top, any -> true).isEmpty()) {
      throw BackupException.conflict(
          "the target loses pieces that it has just stored; check its disks or its share");
    }
    return true;
  }

  private BitSet missing(@Nullable ObjectId top, Predicate<ObjectId> among) {
    BitSet missing = new BitSet();
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      TreeWalk.differences(
          repository,
          top,
          null,
          0,
          (piece, object) -> {
            if (object != null && among.test(object)) {
              window.submit(
                  () -> isMissing(object), isLost -> missing.set(Math.toIntExact(piece), isLost));
            }
          });
      window.drain();
    }
    return missing;
  }

  /** In an immutable bucket, a piece that seems deleted may still have a readable version. */
  private boolean isMissing(ObjectId piece) {
    try {
      if (!repository.has(piece)) {
        repository.readPiece(piece);
      }
      return false;
    } catch (BackupDamageException e) {
      return true;
    }
  }

  /** Reads a whole backup, and sends its damaged pieces again under their names. */
  void repair(BackupRoot backup) {
    Instant lockedUntil = repository.lockedUntil(backup.name());
    List<BackupName> only = List.of(backup.name());
    PieceRanges damaged =
        new Verification(repository, supervisor, threads)
            .run(only, () -> only, read -> {})
            .getOrDefault(backup.name(), PieceRanges.NONE);
    try {
      resend(damaged.hasAny() ? backup.top() : null, damaged::contains, lockedUntil);
    } catch (BackupDamageException e) {
      throw BackupException.conflict(
          "the backup uses an object that the target has lost; repeat it (" + e.getMessage() + ")");
    }
  }

  private void resend(@Nullable ObjectId top, LongPredicate pieces, Instant lockedUntil) {
    try (RequestWindow window = new RequestWindow(threads)) {
      TreeWalk.differences(
          repository,
          top,
          null,
          0,
          (piece, object) -> {
            if (object != null && pieces.test(piece)) {
              supervisor.throttle();
              window.submit(() -> send(snapshot.read(piece), object, lockedUntil));
            }
          });
      window.drain();
    }
  }

  private void send(byte[] content, ObjectId object, Instant lockedUntil) {
    if (!repository.hash(content).equals(object.hash())) {
      throw new BackupDamageException(object.name(), "is lost, and the volume has other data");
    }
    supervisor.written(repository.write(object, content));
    if (lockedUntil.isAfter(Instant.EPOCH)) {
      repository.lockSent(object, lockedUntil);
    }
  }
}
