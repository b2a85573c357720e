package io.sandrift.server.store.log;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the write log's file sequentially from the disk, with readahead. The kernel does none for
 * reads that bypass the page cache. Near a bad sector it reads only the requested range. Used by
 * one thread.
 */
final class ReadAhead {

  private static final int WINDOW_BYTES = 2 * LogBatch.MAX_BYTES;

  private final ExtentFile file;
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
  private long start = -WINDOW_BYTES;
  private boolean isReadable;

  ReadAhead(ExtentFile file) {
    this.file = file;
  }

  /** Reads at most one batch. */
  void read(ByteBuffer destination, long position) throws IOException {
    int length = destination.remaining();
    if (position < start || position + length > start + WINDOW_BYTES) {
      start = position;
      try {
        file.readFromDisk(window.clear(), start);
        isReadable = true;
      } catch (IOException e) {
        isReadable = false;
      }
    }
    if (isReadable) {
      destination.put(window.slice((int) (position - start), length));
    } else {
      file.readFromDisk(destination, position);
    }
  }
}
