package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * One side of a copy: a device, or a file. Used by one thread; requests may be under way at once.
 */
public interface Endpoint extends AutoCloseable {

  /** How long it is; a file that is being made is as long as was said. */
  long sizeBytes();

  /** What offsets and lengths are multiples of. */
  int blockBytes();

  CompletableFuture<Void> read(long offset, ByteBuffer into);

  CompletableFuture<Void> write(long offset, ByteBuffer from);

  /**
   * Makes everything from {@code offset} on read as zeros, so that zeros needn't be written.
   *
   * @return false if it can't promise that; nothing has changed then
   */
  boolean clearFrom(long offset) throws IOException;

  /** All from {@code offset} on, telling what is known to be zeros without reading it. */
  default Ranges rangesFrom(long offset) {
    return Ranges.of(new Range(offset, sizeBytes() - offset, false));
  }

  /** Makes a range read as zeros; it is no longer than {@link #mostZeroBytes}. */
  default CompletableFuture<Void> zero(long offset, int length) {
    return write(offset, Chunk.zeroBytes(length));
  }

  default int mostZeroBytes() {
    return Chunk.MAX_DATA_BYTES;
  }

  /** Makes what was written durable. */
  void flush() throws IOException;

  @Override
  void close() throws IOException;
}
