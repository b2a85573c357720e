package io.sandrift.volume.backup.format;

import org.jspecify.annotations.Nullable;

/**
 * The size of a backup, counted in pieces of 1 MiB.
 *
 * @param held how many of its pieces aren't zeros
 * @param added how many of those differ from its base backup
 */
public record PieceCounts(long held, long added) {

  /**
   * Reads only the pages that differ from the base's, if the base has amounts.
   *
   * @return null if a page is damaged
   */
  public static @Nullable PieceCounts of(
      Repository repository, @Nullable ObjectId top, @Nullable BackupRoot base) {
    try {
      Count change = new Count(repository, top, base == null ? null : base.top());
      PieceCounts before = base == null ? new PieceCounts(0, 0) : base.amounts();
      return new PieceCounts(
          before == null
              ? new Count(repository, top, null).added
              : before.held + change.added - change.replaced,
          change.added);
    } catch (BackupDamageException e) {
      return null;
    }
  }

  private static final class Count implements TreeWalk.Visitor {
    private long added;
    private long replaced;

    Count(Repository repository, @Nullable ObjectId top, @Nullable ObjectId other) {
      TreeWalk.differences(repository, top, other, 0, this);
    }

    @Override
    public void piece(long piece, @Nullable ObjectId object) {
      added += object == null ? 0 : 1;
    }

    @Override
    public void otherPiece() {
      replaced++;
    }

    @Override
    public void otherDamaged(BackupDamageException damage) {
      throw damage;
    }
  }
}
