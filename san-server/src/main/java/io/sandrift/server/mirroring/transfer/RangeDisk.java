package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.mirroring.link.Pieces;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes many ranges of a volume or a snapshot at once, through a login of this server.
 * Safe for all threads; blocks. An I/O that may succeed after a new login throws {@link
 * CatalogException}.
 */
final class RangeDisk implements AutoCloseable {

  private static final int BLOCK_BYTES = 4096;

  /** One request to zero a range must not occupy an event loop for long. */
  private static final long MAX_ZERO_BYTES = 64 << 20;

  private final VolumeIo io;

  RangeDisk(InternalDisks.Disk disk, Volume volume) {
    this.io = new VolumeIo(disk, volume, reason -> MirrorException.refused("%s", reason));
  }

  long sizeBytes() {
    return io.sizeBytes();
  }

  /** Returns each piece's content, or nothing for a piece that has a damaged block. */
  List<Optional<byte[]>> read(List<Pieces.Piece> pieces) {
    List<CompletableFuture<Optional<byte[]>>> reads = pieces.stream().map(this::read).toList();
    awaitAll(reads);
    return reads.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<Optional<byte[]>> read(Pieces.Piece piece) {
    byte[] content = new byte[piece.length()];
    return io.read(piece.offset(), content, content.length)
        .thenApply(isRead -> isRead ? Optional.of(content) : Optional.empty());
  }

  /** Blocks of zeros are freed instead of written, so that the volume stays thin. */
  void write(Map<Pieces.Piece, byte[]> contents) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    contents.forEach(
        (piece, content) -> {
          for (int from = 0; from < content.length; ) {
            boolean isZero = isZeroBlock(content, from);
            int to = from;
            while (to < content.length && isZeroBlock(content, to) == isZero) {
              to = Math.min(content.length, to + BLOCK_BYTES);
            }
            long offset = piece.offset() + from;
            writes.add(
                isZero ? io.zero(offset, to - from) : io.write(offset, content, from, to - from));
            from = to;
          }
        });
    awaitAll(writes);
  }

  private static boolean isZeroBlock(byte[] content, int from) {
    return Pieces.isZero(content, from, Math.min(content.length, from + BLOCK_BYTES));
  }

  void zero(long offset, long length) {
    for (long at = offset; at < offset + length; at += MAX_ZERO_BYTES) {
      VolumeIo.await(io.zero(at, Math.min(MAX_ZERO_BYTES, offset + length - at)));
    }
  }

  void flush() {
    io.flush();
  }

  private static void awaitAll(List<? extends CompletableFuture<?>> requests) {
    VolumeIo.await(CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)));
  }

  @Override
  public void close() {
    io.close();
  }
}
