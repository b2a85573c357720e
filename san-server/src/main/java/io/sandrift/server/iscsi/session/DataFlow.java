package io.sandrift.server.iscsi.session;

import io.netty.channel.Channel;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.net.DataShare;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Flow control for one session's data: it keeps the session within its {@linkplain DataShare share}
 * of the server's memory budget. Confined to the session's event loop.
 *
 * <ul>
 *   <li>Reads and R2Ts start only when the share has free memory. Until then the task waits here.
 *   <li>Unsolicited data are limited by the command window, which is sized by the mean amount per
 *       command.
 *   <li>If too much arrives anyway, reading from the socket pauses briefly so that the store can
 *       catch up. Then it resumes, since pings must be answered, and commands whose data don't fit
 *       get TASK SET FULL.
 * </ul>
 */
final class DataFlow {

  /** Interval of checks for memory that other sessions have freed. */
  private static final long POLL_MILLIS = 50;

  /**
   * Longest pause of reading within each {@link #PAUSES_NANOS}, so that pings are still answered.
   */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long PAUSES_NANOS = TimeUnit.MILLISECONDS.toNanos(1200);

  /** Divisor of the moving average of unsolicited bytes per command. */
  private static final int SMOOTHING = 8;

  private final Channel channel;
  private final DataShare share;
  private final Transmitter transmitter;
  private final int depth;

  /** Tasks that wait for memory, oldest first. */
  private final Set<Task> waiting = new LinkedHashSet<>();

  /** Tasks that wait for the channel, the oldest first: one read ends before the next continues. */
  private final Set<Task> stalled = new LinkedHashSet<>();

  private boolean isResumeDue;
  private boolean isChecking;
  private boolean isCheckDue;
  private boolean isPollScheduled;
  private int meanUnsolicited;
  private long pausesSinceNanos;
  private boolean isPaused;
  private boolean isCongested;

  /**
   * @param depth how many commands may be in flight at once
   */
  DataFlow(Channel channel, DataShare share, Digests digests, int depth) {
    this.channel = channel;
    this.share = share;
    this.transmitter = new Transmitter(channel, digests, share, this::checkSoon);
    this.depth = depth;
    this.pausesSinceNanos = now() - PAUSES_NANOS;
  }

  // ---- Solicited data.

  /** How many bytes the task may request now. After 0, {@link Task#proceed} is called later. */
  int grant(Task task, int wanted) {
    int grant = share.allowance(wanted, transmitter.uncounted());
    if (grant == 0 && waiting.add(task) && !isChecking) {
      share.countWait();
      pollLater();
    }
    return grant;
  }

  /** Whether the channel takes a task's data now. If not, the task is resumed later. */
  boolean maySend(Task task) {
    if (transmitter.isWritable()) {
      return true;
    }
    stalled.add(task);
    return false;
  }

  /** Resumes stalled tasks, as far as the channel takes their data. */
  void resumeSoon() {
    if (!stalled.isEmpty() && !isResumeDue && transmitter.isWritable()) {
      isResumeDue = true;
      // Unlike execute, this lets the event loop read its sockets first.
      channel.eventLoop().schedule(FaultHandler.guarded(this::resume), 0, TimeUnit.NANOSECONDS);
    }
  }

  private void resume() {
    isResumeDue = false;
    while (!stalled.isEmpty() && transmitter.isWritable()) {
      Task oldest = stalled.iterator().next();
      oldest.proceed();
      if (transmitter.isWritable()) {
        stalled.remove(oldest);
      }
    }
    transmitter.flush();
  }

  /** Charges requested data to the share. */
  void take(long bytes) {
    share.take(bytes);
  }

  /** Returns bytes to the share. */
  void giveBack(long bytes) {
    share.giveBack(bytes);
    checkSoon();
  }

  /** The task is over. */
  void forget(Task task) {
    if (!stalled.isEmpty()) {
      stalled.remove(task);
    }
    if (!waiting.isEmpty()) {
      waiting.remove(task);
    }
  }

  private void checkSoon() {
    resumeSoon();
    if (!waiting.isEmpty() && !isCheckDue) {
      isCheckDue = true;
      channel.eventLoop().execute(this::resumeWaiting);
    }
    if (isPaused && !share.isOver()) {
      isPaused = false;
      updateReading();
    }
  }

  /** Polls, because other sessions free memory without telling this one. */
  private void pollLater() {
    if (!isPollScheduled) {
      isPollScheduled = true;
      channel
          .eventLoop()
          .schedule(
              FaultHandler.guarded(
                  () -> {
                    isPollScheduled = false;
                    resumeWaiting();
                  }),
              POLL_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  private void resumeWaiting() {
    isCheckDue = false;
    isChecking = true;
    for (int left = waiting.size(); left > 0 && !waiting.isEmpty(); left--) {
      Task next = waiting.iterator().next();
      waiting.remove(next);
      next.proceed();
      if (waiting.contains(next)) {
        break;
      }
    }
    isChecking = false;
    if (!waiting.isEmpty()) {
      pollLater();
    }
  }

  // ---- Unsolicited data.

  /** Records a command's unsolicited bytes. */
  void arrived(int unsolicited) {
    meanUnsolicited += (unsolicited - meanUnsolicited) / SMOOTHING;
  }

  /** How many more commands fit in the share, besides those in flight. */
  int commands(int inFlight) {
    int most = Math.max(0, depth - inFlight);
    if (meanUnsolicited == 0) {
      return most;
    }
    long spare = share.spare();
    if (spare >= (long) meanUnsolicited * most) {
      return most;
    }
    // Always allow one command when idle: its response tells the initiator that the window
    // has reopened.
    return (int) Math.max(spare / meanUnsolicited, inFlight == 0 ? 1 : 0);
  }

  /** Charges unsolicited data that the store has not taken yet. */
  void hold(long bytes) {
    share.take(bytes);
    pauseIfOver();
  }

  /** Charges the data of a blocked task. */
  void park(long bytes) {
    share.park(bytes);
    pauseIfOver();
  }

  /** Returns a blocked task's bytes to the share. */
  void unpark(long bytes) {
    share.unpark(bytes);
    checkSoon();
  }

  /** Whether the share is exceeded and reading can't pause any longer. */
  boolean isFull() {
    return !isPaused && share.isOver();
  }

  private void pauseIfOver() {
    if (isPaused || !share.isOver()) {
      return;
    }
    long now = now();
    if (now - pausesSinceNanos >= PAUSES_NANOS) {
      pausesSinceNanos = now;
    }
    long left = pausesSinceNanos + MAX_PAUSE_NANOS - now;
    if (left > 0) {
      isPaused = true;
      share.countWait();
      updateReading();
      channel
          .eventLoop()
          .schedule(FaultHandler.guarded(this::pauseTooLong), left, TimeUnit.NANOSECONDS);
    }
  }

  private void pauseTooLong() {
    if (isPaused && now() - pausesSinceNanos >= MAX_PAUSE_NANOS) {
      isPaused = false;
      updateReading();
    }
  }

  // ---- Reading.

  Transmitter transmitter() {
    return transmitter;
  }

  /** Whether the initiator leaves so many of our answers unread that nothing more is to be read. */
  void setCongested(boolean congested) {
    isCongested = congested;
    updateReading();
  }

  private void updateReading() {
    boolean reads = !isPaused && !isCongested;
    if (channel.config().isAutoRead() != reads) {
      channel.config().setAutoRead(reads);
    }
  }

  private long now() {
    return channel.eventLoop().ticker().nanoTime();
  }
}
