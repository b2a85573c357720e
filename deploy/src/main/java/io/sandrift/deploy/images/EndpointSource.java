package io.sandrift.deploy.images;

import io.sandrift.client.ScsiException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges of a disk or an image file as chunks, with read-ahead. After a medium error, it
 * bisects the range to find the unreadable blocks.
 */
public final class EndpointSource implements Source {

  private static final int MEDIUM_ERROR = 3;

  private record Read(Chunk chunk, CompletableFuture<Void> filled) {}

  private final CopyEndpoint endpoint;
  private final Ranges ranges;
  private final @Nullable DamagedRanges damage;
  private final ArrayDeque<Read> ahead = new ArrayDeque<>();

  /** The parts of a failed read. They are returned before the chunks that were read ahead. */
  private final ArrayDeque<Chunk> salvaged = new ArrayDeque<>();

  /** Creates a source that fails at the first unreadable block. */
  public EndpointSource(CopyEndpoint endpoint, Ranges ranges) {
    this(endpoint, ranges, null);
  }

  public EndpointSource(CopyEndpoint endpoint, Ranges ranges, @Nullable DamagedRanges damage) {
    this.endpoint = endpoint;
    this.ranges = ranges;
    this.damage = damage;
  }

  @Override
  public @Nullable Chunk next() throws IOException {
    if (salvaged.isEmpty()) {
      Read oldest = readAhead();
      if (oldest == null) {
        return null;
      }
      if (succeeds(oldest)) {
        return oldest.chunk();
      }
      List<Chunk> parts = new ArrayList<>();
      salvage(oldest.chunk().offset(), oldest.chunk().length(), parts);
      salvaged.addAll(parts);
    }
    Chunk part = salvaged.remove();
    if (part.isLost()) {
      String cause =
          DamagedRanges.bytes(part.offset(), part.length()) + " can't be read: medium error";
      if (damage == null) {
        throw new IOException(cause);
      }
      damage.lost(part.offset(), part.length(), cause);
    }
    return part;
  }

  private @Nullable Read readAhead() throws IOException {
    while (ahead.size() < Copy.DEPTH) {
      Range range = ranges.next(Chunk.MAX_DATA_BYTES);
      if (range == null) {
        break;
      }
      ahead.add(begin(range));
    }
    return ahead.poll();
  }

  private void salvage(long offset, long length, List<Chunk> parts) throws IOException {
    Read read = begin(new Range(offset, length, false));
    long half = length / endpoint.blockBytes() / 2 * endpoint.blockBytes();
    if (succeeds(read)) {
      parts.add(read.chunk());
    } else if (half > 0) {
      salvage(offset, half, parts);
      salvage(offset + half, length - half, parts);
    } else if (!parts.isEmpty() && parts.get(parts.size() - 1).isLost()) {
      Chunk before = parts.remove(parts.size() - 1);
      parts.add(Chunk.lost(before.offset(), before.length() + length));
    } else {
      parts.add(Chunk.lost(offset, length));
    }
  }

  /** False after a medium error. Other failures, such as a lost connection, are no damage. */
  private static boolean succeeds(Read read) throws IOException {
    try {
      TransferWindow.await(read.filled());
      return true;
    } catch (IOException e) {
      if (e.getCause() instanceof ScsiException scsi && scsi.senseKey() == MEDIUM_ERROR) {
        return false;
      }
      throw e;
    }
  }

  private Read begin(Range range) {
    if (range.isZero()) {
      return new Read(
          Chunk.zeros(range.offset(), range.length()), CompletableFuture.completedFuture(null));
    }
    ByteBuffer data = ByteBuffer.allocate((int) range.length());
    return new Read(Chunk.of(range.offset(), data), endpoint.read(range.offset(), data));
  }
}
