package io.sandrift.volume.backup.transfer;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies backups by reading all their objects, and finds every backup that shares a damaged one.
 * Used once.
 */
public final class Verification {

  /** With more bad pieces than this, whole backups count as damaged. */
  private static final int MAX_BAD_PIECES = 50_000;

  private static final PieceRanges EVERYTHING = PieceRanges.NONE.with(0, 1L << 27);

  private final Repository repository;
  private final TransferControl supervisor;
  private final Executor threads;
  private final Set<ObjectId> badPieces = new HashSet<>();
  private final Set<String> volumesRead = new HashSet<>();
  private boolean hasFoundDamage;
  private boolean isBeyondCounting;

  public Verification(Repository repository, TransferControl supervisor, Executor threads) {
    this.repository = repository;
    this.supervisor = supervisor;
    this.threads = threads;
  }

  /**
   * Returns the damaged backups with their damaged pieces. These may include backups that weren't
   * chosen, and share a bad piece.
   *
   * @param chosen by volume and age, so that shared pieces are read once
   * @param all the repository's backups; asked only after damage was found
   * @param onVerified told of each chosen backup that has been read
   */
  public Map<BackupName, PieceRanges> run(
      List<BackupName> chosen, Supplier<List<BackupName>> all, Consumer<BackupName> onVerified) {
    ObjectId previous = null;
    for (BackupName backup : chosen) {
      try {
        ObjectId top = repository.root(backup).map(BackupRoot::top).orElse(null);
        readPieces(top, previous);
        previous = top;
      } catch (BackupDamageException e) {
        hasFoundDamage = true;
      }
      volumesRead.add(backup.volume());
      onVerified.accept(backup);
    }
    isBeyondCounting = badPieces.size() >= MAX_BAD_PIECES;
    return hasFoundDamage ? damagedAmong(all.get()) : new LinkedHashMap<>();
  }

  /** Which of these backups use what {@link #run} has found damaged. */
  public Map<BackupName, PieceRanges> damagedAmong(List<BackupName> backups) {
    Map<BackupName, PieceRanges> damaged = new LinkedHashMap<>();
    for (BackupName backup : backups) {
      PieceRanges ranges =
          isBeyondCounting && volumesRead.contains(backup.volume()) ? EVERYTHING : damageOf(backup);
      if (ranges.hasAny()) {
        damaged.put(backup, ranges);
      }
    }
    return damaged;
  }

  private void readPieces(@Nullable ObjectId top, @Nullable ObjectId previous) {
    try (RequestWindow window = new RequestWindow(threads)) {
      TreeWalk.differences(
          repository,
          top,
          previous,
          0,
          new TreeWalk.Visitor() {
            @Override
            public void piece(long piece, @Nullable ObjectId object) {
              if (object != null && badPieces.size() < MAX_BAD_PIECES) {
                supervisor.throttle();
                window.submit(
                    () -> isIntact(object),
                    isIntact -> {
                      if (!isIntact) {
                        hasFoundDamage = true;
                        badPieces.add(object);
                      }
                    });
              }
            }

            @Override
            public void damaged(long first, long end, BackupDamageException damage) {
              hasFoundDamage = true;
            }
          });
      window.drain();
    }
  }

  private boolean isIntact(ObjectId piece) {
    try {
      supervisor.read(repository.readPiece(piece).length);
      return true;
    } catch (BackupDamageException e) {
      return false;
    }
  }

  private PieceRanges damageOf(BackupName backup) {
    ObjectId top;
    try {
      top = repository.root(backup).map(BackupRoot::top).orElse(null);
    } catch (BackupDamageException e) {
      return EVERYTHING;
    }
    var found =
        new TreeWalk.Visitor() {
          private PieceRanges ranges = PieceRanges.NONE;

          @Override
          public void piece(long piece, @Nullable ObjectId object) {
            if (badPieces.contains(object)) {
              ranges = ranges.with(piece, piece + 1);
            }
          }

          @Override
          public void damaged(long first, long end, BackupDamageException damage) {
            ranges = ranges.with(first, end);
          }
        };
    TreeWalk.differences(repository, top, null, 0, found);
    return found.ranges;
  }
}
