package io.sandrift.server.monitoring.audit;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reads a file's lines from the last to the first, a block at a time. For one thread. */
final class ReverseLineReader implements AutoCloseable {
  /** Longer than any entry. A longer line is damage, and comes in pieces. */
  private static final int BLOCK_BYTES = 128 << 10;

  private final RandomAccessFile file;
  private final Deque<String> lines = new ArrayDeque<>();
  private long unreadBytes;

  ReverseLineReader(Path path) throws IOException {
    this.unreadBytes = Files.size(path);
    this.file = new RandomAccessFile(path.toFile(), "r");
  }

  /** Returns the preceding line; null after the file's first line. */
  @Nullable String next() throws IOException {
    if (lines.isEmpty() && unreadBytes > 0) {
      byte[] block = new byte[(int) Math.min(BLOCK_BYTES, unreadBytes)];
      file.seek(unreadBytes - block.length);
      file.readFully(block);
      int start = block.length == unreadBytes ? 0 : secondLine(block);
      new String(block, start, block.length - start, StandardCharsets.UTF_8)
          .lines()
          .forEach(lines::push);
      unreadBytes -= block.length - start;
    }
    return lines.poll();
  }

  private static int secondLine(byte[] block) {
    for (int i = 1; i < block.length; i++) {
      if (block[i - 1] == '\n') {
        return i;
      }
    }
    return 0;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
