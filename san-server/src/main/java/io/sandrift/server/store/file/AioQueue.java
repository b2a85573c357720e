package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Short reads through Linux's asynchronous I/O, for descriptors with O_DIRECT. They land in the
 * queue's own memory, which is never freed. One thread at a time borrows a queue.
 */
public final class AioQueue {
  private static final Logger LOG = LoggerFactory.getLogger(AioQueue.class);

  public static final int MAX_BYTES = 16 << 10;

  private static final int DEPTH = 64;
  private static final int ALIGNMENT = 4096;
  private static final long WAIT_NANOS = 1_000_000;

  // The numbers of the system calls, which the C library doesn't wrap.
  private static final int SETUP = Platform.isIntel() ? 206 : 0;
  private static final int SUBMIT = Platform.isIntel() ? 209 : 2;
  private static final int GET_EVENTS = Platform.isIntel() ? 208 : 4;

  // Where the structures of linux/aio_abi.h lie in the memory, behind the data.
  private static final int IOCB_BYTES = 64;
  private static final int EVENT_BYTES = 32;
  private static final int IOCBS = DEPTH * MAX_BYTES;
  private static final int POINTERS = IOCBS + DEPTH * IOCB_BYTES;
  private static final int EVENTS = POINTERS + DEPTH * Long.BYTES;
  private static final int TIMEOUT = EVENTS + DEPTH * EVENT_BYTES;
  private static final int CONTEXT = TIMEOUT + 2 * Long.BYTES;

  private static final Queue<AioQueue> IDLE = new ConcurrentLinkedQueue<>();

  /** Keeps a queue's memory if its borrower dies while the kernel still reads into it. */
  private static final Queue<AioQueue> ALL = new ConcurrentLinkedQueue<>();

  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private final ByteBuffer memory =
      ByteBuffer.allocateDirect(CONTEXT + 3 * ALIGNMENT)
          .alignedSlice(ALIGNMENT)
          .order(ByteOrder.nativeOrder());
  private final long address = CachedReads.addressOf(memory);
  private final List<Consumer<@Nullable ByteBuffer>> readers =
      new ArrayList<>(Collections.nCopies(DEPTH, bytes -> {}));
  private final Deque<Integer> free = new ArrayDeque<>(IntStream.range(0, DEPTH).boxed().toList());
  private final List<Integer> unsent = new ArrayList<>();

  private AioQueue() {
    memory.putLong(TIMEOUT + Long.BYTES, WAIT_NANOS);
  }

  /** Null if the system has no such calls, or refuses them. */
  public static @Nullable AioQueue borrow() {
    AioQueue queue = IDLE.poll();
    if (queue != null || LinuxFile.DIRECT == 0) {
      return queue;
    }
    try {
      queue = new AioQueue();
      if (Calls.syscall(SETUP, DEPTH, queue.address + CONTEXT, 0, 0, 0) != 0) {
        logOnce("io_setup has failed with errno " + Native.getLastError());
        return null;
      }
      ALL.add(queue);
      return queue;
    } catch (LinkageError | OutOfMemoryError e) {
      logOnce(e.getClass().getSimpleName());
      return null;
    }
  }

  /** It must be empty. */
  public void giveBack() {
    IDLE.add(this);
  }

  public boolean isEmpty() {
    return free.size() == DEPTH;
  }

  public boolean isFull() {
    return free.isEmpty();
  }

  /**
   * Adds a read of whole blocks, which the next {@link #advance} begins.
   *
   * @param then borrows the bytes; gets null if not all could be read
   */
  public void add(int descriptor, long position, int length, Consumer<@Nullable ByteBuffer> then) {
    int place = free.pop();
    int iocb = IOCBS + place * IOCB_BYTES;
    memory
        .putLong(iocb, place) // aio_data
        .putInt(iocb + 20, descriptor) // aio_fildes
        .putLong(iocb + 24, address + (long) place * MAX_BYTES) // aio_buf
        .putLong(iocb + 32, Math.min(length, MAX_BYTES)) // aio_nbytes
        .putLong(iocb + 40, position) // aio_offset
        .putLong(POINTERS + unsent.size() * Long.BYTES, address + iocb);
    readers.set(
        place, bytes -> then.accept(bytes != null && bytes.remaining() == length ? bytes : null));
    unsent.add(place);
  }

  /** Begins the added reads, waits up to a millisecond, and ends those that are done. */
  public void advance() {
    long context = memory.getLong(CONTEXT);
    if (!unsent.isEmpty()) {
      long sent = Calls.syscall(SUBMIT, context, unsent.size(), address + POINTERS, 0, 0);
      if (sent < 0) {
        logOnce("io_submit has failed with errno " + Native.getLastError());
      }
      unsent.subList((int) Math.max(0, sent), unsent.size()).forEach(place -> end(place, -1));
      unsent.clear();
    }
    long done =
        isEmpty()
            ? 0
            : Calls.syscall(GET_EVENTS, context, 1, DEPTH, address + EVENTS, address + TIMEOUT);
    for (int i = 0; i < done; i++) {
      int event = EVENTS + i * EVENT_BYTES;
      end((int) memory.getLong(event), (int) memory.getLong(event + 16)); // data and res
    }
  }

  private void end(int place, int result) {
    readers
        .set(place, bytes -> {})
        .accept(result < 0 ? null : memory.slice(place * MAX_BYTES, result));
    free.push(place);
  }

  private static void logOnce(String reason) {
    if (LOGGED.add(reason)) {
      LOG.info("Uncached reads take a slower way than asynchronous I/O: {}", reason);
    }
  }

  private static final class Calls {
    static {
      Native.register(Calls.class, Platform.C_LIBRARY_NAME);
    }

    static native long syscall(long number, long a, long b, long c, long d, long e);
  }
}
