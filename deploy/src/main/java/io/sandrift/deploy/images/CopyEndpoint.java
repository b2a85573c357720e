package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A device or file with random access that is the source or destination of a copy. Used by one
 * thread, which may have several requests in flight.
 */
public interface CopyEndpoint extends AutoCloseable {

  /** The size in bytes. For a file that is being written, this is its final size. */
  long sizeBytes();

  /** The block size. All offsets and lengths are multiples of it. */
  int blockBytes();

  CompletableFuture<Void> read(long offset, ByteBuffer into);

  CompletableFuture<Void> write(long offset, ByteBuffer from);

  /**
   * Makes everything from {@code offset} on read as zeros, so that zeros needn't be written.
   *
   * @return false if it can't promise that; nothing has changed then
   */
  boolean clearFrom(long offset) throws IOException;

  /**
   * Returns all ranges from {@code offset} to the end, and marks those that are known to be zeros.
   */
  default Ranges rangesFrom(long offset) {
    return Ranges.of(new Range(offset, sizeBytes() - offset, false));
  }

  /** Makes a range read as zeros; it is no longer than {@link #maxZeroBytes}. */
  default CompletableFuture<Void> zero(long offset, int length) {
    return write(offset, Chunk.zeroBytes(length));
  }

  default int maxZeroBytes() {
    return Chunk.MAX_DATA_BYTES;
  }

  /** Makes what was written durable. */
  void flush() throws IOException;

  @Override
  void close() throws IOException;
}
