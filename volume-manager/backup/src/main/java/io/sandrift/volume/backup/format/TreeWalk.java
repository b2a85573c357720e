package io.sandrift.volume.backup.format;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Visits the parts in which a backup's index tree differs from another tree, in ascending order.
 * Equal subtrees aren't read. Used by one thread.
 */
public final class TreeWalk {

  /** Receives the differences. */
  public interface Visitor {

    /**
     * @param object null if the piece is zeros, and isn't in the other tree
     */
    void piece(long piece, @Nullable ObjectId object);

    /** The other tree has data in the piece that was just visited. */
    default void otherPiece() {}

    /** A page is about to be read. */
    default void page(ObjectId page) {}

    /** The page that covers these pieces can't be read. The walk continues unless this throws. */
    default void damaged(long first, long end, BackupDamageException damage) {
      throw damage;
    }

    /** A page of the other tree can't be read. It counts as empty unless this throws. */
    default void otherDamaged(BackupDamageException damage) {}
  }

  private final Repository repository;
  private final long from;
  private final Visitor visitor;

  private TreeWalk(Repository repository, long from, Visitor visitor) {
    this.repository = repository;
    this.from = from;
    this.visitor = visitor;
  }

  /**
   * @param other null to visit all that isn't zeros
   * @param from the first piece of interest
   */
  public static void differences(
      Repository repository,
      @Nullable ObjectId top,
      @Nullable ObjectId other,
      long from,
      Visitor visitor) {
    new TreeWalk(repository, from, visitor).visit(IndexPage.TOP_LEVEL, 0, top, other);
  }

  /**
   * @param level -1 for a piece
   */
  private void visit(int level, long first, @Nullable ObjectId id, @Nullable ObjectId otherId) {
    long end = first + IndexPage.span(level + 1);
    if (end <= from || Objects.equals(id, otherId)) {
      return;
    }
    if (level < 0) {
      visitor.piece(first, id);
      if (otherId != null) {
        visitor.otherPiece();
      }
      return;
    }
    if (id != null) {
      visitor.page(id);
    }
    IndexPage page;
    try {
      page = IndexPage.read(repository, id);
    } catch (BackupDamageException damage) {
      visitor.damaged(Math.max(first, from), end, damage);
      return;
    }
    IndexPage other = readOther(otherId);
    for (int slot = 0; slot < IndexPage.ENTRIES; slot++) {
      visit(level - 1, first + slot * IndexPage.span(level), page.get(slot), other.get(slot));
    }
  }

  private IndexPage readOther(@Nullable ObjectId id) {
    try {
      return IndexPage.read(repository, id);
    } catch (BackupDamageException damage) {
      visitor.otherDamaged(damage);
      return IndexPage.read(repository, null);
    }
  }
}
