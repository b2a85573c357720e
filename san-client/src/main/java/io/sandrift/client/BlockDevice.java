package io.sandrift.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A remote disk, read and written through an iSCSI session. Safe for all threads; many requests may
 * be in flight at once, and concurrent requests are not ordered.
 *
 * <pre>{@code
 * try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
 *     BlockDevice disk = initiator.open(DeviceUrl.parse("iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0"))) {
 *   ByteBuffer block = ByteBuffer.allocate(disk.blockBytes());
 *   disk.read(0, block);
 * }
 * }</pre>
 *
 * <p>Offsets and lengths are in bytes and multiples of {@link #blockBytes}. The device owns a
 * buffer until the request completes. It uses the bytes from position to limit, and changes neither
 * index.
 */
public interface BlockDevice extends AutoCloseable {

  /**
   * The device's length in bytes. It increases when the target reports that the device has grown.
   */
  long sizeBytes();

  /** A logical block's length in bytes. */
  int blockBytes();

  /** The device's identity and limits, and the session's negotiated parameters. */
  DeviceInfo info();

  /** Fills the buffer from {@code offset}. */
  CompletableFuture<Void> readAsync(long offset, ByteBuffer destination);

  /** Writes the buffer to {@code offset}; durable only after a flush. */
  CompletableFuture<Void> writeAsync(long offset, ByteBuffer source);

  /** Writes the buffer to {@code offset} and makes that durable (FUA). */
  CompletableFuture<Void> writeDurablyAsync(long offset, ByteBuffer source);

  /**
   * Atomically writes {@code replacement} to {@code offset} if the device holds {@code expected}
   * there (COMPARE AND WRITE). Of several callers that expect the same data, one succeeds. Both
   * buffers have the same length; a device may accept only a few blocks at once.
   *
   * <p>The command is sent again if the session was lost, or the target aborted it, as after a
   * power cut. Then false can also mean that the first attempt succeeded.
   *
   * @return whether the replacement was written
   */
  default CompletableFuture<Boolean> compareAndWriteAsync(
      long offset, ByteBuffer expected, ByteBuffer replacement) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("this engine has no COMPARE AND WRITE"));
  }

  /** Makes all completed writes durable. */
  CompletableFuture<Void> flushAsync();

  /** Deallocates the range. On a thin Sandrift volume, the range then reads as zeros. */
  CompletableFuture<Void> unmapAsync(long offset, long length);

  /** Calls {@link #readAsync} and waits for the result. */
  default void read(long offset, ByteBuffer destination) throws IOException {
    await(readAsync(offset, destination));
  }

  /** Calls {@link #writeAsync} and waits for the result. */
  default void write(long offset, ByteBuffer source) throws IOException {
    await(writeAsync(offset, source));
  }

  /** Calls {@link #flushAsync} and waits for the result. */
  default void flush() throws IOException {
    await(flushAsync());
  }

  /** Calls {@link #unmapAsync} and waits for the result. */
  default void unmap(long offset, long length) throws IOException {
    await(unmapAsync(offset, length));
  }

  /**
   * Reports which bytes are mapped (GET LBA STATUS), as one or more runs without gaps. They begin
   * at {@code offset}; the device decides where they end. A device that isn't thin is fully mapped.
   */
  default List<Allocation> allocation(long offset) throws IOException {
    return List.of(new Allocation(offset, sizeBytes() - offset, true));
  }

  /** Logs out. Requests in flight fail. May be called twice. */
  @Override
  void close();

  /** Waits for a request to complete. The wait is bounded, because every request has a deadline. */
  private static void await(CompletableFuture<Void> request) throws IOException {
    try {
      request.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the device", e);
    } catch (ExecutionException e) {
      throw Failures.of(e);
    }
  }
}
