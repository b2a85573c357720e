package io.sandrift.server.hosting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads and writes byte arrays through one login of {@link InternalDisks}, and turns failures into
 * exceptions that tell a user what to do. Requests need no timeout, since the route completes each.
 * A request that may succeed after a new login fails with {@link UnavailableException}. Safe for
 * all threads.
 */
public final class VolumeIo implements AutoCloseable {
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
   * Fills the start of an array. Completes with false, and leaves the array as it is, if a block is
   * damaged.
   */
  public CompletableFuture<Boolean> read(long offset, byte[] content, int length) {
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

  public CompletableFuture<Void> write(long offset, byte[] content, int from, int length) {
    ByteBuf buffer =
        ByteBufAllocator.DEFAULT.directBuffer(length, length).writeBytes(content, from, length);
    return start(done -> disk.device().write(offset, buffer, 0, length, done))
        .whenComplete((status, failure) -> buffer.release())
        .thenAccept(status -> require(status, offset));
  }

  public CompletableFuture<Void> zero(long offset, long length) {
    return start(done -> disk.device().zero(offset, length, done))
        .thenAccept(status -> require(status, offset));
  }

  /** Blocks. */
  public void flush() {
    require(start(disk.device()::flush).join(), 0);
  }

  /** Waits for a request, and throws its failure without a wrapper. */
  public static <T> T await(CompletableFuture<T> request) {
    try {
      return request.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  public RuntimeException diskError(long offset) {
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
