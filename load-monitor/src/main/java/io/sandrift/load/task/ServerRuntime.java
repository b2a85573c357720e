package io.sandrift.load.task;

import java.util.function.LongSupplier;

/**
 * Gives the parts of a server their background threads and their monotonic clock. A server makes
 * one, and passes it to its parts. Safe for all threads.
 */
public final class ServerRuntime {

  private final LongSupplier nanoTime;

  /** With the system's clock. */
  public ServerRuntime() {
    this(System::nanoTime);
  }

  /** With a clock that a test advances. Workers still wait in real time. */
  public ServerRuntime(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** A new thread for one job, so that a job that hangs blocks no other. The caller closes it. */
  public Worker worker(String name) {
    return worker(name, 1);
  }

  /** New threads for one job, whose tasks may overlap. The caller closes them. */
  public Worker worker(String name, int threads) {
    return new Worker(name, threads);
  }

  /** A new thread for a job whose repeated tasks may run less often while the server lags. */
  public Worker deferrableWorker(String name) {
    return Worker.deferrable(name);
  }

  /** Nanoseconds since an arbitrary moment. Leases need {@link BootClock} instead. */
  public long nanoTime() {
    return nanoTime.getAsLong();
  }
}
