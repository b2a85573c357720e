package io.sandrift.server.store.dispatch;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.volume.catalog.VolumeId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a store's I/O on the calling thread, which saves the hand-off to a thread pool. Safe for all
 * threads.
 *
 * <p>An isolated store (one whose hung disk must not stop any event loop) does that only through
 * {@link LoopDiskCalls}, which a loop can abandon. While a loop has abandoned a hung call of this
 * store, all of the store's I/O goes to the store's own threads.
 *
 * <p>See docs/decisions/0002-io-on-the-event-loop.md.
 */
public final class InlineIo {
  private static final Logger LOG = LoggerFactory.getLogger(InlineIo.class);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final boolean isIsolated;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger leftBehind = new AtomicInteger();
  private volatile boolean isClosed;

  InlineIo(boolean isIsolated) {
    this.isIsolated = isIsolated;
  }

  /**
   * Tries I/O that the page cache is likely to answer.
   *
   * @param work gives null if it would have to wait
   * @param then gets null if one of the store's threads has to do it
   */
  public void attempt(
      VolumeId volume, Supplier<@Nullable IoStatus> work, Consumer<@Nullable IoStatus> then) {
    if (isIsolated) {
      attemptOnLoop(volume, work, then);
    } else {
      then.accept(guarded(volume, work));
    }
  }

  /** The same as on an isolated store: only a loop tries it, between two iterations. */
  public void attemptOnLoop(
      Object subject, Supplier<@Nullable IoStatus> work, Consumer<@Nullable IoStatus> then) {
    Call call = new Call(() -> guarded(subject, work), then);
    LoopDiskCalls loop = LoopDiskCalls.ofThisThread();
    if (loop == null) {
      call.ended(false);
    } else {
      loop.add(call);
    }
  }

  /**
   * Has the calling loop make a call that may block, between two iterations.
   *
   * @param otherwise runs instead on other threads, and while a loop waits for this disk
   */
  public void callOnLoop(Object subject, Runnable call, Runnable otherwise) {
    attemptOnLoop(
        subject,
        () -> {
          call.run();
          return IoStatus.OK;
        },
        status -> {
          if (status == null) {
            otherwise.run();
          }
        });
  }

  /** Turns a bug into a failed request, since each request must end. */
  public static @Nullable IoStatus guarded(Object subject, Supplier<@Nullable IoStatus> work) {
    try {
      return work.get();
    } catch (RuntimeException | Error e) {
      if (!FaultHandler.reportIfBug("An I/O of " + subject, e)) {
        LOG.error("An I/O of {} has failed; check the disk", subject, e);
      }
      return IoStatus.MEDIUM_ERROR;
    }
  }

  /**
   * Lets no more work begin, and waits for the work in flight. Returns false if some hasn't ended.
   */
  public boolean close(long timeoutSeconds) {
    isClosed = true;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    while (inFlight.get() > 0 && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return inFlight.get() == 0;
  }

  private final class Call implements LoopDiskCalls.Call {
    private final Supplier<@Nullable IoStatus> work;
    private final Consumer<@Nullable IoStatus> then;
    private @Nullable IoStatus status;

    Call(Supplier<@Nullable IoStatus> work, Consumer<@Nullable IoStatus> then) {

      this.work = work;
      this.then = then;
    }

    @Override
    public void run() {
      inFlight.incrementAndGet();
      if (!isClosed && leftBehind.get() <= 0) {
        status = work.get();
      }
      inFlight.decrementAndGet();
    }

    @Override
    public void leftBehind() {
      leftBehind.incrementAndGet();
    }

    @Override
    public void ended(boolean wasLeftBehind) {
      if (wasLeftBehind) {
        leftBehind.decrementAndGet();
      }
      then.accept(status);
    }
  }
}
