package io.sandrift.server.backup;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.sandrift.volume.backup.format.ObjectId;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A set of backup objects that may be too large for the heap: a sorted file with 8 bytes for each
 * object, or 8 MiB for each TiB of backups. The file has no name, so a crash leaves nothing behind.
 * Used by one thread at a time; blocks.
 */
final class ObjectIdFile implements Closeable {

  private static final int KEYS_PER_BLOCK = 2048;

  private record Block(long position, int keys) {}

  private final FileChannel file;
  private final NavigableMap<Long, Block> blocksByFirstKey = new TreeMap<>();

  ObjectIdFile(Path directory) throws IOException {
    Path path = directory.resolve("bucket-list-" + UUID.randomUUID());
    this.file = FileChannel.open(path, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE);
  }

  /**
   * 64 bits that stand for an object. They sort as the objects' folders do. Among a billion
   * objects, a lost one has the key of another with a probability of 1 in 18 billion.
   */
  static long key(ObjectId object) {
    long hash = HexFormat.fromHexDigitsToLong(object.hash(), 0, 16);
    return hash ^ (object.generation() & (-1L >>> Byte.SIZE)) ^ Long.MIN_VALUE;
  }

  /**
   * @param keys ascending, and above all earlier ones
   */
  void append(long[] keys) {
    try {
      for (int from = 0; from < keys.length; from += KEYS_PER_BLOCK) {
        Block block = new Block(file.position(), Math.min(KEYS_PER_BLOCK, keys.length - from));
        ByteBuffer bytes = ByteBuffer.allocate(block.keys() * Long.BYTES);
        bytes.asLongBuffer().put(keys, from, block.keys());
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        blocksByFirstKey.put(keys[from], block);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean contains(ObjectId object) throws IOException {
    long key = key(object);
    Map.Entry<Long, Block> entry = blocksByFirstKey.floorEntry(key);
    return entry != null && Arrays.binarySearch(read(entry.getValue()), key) >= 0;
  }

  private long[] read(Block block) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(block.keys() * Long.BYTES);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, block.position() + bytes.position()) < 0) {
        throw new EOFException();
      }
    }
    long[] keys = new long[block.keys()];
    bytes.flip().asLongBuffer().get(keys);
    return keys;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
