package io.sandrift.server.block;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of an event loop that may call a disk. If a call doesn't return, another thread takes
 * the loop over, so only that call waits for the disk.
 */
public interface LoopCalls {

  /** One call, made after the loop has handled what it has received. */
  interface Call {

    /** May block. It must use nothing that belongs to the loop, and throw nothing. */
    void run();

    /** Told on another thread that the loop goes on without this call. Must not block. */
    void leftBehind();

    /** Run on the loop, after {@link #run}. */
    void ended(boolean wasLeftBehind);
  }

  /** Null if the calling thread drives no such loop, or its loop is ending. */
  static @Nullable LoopCalls ofThisThread() {
    return Thread.currentThread() instanceof LoopCalls calls && calls.isOpen() ? calls : null;
  }

  /** Whether it takes calls. */
  boolean isOpen();

  /** Queues a call. Only for this thread itself, while it is open. */
  void add(Call call);

  /**
   * Has the loop call a listener each time that an eventfd is signalled, until it returns false.
   * Also for use within a call.
   *
   * @return the eventfd; -1 if the loop can't watch one
   */
  int onSignal(BooleanSupplier listener);
}
