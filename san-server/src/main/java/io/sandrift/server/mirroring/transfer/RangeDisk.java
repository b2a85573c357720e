package io.sandrift.server.mirroring.transfer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.mirroring.link.Pieces;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Reads and writes many ranges of a volume or a snapshot at once, through a login of this server.
 * Safe for all threads; blocks. An I/O that may succeed after a new login throws {@link
 * CatalogException}.
 */
final class RangeDisk implements AutoCloseable {

  private static final int BLOCK_BYTES = 4096;

  /** One request to zero a range must not occupy an event loop for long. */
  private static final long MAX_ZERO_BYTES = 64 << 20;

  private final InternalDisks.Disk disk;
  private final Volume volume;

  RangeDisk(InternalDisks.Disk disk, Volume volume) {
    this.disk = disk;
    this.volume = volume;
  }

  long sizeBytes() {
    return disk.device().length();
  }

  /** Returns each piece's content, or nothing for a piece that has a damaged block. */
  List<Optional<byte[]>> read(List<Pieces.Piece> pieces) {
    List<CompletableFuture<Optional<byte[]>>> reads = pieces.stream().map(this::read).toList();
    awaitAll(reads);
    return reads.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<Optional<byte[]>> read(Pieces.Piece piece) {
    int length = piece.length();
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(length, length);
    return start(done -> disk.device().read(piece.offset(), buffer, 0, length, done))
        .thenApply(
            status -> {
              if (status == IoStatus.MEDIUM_ERROR) {
                return Optional.<byte[]>empty();
              }
              require(status, piece.offset());
              byte[] content = new byte[length];
              buffer.getBytes(0, content);
              return Optional.of(content);
            })
        .whenComplete((content, failure) -> buffer.release());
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
                isZero
                    ? startZeroing(offset, to - from)
                    : startWriting(offset, content, from, to - from));
            from = to;
          }
        });
    awaitAll(writes);
  }

  private static boolean isZeroBlock(byte[] content, int from) {
    return Pieces.isZero(content, from, Math.min(content.length, from + BLOCK_BYTES));
  }

  private CompletableFuture<?> startWriting(long offset, byte[] content, int from, int length) {
    ByteBuf buffer =
        ByteBufAllocator.DEFAULT.directBuffer(length, length).writeBytes(content, from, length);
    return start(done -> disk.device().write(offset, buffer, 0, length, done))
        .whenComplete((status, failure) -> buffer.release())
        .thenAccept(status -> require(status, offset));
  }

  void zero(long offset, long length) {
    for (long at = offset; at < offset + length; at += MAX_ZERO_BYTES) {
      awaitAll(List.of(startZeroing(at, Math.min(MAX_ZERO_BYTES, offset + length - at))));
    }
  }

  private CompletableFuture<?> startZeroing(long offset, long length) {
    return start(done -> disk.device().zero(offset, length, done))
        .thenAccept(status -> require(status, offset));
  }

  void flush() {
    require(start(disk.device()::flush).join(), 0);
  }

  /** Needs no timeout: the route completes every request. */
  private static CompletableFuture<IoStatus> start(Consumer<IoCompletion> request) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    request.accept(ended::complete);
    return ended;
  }

  private static void awaitAll(List<? extends CompletableFuture<?>> requests) {
    try {
      CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void require(IoStatus status, long offset) {
    switch (status) {
      case OK -> {}
      case NO_SPACE ->
          throw MirrorException.refused(
              "the servers have no space left for volume '%s'; delete something, or add space",
              volume.name());
      case MEDIUM_ERROR ->
          throw MirrorException.refused(
              "volume '%s' has a disk error near byte %d; see 'sandrift cluster status'",
              volume.name(), offset);
      default ->
          throw new UnavailableException(
              "volume '" + volume.name() + "' doesn't answer (" + status + ")");
    }
  }

  @Override
  public void close() {
    disk.release().run();
  }
}
