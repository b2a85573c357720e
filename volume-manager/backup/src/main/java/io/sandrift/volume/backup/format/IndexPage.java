package io.sandrift.volume.backup.format;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A node of a backup's index tree, which maps offsets in the volume to stored objects. The entries
 * of level 0 name pieces (1 MiB of volume data each), and those of levels 1 and 2 name pages of the
 * level below. An empty entry stands for zeros. Used by one thread.
 */
final class IndexPage {

  static final int TOP_LEVEL = 2;
  static final int ENTRIES = 512;

  private static final int HASH_BYTES = 32;
  private static final int ENTRY_BYTES = HASH_BYTES + Long.BYTES;
  private static final int BYTES = ENTRIES * ENTRY_BYTES;

  private final byte[] content;

  private IndexPage(byte[] content) {
    this.content = content;
  }

  /**
   * @param id null for an empty page
   */
  static IndexPage read(Repository repository, @Nullable ObjectId id) {
    return new IndexPage(id == null ? new byte[BYTES] : repository.read(id, BYTES));
  }

  /** How many pieces one entry of a level covers. */
  static long span(int level) {
    return 1L << (9 * level);
  }

  /** The entry that leads to a piece, in the page of that level which covers it. */
  static int slot(int level, long piece) {
    return (int) (piece / span(level) % ENTRIES);
  }

  @Nullable ObjectId get(int slot) {
    int at = slot * ENTRY_BYTES;
    long generation = ByteBuffer.wrap(content).getLong(at + HASH_BYTES);
    return generation == 0
        ? null
        : new ObjectId(HexFormat.of().formatHex(content, at, at + HASH_BYTES), generation);
  }

  void set(int slot, @Nullable ObjectId id) {
    ByteBuffer.wrap(content, slot * ENTRY_BYTES, ENTRY_BYTES)
        .put(id == null ? new byte[HASH_BYTES] : HexFormat.of().parseHex(id.hash()))
        .putLong(id == null ? 0 : id.generation());
  }

  boolean isEmpty() {
    return Arrays.equals(content, new byte[BYTES]);
  }

  byte[] content() {
    return content;
  }
}
