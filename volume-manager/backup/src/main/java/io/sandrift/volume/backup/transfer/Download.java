package io.sandrift.volume.backup.transfer;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeCursor;
import io.sandrift.volume.backup.format.TreeWalk;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup into a volume, piece by piece, with checkpoints for resuming. It never writes a
 * piece whose hash is wrong. Used once.
 */
public final class Download {

  private static final byte[] ZEROS = new byte[Repository.PIECE_BYTES];

  /**
   * How far a download has come. All before it is durable in the volume.
   *
   * @param skipped the damaged pieces that were replaced by zeros
   */
  public record Position(long next, PieceRanges skipped) {

    public static final Position START = new Position(0, PieceRanges.NONE);
  }

  /** The backup that the volume equals can't be read, so only {@link #replace} can continue. */
  public static final class BaseLostException extends RuntimeException {

    BaseLostException(BackupDamageException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final Repository repository;
  private final BackupRoot backup;
  private final PieceDevice volume;
  private final boolean skipsDamage;
  private final TransferControl supervisor;
  private final Executor threads;
  private final Consumer<Position> checkpoint;
  private PieceRanges skipped = PieceRanges.NONE;

  /**
   * @param skipsDamage whether damaged pieces become zeros; if not, they end the download with a
   *     {@link BackupDamageException}
   */
  public Download(
      Repository repository,
      BackupRoot backup,
      PieceDevice volume,
      boolean skipsDamage,
      TransferControl supervisor,
      Executor threads,
      Consumer<Position> checkpoint) {
    this.repository = repository;
    this.backup = backup;
    this.volume = volume;
    this.skipsDamage = skipsDamage;
    this.supervisor = supervisor;
    this.threads = threads;
    this.checkpoint = checkpoint;
  }

  /**
   * Writes the differences to a volume that equals another backup, and returns the skipped pieces.
   *
   * @param present the tree of that backup; null for an empty volume
   */
  public PieceRanges update(@Nullable ObjectId present, Position from) {
    return write(present, from, false);
  }

  /**
   * Overwrites a volume of unknown content, and returns the skipped pieces. Pieces that are right
   * already aren't fetched.
   *
   * @param allocated the volume's pieces that may not be zeros
   */
  public PieceRanges replace(PieceDevice.Selection allocated, Position from) {
    if (from.next() == 0) {
      TreeCursor tree = TreeCursor.ofIntactParts(repository, backup.top());
      allocated.forEach(
          0,
          range ->
              LongStream.range(range.first(), range.end())
                  .filter(piece -> tree.get(piece) == null)
                  .forEach(
                      piece -> {
                        supervisor.throttle();
                        volume.zero(piece);
                      }));
    }
    return write(null, from, true);
  }

  private PieceRanges write(@Nullable ObjectId present, Position from, boolean comparesFirst) {
    skipped = from.skipped();
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      TreeWalk.differences(
          repository,
          backup.top(),
          present,
          from.next(),
          new TreeWalk.Visitor() {
            @Override
            public void piece(long piece, @Nullable ObjectId object) {
              supervisor.throttle();
              window.submit(
                  () -> restore(piece, object, comparesFirst),
                  isWhole -> skipped = isWhole ? skipped : skipped.with(piece, piece + 1));
              if (supervisor.isCheckpointDue()) {
                window.drain();
                volume.flush();
                checkpoint.accept(new Position(piece + 1, skipped));
              }
            }

            @Override
            public void damaged(long first, long end, BackupDamageException damage) {
              // Skipping would leave the other backup's data there, not zeros.
              if (!skipsDamage || present != null) {
                throw damage;
              }
              skipped = skipped.with(first, end);
            }

            @Override
            public void otherDamaged(BackupDamageException damage) {
              throw new BaseLostException(damage);
            }
          });
      window.drain();
    }
    volume.flush();
    return skipped;
  }

  /** Returns false if the piece is damaged, and was skipped. */
  private boolean restore(long piece, @Nullable ObjectId object, boolean comparesFirst) {
    if (object == null) {
      volume.zero(piece);
      return true;
    }
    if (comparesFirst && isInPlace(piece, object)) {
      return true;
    }
    try {
      byte[] content = repository.readPiece(object);
      supervisor.read(content.length);
      volume.write(piece, content);
      supervisor.written(content.length);
      return true;
    } catch (BackupDamageException damage) {
      if (!skipsDamage) {
        throw damage;
      }
      volume.zero(piece);
      return false;
    }
  }

  private boolean isInPlace(long piece, ObjectId object) {
    byte[] content = volume.read(piece);
    return !Arrays.equals(content, ZEROS) && repository.hash(content).equals(object.hash());
  }
}
