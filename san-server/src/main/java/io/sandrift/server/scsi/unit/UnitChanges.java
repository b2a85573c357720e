package io.sandrift.server.scsi.unit;

/**
 * Applies changes of a logical unit's shared SCSI state at all of its servers. Safe to call from
 * any thread.
 */
public interface UnitChanges {

  /**
   * Makes a change without blocking. The listener is called exactly once, on any thread: when no
   * server uses the previous state any more, or with {@link Outcome.Busy}.
   *
   * @param <R> the change's result
   */
  <R> void submit(SharedUnit unit, UnitChange<R> change, Listener<R> listener);

  /** Receives the end of a change. */
  @FunctionalInterface
  interface Listener<R> {
    void done(Outcome<R> outcome);
  }

  /** How a change ended. */
  sealed interface Outcome<R> {
    /** The change is in force on all servers, or nothing had to change. */
    record Made<R>(R answer) implements Outcome<R> {}

    /**
     * The servers can't agree now: there are too many concurrent changes, or a server or ZooKeeper
     * can't be reached. Either nothing has changed, or the change isn't known to be in force on all
     * servers yet.
     */
    record Busy<R>() implements Outcome<R> {}
  }
}
