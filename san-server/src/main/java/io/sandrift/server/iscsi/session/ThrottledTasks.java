package io.sandrift.server.iscsi.session;

import io.sandrift.load.fault.FaultHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The queue of a session's throttled reads and writes, which wait for their volume's QoS limit or
 * their {@link FairShare}, oldest first. Confined to the session's event loop.
 *
 * <p>The command window keeps the queue short. Further commands wait at the host, where they take
 * none of this server's memory and run into no command timeout. The connection is still read, so
 * pings, task management and all other commands pass.
 */
final class ThrottledTasks {

  /**
   * After this a command starts whatever the limit says: Linux times out after 30 s. It can happen
   * because an open window can't be taken back, as when a low limit is set under a deep queue.
   */
  static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private static final int COMPARE_AND_WRITE = 0x89;
  private static final int MAX_WAITING = 64;

  /** The window is sized so that waiting writes hold about this much memory. */
  private static final int MAX_HELD_BYTES = 1 << 20;

  private final Session session;
  private final Throttle throttle;
  private final Deque<Task> queue = new ArrayDeque<>();

  /**
   * The last command's size, and how much of it was unsolicited; the next ones are likely alike.
   */
  private long lastBytes;

  private long lastUnsolicited;
  private long countedUntilNanos;

  /** Whether {@link #release} is running or scheduled. */
  private boolean isReleasing;

  ThrottledTasks(Session session, Throttle throttle) {
    this.session = session;
    this.throttle = throttle;
    this.lastUnsolicited = session.parameters().firstBurstLength();
  }

  int size() {
    return queue.size();
  }

  /** For how many more commands the window may open. */
  int freeSlots() {
    long byMemory = Math.max(2, MAX_HELD_BYTES / Math.max(1, lastUnsolicited));
    int most = (int) Math.min(Math.min(MAX_WAITING, byMemory), throttle.maxWaiting(lastBytes));
    return Math.max(0, most - queue.size());
  }

  /** Returns whether the task has to wait; if so, it is started from here when its turn comes. */
  boolean holds(Task task) {
    if (!mayHold(task)) {
      return false;
    }
    lastBytes = bytes(task);
    lastUnsolicited =
        Math.min(task.command.dataOutLength(), session.parameters().firstBurstLength());
    if (queue.isEmpty()) {
      long delay = throttle.delayNanos(lastBytes);
      if (delay == 0) {
        return false;
      }
      if (!isReleasing) {
        releaseAfter(delay);
      }
    }
    countWaiting();
    queue.add(task);
    return true;
  }

  static boolean mayHold(Task task) {
    CommandKind kind = CommandKind.of(task.command.operationCode());
    return (kind == CommandKind.READ || kind == CommandKind.WRITE) && !isHeartbeat(task);
  }

  /** VMFS uses a one-block COMPARE AND WRITE for locks and heartbeats, and allows it only 8 s. */
  private static boolean isHeartbeat(Task task) {
    return task.command.operationCode() == COMPARE_AND_WRITE && task.command.cdb()[13] == 1;
  }

  /** Drops a task that has ended before its turn. */
  void forget(Task task) {
    countWaiting();
    if (queue.peek() == task) {
      throttle.cancel();
    }
    queue.remove(task);
  }

  /** Ends all waiting, and returns the tasks to the caller. */
  List<Task> drain() {
    List<Task> all = List.copyOf(queue);
    all.forEach(this::forget);
    return all;
  }

  private void release() {
    for (Task task = queue.peek(); task != null; task = queue.peek()) {
      long now = countWaiting();
      long delay = throttle.delayNanos(bytes(task));
      if (delay > 0) {
        if (now - task.beganNanos < LONGEST_WAIT.toNanos()) {
          releaseAfter(delay);
          return;
        }
        throttle.cancel();
      }
      queue.remove();
      session.startHeld(task);
    }
    isReleasing = false;
  }

  private void releaseAfter(long nanos) {
    isReleasing = true;
    session.eventLoop().schedule(FaultHandler.guarded(this::release), nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns the time. */
  private long countWaiting() {
    long now = session.eventLoop().ticker().nanoTime();
    session.countHeld(queue.size() * (now - countedUntilNanos));
    countedUntilNanos = now;
    return now;
  }

  private static long bytes(Task task) {
    return task.command.dataInLength() + task.command.dataOutLength();
  }
}
