package io.sandrift.client.jscsi;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceInfo;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.TargetAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockDevice} that uses the jSCSI library as its initiator. One request is in flight at a
 * time, and each has a deadline. jSCSI may hang forever after an error, so its instance and threads
 * are then abandoned, and the next request creates new ones.
 *
 * <p>jSCSI doesn't support redirections, CHAP, digests, flush or unmap. A login with the default
 * engine resolves redirections beforehand; the other features fail with an error that says so.
 */
public final class JscsiBlockDevice implements BlockDevice {

  /** The maximum size of one call to jSCSI, which allocates a buffer for all of it. */
  private static final int CALL_BYTES = 256 * 1024;

  /** A target may ping a session that was idle for longer, and jSCSI fails on a ping. */
  private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final DeviceInfo info;
  private final TargetAddress portal;
  private final InitiatorOptions options;
  private final ExecutorService requests =
      Executors.newSingleThreadExecutor(JscsiBlockDevice::daemon);
  private ExecutorService calls = Executors.newSingleThreadExecutor(JscsiBlockDevice::daemon);
  private org.jscsi.initiator.@Nullable Initiator engine;
  private long usedAtNanos;

  private JscsiBlockDevice(DeviceInfo info, TargetAddress portal, InitiatorOptions options) {
    this.info = info;
    this.portal = portal;
    this.options = options;
  }

  /**
   * Opens a device.
   *
   * @param probe makes the login that finds out where the target is now, and what the device is
   * @throws IOException if the device can't be opened, or not with this engine; the message says
   *     which
   */
  public static BlockDevice open(Initiator probe, DeviceUrl url, InitiatorOptions options)
      throws IOException {
    try {
      Class.forName("org.jscsi.initiator.Initiator");
    } catch (ClassNotFoundException | LinkageError e) {
      throw new IOException(
          "jSCSI is not installed: org.jscsi:initiator and org.jscsi:commons are missing from lib/",
          e);
    }
    if (url.lun() != 0 || url.user() != null || options.chap() != null) {
      throw new IOException(
          "jSCSI reaches only LUN 0, and only without CHAP; use the default engine");
    }
    DeviceInfo info;
    try (BlockDevice probed = probe.open(url)) {
      info = probed.info();
    }
    if (info.sizeBytes() / info.blockBytes() > Integer.MAX_VALUE) {
      throw new IOException(
          "jSCSI counts blocks in 31 bits, and this device has "
              + info.sizeBytes() / info.blockBytes()
              + " of them; use the default engine");
    }
    int colon = info.portal().lastIndexOf(':');
    TargetAddress portal =
        new TargetAddress(
            info.portal().substring(0, colon),
            Integer.parseInt(info.portal().substring(colon + 1)));
    JscsiBlockDevice device = new JscsiBlockDevice(info, portal, options);
    try {
      device.call(device::engine);
    } catch (IOException e) {
      device.close();
      throw e;
    }
    return device;
  }

  @Override
  public long sizeBytes() {
    return info.sizeBytes();
  }

  @Override
  public int blockBytes() {
    return info.blockBytes();
  }

  @Override
  public DeviceInfo info() {
    return info;
  }

  @Override
  public CompletableFuture<Void> readAsync(long offset, ByteBuffer destination) {
    ByteBuffer into = destination.slice();
    return submit(
        offset,
        into.remaining(),
        (at, length) -> {
          ByteBuffer part = ByteBuffer.allocate(length);
          int block = Math.toIntExact((offset + at) / info.blockBytes());
          call(
              () -> {
                engine().read(JscsiConfiguration.TARGET_ID, part, block, length);
                return part;
              });
          part.position(0).limit(length);
          into.slice(at, length).put(part);
        });
  }

  @Override
  public CompletableFuture<Void> writeAsync(long offset, ByteBuffer source) {
    ByteBuffer from = source.slice();
    return submit(
        offset,
        from.remaining(),
        (at, length) -> {
          ByteBuffer part = ByteBuffer.allocate(length).put(from.slice(at, length)).flip();
          int block = Math.toIntExact((offset + at) / info.blockBytes());
          call(
              () -> {
                engine().write(JscsiConfiguration.TARGET_ID, part, block, length);
                return part;
              });
        });
  }

  @Override
  public CompletableFuture<Void> writeDurablyAsync(long offset, ByteBuffer source) {
    return flushAsync();
  }

  @Override
  public CompletableFuture<Void> flushAsync() {
    return CompletableFuture.failedFuture(
        new IOException("jSCSI has no flush; use the default engine for durable writes"));
  }

  @Override
  public CompletableFuture<Void> unmapAsync(long offset, long length) {
    return CompletableFuture.failedFuture(
        new IOException("jSCSI has no unmap; use the default engine"));
  }

  @Override
  public void close() {
    requests.shutdownNow();
    org.jscsi.initiator.Initiator open = engine;
    engine = null;
    if (open != null) {
      try {
        call(
            () -> {
              open.closeSession(JscsiConfiguration.TARGET_ID);
              return open;
            });
      } catch (IOException e) {
        // The target ends the session when the connection is gone.
      }
    }
    calls.shutdownNow();
  }

  private interface Part {
    void run(int at, int length) throws IOException;
  }

  private CompletableFuture<Void> submit(long offset, int length, Part part) {
    if (offset < 0
        || offset > info.sizeBytes() - length
        || offset % blockBytes() != 0
        || length % blockBytes() != 0) {
      throw new IllegalArgumentException(
          length
              + " bytes at "
              + offset
              + " are not whole blocks within the device's "
              + info.sizeBytes()
              + " bytes");
    }
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    requests.execute(
        () -> {
          try {
            for (int at = 0; at < length; at += CALL_BYTES) {
              part.run(at, Math.min(CALL_BYTES, length - at));
            }
            outcome.complete(null);
          } catch (IOException | RuntimeException e) {
            outcome.completeExceptionally(e);
          }
        });
    return outcome;
  }

  /**
   * Returns jSCSI's initiator, after logging in if necessary. Runs on the thread of {@code calls}.
   */
  private org.jscsi.initiator.Initiator engine() throws Exception {
    org.jscsi.initiator.Initiator open = engine;
    if (open != null && System.nanoTime() - usedAtNanos > IDLE_TIMEOUT_NANOS) {
      open.closeSession(JscsiConfiguration.TARGET_ID);
      open = null;
    }
    if (open == null) {
      open =
          new org.jscsi.initiator.Initiator(
              JscsiConfiguration.create(
                  portal.host(),
                  portal.port(),
                  info.targetName(),
                  options.initiatorName().value()));
      open.createSession(JscsiConfiguration.TARGET_ID);
      engine = open;
    }
    usedAtNanos = System.nanoTime();
    return open;
  }

  /**
   * Runs a call to jSCSI with the command timeout, and abandons the jSCSI instance if the call
   * fails.
   */
  private <T> T call(Callable<T> work) throws IOException {
    Future<T> outcome = calls.submit(work);
    try {
      return outcome.get(options.commandTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      abandonEngine();
      throw new IOException("interrupted while waiting for jSCSI", e);
    } catch (TimeoutException e) {
      abandonEngine();
      throw new IOException(
          "no answer from jSCSI within " + options.commandTimeout().toSeconds() + " s", e);
    } catch (ExecutionException e) {
      abandonEngine();
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IOException("jSCSI failed: " + cause, cause);
    }
  }

  private void abandonEngine() {
    engine = null;
    calls.shutdownNow();
    calls = Executors.newSingleThreadExecutor(JscsiBlockDevice::daemon);
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "jscsi");
    thread.setDaemon(true);
    return thread;
  }
}
