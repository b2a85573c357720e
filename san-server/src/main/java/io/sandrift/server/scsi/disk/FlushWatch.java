package io.sandrift.server.scsi.disk;

import io.sandrift.server.scsi.task.Command;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Observes whether a host's session flushes, and for how long it has been writing into the write
 * cache without a flush or a FUA (force unit access) write. The session's thread notes the
 * commands; any thread may call the other methods.
 */
final class FlushWatch {

  private static final int FUA = 0x08;

  private final LongSupplier nanoClock;
  private boolean hasUnflushed;
  private long firstNanos;
  private volatile long spanNanos;
  private volatile boolean hasFlushed;

  FlushWatch(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  void note(Command command, boolean isUncached) {
    switch (command.operationCode()) {
      case 0x0a -> written(isUncached); // WRITE(6) has no FUA
      case 0x2a, 0xaa, 0x8a, 0x89, 0x8b -> written(isUncached || (command.byteAt(1) & FUA) != 0);
      case 0x35, 0x91 -> {
        hasFlushed = true;
        flushed();
      }
      default -> {}
    }
  }

  /**
   * Whether the session has sent SYNCHRONIZE CACHE. FUA doesn't count, since Windows sends it to
   * disks without a cache too.
   */
  boolean hasFlushed() {
    return hasFlushed;
  }

  /** The host may learn that there is no cache, and stop flushing. */
  void forgetFlushes() {
    hasFlushed = false;
  }

  /** The time from the first write since a flush to the last one. */
  Duration span() {
    return Duration.ofNanos(spanNanos);
  }

  private void written(boolean isDurable) {
    if (isDurable) {
      flushed();
    } else if (hasUnflushed) {
      spanNanos = nanoClock.getAsLong() - firstNanos;
    } else {
      hasUnflushed = true;
      firstNanos = nanoClock.getAsLong();
    }
  }

  private void flushed() {
    if (hasUnflushed) {
      hasUnflushed = false;
      spanNanos = 0;
    }
  }
}
