package io.sandrift.volume.backup.format;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes a backup's index tree, with one page of each level in memory. Changed pages are
 * written under new names, so the tree that it began with stays as it is. It is quickest with
 * ascending pieces. Used by one thread.
 */
public final class TreeCursor {

  private final Repository repository;
  private final long generation;
  private final boolean ignoresDamage;
  private final @Nullable Loaded[] path = new Loaded[IndexPage.TOP_LEVEL + 1];
  private @Nullable ObjectId top;
  private long sentBytes;

  private static final class Loaded {
    private final IndexPage page;

    /** Any of the pieces that the page covers. */
    private final long piece;

    private boolean isChanged;

    Loaded(IndexPage page, long piece) {
      this.page = page;
      this.piece = piece;
    }
  }

  private TreeCursor(
      Repository repository, @Nullable ObjectId top, long generation, boolean ignoresDamage) {
    this.repository = repository;
    this.top = top;
    this.generation = generation;
    this.ignoresDamage = ignoresDamage;
  }

  /** A cursor that writes its changed pages in the given generation. */
  public static TreeCursor editing(Repository repository, @Nullable ObjectId top, long generation) {
    return new TreeCursor(repository, top, generation, false);
  }

  /** A cursor that only reads, and takes a damaged page for an empty one. */
  public static TreeCursor ofIntactParts(Repository repository, @Nullable ObjectId top) {
    return new TreeCursor(repository, top, 0, true);
  }

  /** The object of a piece; null if the piece is zeros. */
  public @Nullable ObjectId get(long piece) {
    return load(0, piece).page.get(IndexPage.slot(0, piece));
  }

  public void set(long piece, @Nullable ObjectId object) {
    change(load(0, piece), IndexPage.slot(0, piece), object);
  }

  /** Writes the changed pages, and returns the top one; null if all pieces are zeros. */
  public @Nullable ObjectId save() {
    for (int level = 0; level <= IndexPage.TOP_LEVEL; level++) {
      save(level);
    }
    return top;
  }

  /** The bytes of pages that were sent since the last call. */
  public long takeSentBytes() {
    long sent = sentBytes;
    sentBytes = 0;
    return sent;
  }

  private Loaded load(int level, long piece) {
    Loaded loaded = path[level];
    long covered = IndexPage.span(level + 1);
    if (loaded == null || loaded.piece / covered != piece / covered) {
      save(level);
      ObjectId id =
          level == IndexPage.TOP_LEVEL
              ? top
              : load(level + 1, piece).page.get(IndexPage.slot(level + 1, piece));
      loaded = new Loaded(read(id), piece);
      path[level] = loaded;
    }
    return loaded;
  }

  private IndexPage read(@Nullable ObjectId id) {
    try {
      return IndexPage.read(repository, id);
    } catch (BackupDamageException e) {
      if (!ignoresDamage) {
        throw e;
      }
      return IndexPage.read(repository, null);
    }
  }

  private void save(int level) {
    Loaded loaded = path[level];
    if (loaded == null || !loaded.isChanged) {
      return;
    }
    ObjectId id = null;
    if (!loaded.page.isEmpty()) {
      id = new ObjectId(repository.hash(loaded.page.content()), generation);
      sentBytes += repository.write(id, loaded.page.content());
    }
    loaded.isChanged = false;
    if (level == IndexPage.TOP_LEVEL) {
      top = id;
    } else {
      change(Objects.requireNonNull(path[level + 1]), IndexPage.slot(level + 1, loaded.piece), id);
    }
  }

  private static void change(Loaded loaded, int slot, @Nullable ObjectId id) {
    if (!Objects.equals(loaded.page.get(slot), id)) {
      loaded.page.set(slot, id);
      loaded.isChanged = true;
    }
  }
}
