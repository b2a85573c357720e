package io.sandrift.server.hosting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads and writes byte arrays through one login of {@link InternalDisks}, and turns failures into
 * exceptions that tell a user what to do. Requests need no timeout, since the route completes each.
 * A request that may succeed after a new login fails with {@link UnavailableException}. Safe for
 * all threads; blocks.
 */
public final class VolumeIo implements AutoCloseable {

  private static final int BLOCK_BYTES = 4096;
  private static final byte[] ZERO_BLOCK = new byte[BLOCK_BYTES];

  /** One request to zero a range must not occupy an event loop for long. */
  private static final long MAX_ZERO_BYTES = 64 << 20;

  /** A range of the volume, in bytes. */
  public interface Span {
    long offset();

    int length();
  }

  private final InternalDisks.Disk disk;
  private final Volume volume;
  private final Function<String, RuntimeException> refusal;

  /**
   * @param refusal makes the exception for a failure that a new login would not fix
   */
  public VolumeIo(
      InternalDisks.Disk disk, Volume volume, Function<String, RuntimeException> refusal) {
    this.disk = disk;
    this.volume = volume;
    this.refusal = refusal;
  }

  public long sizeBytes() {
    return disk.device().length();
  }

  /**
   * Fills the start of an array. Returns false, and leaves the array as it is, if a block is
   * damaged.
   */
  public boolean tryRead(long offset, byte[] content, int length) {
    return await(startRead(offset, content, length));
  }

  /** The same, but a damaged block is a failure. */
  public void read(long offset, byte[] content, int length) {
    if (!tryRead(offset, content, length)) {
      throw diskError(offset);
    }
  }

  /** Reads ranges in parallel. A range that has a damaged block has no content. */
  public List<Optional<byte[]>> readAll(List<? extends Span> spans) {
    List<CompletableFuture<Optional<byte[]>>> reads = new ArrayList<>();
    for (Span span : spans) {
      byte[] content = new byte[span.length()];
      reads.add(
          startRead(span.offset(), content, content.length)
              .thenApply(isRead -> isRead ? Optional.of(content) : Optional.empty()));
    }
    awaitAll(reads);
    return reads.stream().map(CompletableFuture::join).toList();
  }

  /** Writes the start of an array. */
  public void write(long offset, byte[] content, int length) {
    await(startWrite(offset, content, 0, length));
  }

  /** Writes ranges in parallel. Blocks of zeros are freed instead, so the volume stays thin. */
  public void writeSparse(Map<? extends Span, byte[]> contents) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    contents.forEach(
        (span, content) -> {
          for (int from = 0; from < content.length; ) {
            boolean isZero = isZeroBlock(content, from);
            int to = from;
            while (to < content.length && isZeroBlock(content, to) == isZero) {
              to = Math.min(content.length, to + BLOCK_BYTES);
            }
            long offset = span.offset() + from;
            writes.add(
                isZero
                    ? startZero(offset, to - from)
                    : startWrite(offset, content, from, to - from));
            from = to;
          }
        });
    awaitAll(writes);
  }

  private static boolean isZeroBlock(byte[] content, int from) {
    int length = Math.min(BLOCK_BYTES, content.length - from);
    return Arrays.equals(content, from, from + length, ZERO_BLOCK, 0, length);
  }

  /** Makes a range read as zeros, and frees its space. */
  public void zero(long offset, long length) {
    for (long at = offset; at < offset + length; at += MAX_ZERO_BYTES) {
      await(startZero(at, Math.min(MAX_ZERO_BYTES, offset + length - at)));
    }
  }

  /** Makes all completed writes durable, and throws if one was lost. */
  public void flush() {
    require(start(disk.device()::flush).join(), 0);
  }

  private CompletableFuture<Boolean> startRead(long offset, byte[] content, int length) {
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(length, length);
    return start(done -> disk.device().read(offset, buffer, 0, length, done))
        .thenApply(
            status -> {
              if (status == IoStatus.MEDIUM_ERROR) {
                return false;
              }
              require(status, offset);
              buffer.getBytes(0, content, 0, length);
              return true;
            })
        .whenComplete((isRead, failure) -> buffer.release());
  }

  private CompletableFuture<Void> startWrite(long offset, byte[] content, int from, int length) {
    ByteBuf buffer =
        ByteBufAllocator.DEFAULT.directBuffer(length, length).writeBytes(content, from, length);
    return start(done -> disk.device().write(offset, buffer, 0, length, done))
        .whenComplete((status, failure) -> buffer.release())
        .thenAccept(status -> require(status, offset));
  }

  private CompletableFuture<Void> startZero(long offset, long length) {
    return start(done -> disk.device().zero(offset, length, done))
        .thenAccept(status -> require(status, offset));
  }

  private static void awaitAll(List<? extends CompletableFuture<?>> requests) {
    await(CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)));
  }

  /** Waits for a request, and throws its failure without a wrapper. */
  private static <T> T await(CompletableFuture<T> request) {
    try {
      return request.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private RuntimeException diskError(long offset) {
    return refusal.apply(
        "volume '%s' has a disk error near byte %d; see 'sandrift cluster status'"
            .formatted(volume.name(), offset));
  }

  private static CompletableFuture<IoStatus> start(Consumer<IoCompletion> request) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    request.accept(ended::complete);
    return ended;
  }

  private void require(IoStatus status, long offset) {
    switch (status) {
      case OK -> {}
      case NO_SPACE ->
          throw refusal.apply(
              "the servers have no space left for volume '%s'; delete something, or add space"
                  .formatted(volume.name()));
      case MEDIUM_ERROR -> throw diskError(offset);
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
