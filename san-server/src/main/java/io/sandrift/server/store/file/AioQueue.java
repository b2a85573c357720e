package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelException;
import io.netty.util.concurrent.FastThreadLocal;
import io.sandrift.server.block.LoopDiskCalls;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of Linux's native asynchronous I/O (io_submit), for descriptors with O_DIRECT. Each event
 * loop thread has its own queue. The thread submits I/O in one of its {@link LoopDiskCalls}, since
 * submitting may block, and the loop completes the I/O when the kernel signals it.
 */
public final class AioQueue {
  private static final Logger LOG = LoggerFactory.getLogger(AioQueue.class);

  public static final int MAX_BYTES = 16 << 10;

  /** A thread that got no queue tries again after this time. */
  public static final Duration RETRY_AFTER = Duration.ofSeconds(10);

  private static final int DEPTH = 128;
  private static final int ALIGNMENT = 4096;
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  // The numbers of the system calls, which the C library doesn't wrap.
  private static final int SETUP = Platform.isIntel() ? 206 : 0;
  private static final int DESTROY = SETUP + 1;
  private static final int SUBMIT = Platform.isIntel() ? 209 : 2;
  private static final int GET_EVENTS = Platform.isIntel() ? 208 : 4;

  /** The result of an access that wasn't begun: -EAGAIN. */
  private static final long REFUSED = -11;

  /** IOCB_CMD_PREAD and IOCB_CMD_PWRITE. */
  private static final short READ = 0;

  private static final short WRITE = 1;

  /** RWF_DSYNC. A drive that has FUA needs no flush for it. */
  private static final int DURABLY = 2;

  /** RWF_NOWAIT: a read fails at once if the cache has newer data, or the file is locked. */
  private static final int WITHOUT_WAITING = 8;

  /** IOCB_FLAG_RESFD. */
  private static final int WITH_SIGNAL = 1;

  // Where the structures of linux/aio_abi.h lie in the memory, which begins with the iocbs.
  private static final int IOCB_BYTES = 64;
  private static final int EVENT_BYTES = 32;
  private static final int POINTERS = DEPTH * IOCB_BYTES;
  private static final int EVENTS = POINTERS + DEPTH * Long.BYTES;
  private static final int NO_TIME = EVENTS + DEPTH * EVENT_BYTES;
  private static final int CONTEXT = NO_TIME + 2 * Long.BYTES;

  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  /** When this thread calls io_setup again. It fails while others use up fs.aio-max-nr. */
  private static final FastThreadLocal<@Nullable Long> RETRY_AT = new FastThreadLocal<>();

  private static final FastThreadLocal<Optional<AioQueue>> OWN =
      new FastThreadLocal<>() {
        @Override
        protected Optional<AioQueue> initialValue() {
          return Optional.ofNullable(open());
        }

        @Override
        protected void onRemoval(Optional<AioQueue> own) {
          own.ifPresent(AioQueue::close);
        }
      };

  /** It keeps the bytes from being collected while the kernel uses them. */
  private record Access(ByteBuffer bytes, LongConsumer then) {}

  private final ByteBuffer memory =
      ByteBuffer.allocateDirect(CONTEXT + Long.BYTES).order(ByteOrder.nativeOrder());
  private final long address = BufferAddress.of(memory);
  private final LoopDiskCalls loop;
  private final int signal;

  /** By their numbers. Guarded by this, since the loop may have got another thread. */
  private final Map<Long, Access> accesses = new HashMap<>();

  // Owned by the queue's thread.
  private long next;
  private int unsent;

  private AioQueue(LoopDiskCalls loop) {
    this.loop = loop;
    this.signal = loop.signal();
  }

  /** Null if this thread drives no loop, or the system has no such calls, or refuses them. */
  public static @Nullable AioQueue ofThisThread() {
    Long retryAt = RETRY_AT.get();
    if (retryAt != null && System.nanoTime() - retryAt >= 0) {
      RETRY_AT.remove();
      OWN.remove();
    }
    return OWN.get().orElse(null);
  }

  private static @Nullable AioQueue open() {
    if (LinuxFile.DIRECT == 0 || !(Thread.currentThread() instanceof LoopDiskCalls loop)) {
      return null;
    }
    try {
      AioQueue queue = new AioQueue(loop);
      if (queue.signal < 0) {
        logOnce("the event loops don't use epoll");
      } else if (Calls.syscall(SETUP, DEPTH, queue.address + CONTEXT, 0, 0, 0) != 0) {
        logOnce("io_setup has failed with errno " + Native.getLastError());
        RETRY_AT.set(System.nanoTime() + RETRY_AFTER.toNanos());
      } else {
        return queue;
      }
    } catch (LinkageError | OutOfMemoryError | ChannelException | RejectedExecutionException e) {
      logOnce(e.getClass().getSimpleName());
    }
    return null;
  }

