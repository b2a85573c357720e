package io.sandrift.volume.backup.format;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Visits all objects of several backups' index trees, for garbage collection. It walks the trees in
 * step, so that an index page which they share is read only once. Memory grows with the number of
 * trees, not with their size. Used by one thread.
 */
public final class ForestWalk {

  /** Runs reads, perhaps several at once, and their callbacks in order on the walking thread. */
  public interface Reads {

    <T> void submit(Supplier<T> read, Consumer<T> then);

    void drain();
  }

  private final Repository repository;
  private final Reads reads;
  private final Consumer<ObjectId> visitor;
  private IndexPage previous;

  /**
   * @param visitor may be told of an object more than once
   */
  public ForestWalk(Repository repository, Reads reads, Consumer<ObjectId> visitor) {
    this.repository = repository;
    this.reads = reads;
    this.visitor = visitor;
    this.previous = IndexPage.read(repository, null);
  }

  /**
   * @throws BackupDamageException if a page can't be read
   */
  public void visit(List<ObjectId> tops) {
    visit(IndexPage.TOP_LEVEL, new LinkedHashSet<>(tops));
    reads.drain();
  }

  private void visit(int level, Set<ObjectId> pages) {
    Map<Integer, Set<ObjectId>> below = new TreeMap<>();
    BiConsumer<Integer, ObjectId> entry =
        level == 0
            ? (slot, piece) -> {
              if (!piece.equals(previous.get(slot))) {
                visitor.accept(piece);
              }
            }
            : (slot, page) -> below.computeIfAbsent(slot, any -> new LinkedHashSet<>()).add(page);
    for (ObjectId id : pages) {
      visitor.accept(id);
      reads.submit(
          () -> IndexPage.read(repository, id),
          page -> {
            for (int slot = 0; slot < IndexPage.ENTRIES; slot++) {
              ObjectId named = page.get(slot);
              if (named != null) {
                entry.accept(slot, named);
              }
            }
            previous = level == 0 ? page : previous;
          });
    }
    if (level > 0) {
      reads.drain();
      below.values().forEach(each -> visit(level - 1, each));
    }
  }
}
