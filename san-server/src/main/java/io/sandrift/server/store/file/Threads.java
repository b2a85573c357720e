package io.sandrift.server.store.file;

/**
 * Joins a thread uninterruptibly. The store never interrupts its threads, since an interrupt would
 * close their files.
 */
public final class Threads {

  private Threads() {}

  public static void join(Thread thread) {
    boolean wasInterrupted = false;
    while (true) {
      try {
        thread.join();
        break;
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
