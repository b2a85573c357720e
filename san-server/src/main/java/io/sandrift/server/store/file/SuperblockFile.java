package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The {@code store.json} of an open store. It is read once, and each change of the required
 * features is durable when its call returns. Safe for all threads.
 */
public final class SuperblockFile {

  private final Path path;

  // Guarded by this.
  private Superblock contents;

  /** Whether a write has failed, which leaves either the old or the new contents. */
  private boolean isInDoubt;

  private SuperblockFile(Path path, Superblock contents) {
    this.path = path;
    this.contents = contents;
  }

  /** See {@link Superblock#read}. */
  public static SuperblockFile open(Path path) throws StoreException {
    return new SuperblockFile(path, Superblock.read(path));
  }

  /** Writes the file of a new store, which requires no feature. */
  public static SuperblockFile create(Path path) throws StoreException {
    Superblock created = new Superblock(UUID.randomUUID().toString(), Set.of());
    try {
      created.write(path);
    } catch (IOException e) {
      throw new StoreException(path + " can't be written: " + e.getMessage(), e);
    }
    return new SuperblockFile(path, created);
  }

  public synchronized Superblock contents() {
    return contents;
  }

  /** Shuts out the versions that lack one of these features. */
  public synchronized void require(StoreFeature... features) throws IOException {
    Set<StoreFeature> wanted = new HashSet<>(contents.requires());
    wanted.addAll(List.of(features));
    change(wanted);
  }

  /** To be called once nothing on the disk needs these features any more. */
  public synchronized void release(StoreFeature... features) throws IOException {
    Set<StoreFeature> wanted = new HashSet<>(contents.requires());
    List.of(features).forEach(wanted::remove);
    change(wanted);
  }

  private void change(Set<StoreFeature> wanted) throws IOException {
    if (isInDoubt || !wanted.equals(contents.requires())) {
      Superblock changed = new Superblock(contents.id(), wanted);
      isInDoubt = true;
      changed.write(path);
      contents = changed;
      isInDoubt = false;
    }
  }
}