  /**
   * Adds a read of whole blocks, unless the queue is full. {@link #submit} must follow.
   *
   * @param then borrows the bytes; gets null if not all could be read. It must not block or throw.
   */
  public boolean addRead(
      int descriptor, long position, int length, Consumer<@Nullable ByteBuffer> then) {
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(length + ALIGNMENT);
    ByteBuffer blocks =
        buffer.nioBuffer(0, length + ALIGNMENT).alignedSlice(ALIGNMENT).slice(0, length);
    LongConsumer ended =
        result -> {
          then.accept(result == length ? blocks : null);
          buffer.release();
        };
    boolean isAdded = add(READ, descriptor, position, new Access(blocks, ended));
    if (!isAdded) {
      buffer.release();
    }
    return isAdded;
  }

  /**
   * The same for a durable write of a whole, aligned buffer.
   *
   * @param then gets the number of bytes, or the negative errno
   */
  boolean addDurableWrite(int descriptor, long position, ByteBuffer pages, LongConsumer then) {
    return add(WRITE, descriptor, position, new Access(pages, then));
  }

  private synchronized boolean add(short operation, int descriptor, long position, Access access) {
    if (accesses.size() == DEPTH) {
      return false;
    }
    int iocb = unsent * IOCB_BYTES;
    memory
        .putLong(iocb, next) // aio_data
        .putInt(iocb + 12, operation == READ ? WITHOUT_WAITING : DURABLY) // aio_rw_flags
        .putShort(iocb + 16, operation) // aio_lio_opcode
        .putInt(iocb + 20, descriptor) // aio_fildes
        .putLong(iocb + 24, BufferAddress.of(access.bytes)) // aio_buf
        .putLong(iocb + 32, access.bytes.capacity()) // aio_nbytes
        .putLong(iocb + 40, position) // aio_offset
        .putInt(iocb + 56, WITH_SIGNAL) // aio_flags
        .putInt(iocb + 60, signal) // aio_resfd
        .putLong(POINTERS + unsent++ * Long.BYTES, address + iocb);
    if (accesses.isEmpty()) {
      loop.poll(this::endDone);
    }
    accesses.put(next++, access);
    return true;
  }

  /** Begins what was added. May block, as when the device's queue is full. */
  public void submit() {
    long sent = unsent == 0 ? 0 : call(SUBMIT, unsent, address + POINTERS, 0, 0);
    if (sent < 0) {
      logOnce("io_submit has failed with errno " + Native.getLastError());
    }
    long refused = next - unsent + Math.max(0, sent);
    unsent = 0;
    for (; refused < next; refused++) {
      take(refused).accept(REFUSED);
    }
  }

  private synchronized LongConsumer take(long number) {
    return Objects.requireNonNull(accesses.remove(number)).then;
  }

  /** Ends the accesses that are done, and returns whether others remain. Doesn't wait. */
  private boolean endDone() {
    List<Runnable> ends = new ArrayList<>();
    boolean hasMore;
    synchronized (this) {
      long done =
          accesses.isEmpty() ? 0 : call(GET_EVENTS, 0, DEPTH, address + EVENTS, address + NO_TIME);
      for (int event = EVENTS; done > 0; done--, event += EVENT_BYTES) {
        LongConsumer then = take(memory.getLong(event)); // data
        long result = memory.getLong(event + 16); // res
        ends.add(() -> then.accept(result));
      }
      hasMore = !accesses.isEmpty();
    }
    ends.forEach(Runnable::run);
    return hasMore;
  }

  /** The thread has left its loop, which may have ended too. So it waits for the rest itself. */
  private void close() {
    while (endDone()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    call(DESTROY, 0, 0, 0, 0);
  }

  private long call(int number, long a, long b, long c, long d) {
    return Calls.syscall(number, memory.getLong(CONTEXT), a, b, c, d);
  }

  private static void logOnce(String reason) {
    if (LOGGED.add(reason)) {
      LOG.info(
          "Small writes and uncached reads take a slower path than asynchronous I/O: {}", reason);
    }
  }

  private static final class Calls {
    static {
      // Not libc's own: a preloaded library may replace it, as it may Java's writes.
      Native.register(Calls.class, NativeLibrary.getProcess());
    }

    static native long syscall(long number, long a, long b, long c, long d, long e);
  }
}
