package io.sandrift.server.block;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets an event loop's thread make disk calls that may block. If a call doesn't return, another
 * thread takes the loop over, so only that call waits for the disk.
 */
public interface LoopDiskCalls {

  /** One call, made after the loop has handled what it has received. */
  interface Call {

    /** May block. It must use nothing that belongs to the loop, and throw nothing. */
    void run();

    /**
     * Called on another thread when the loop continues without waiting for this call. Must not
     * block.
     */
    void leftBehind();

    /** Run on the loop, after {@link #run}. */
    void ended(boolean wasLeftBehind);
  }

  /** Null if the calling thread drives no such loop, or its loop is ending. */
  static @Nullable LoopDiskCalls ofThisThread() {
    return Thread.currentThread() instanceof LoopDiskCalls calls && calls.isOpen() ? calls : null;
  }

  /** Whether it takes calls. */
  boolean isOpen();

  /** Queues a call. Only for this thread itself, while it is open. */
  void add(Call call);

  /** An eventfd that wakes the loop; -1 if it can't have one. Also for use within a call. */
  int signal();

  /**
   * Runs a task after each {@link #signal}, until it returns false. Another thread also runs it
   * occasionally, in case the loop is blocked, so it must not block. Only for use within a call.
   */
  void poll(BooleanSupplier task);
}
