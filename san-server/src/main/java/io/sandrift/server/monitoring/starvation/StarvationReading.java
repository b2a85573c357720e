package io.sandrift.server.monitoring.starvation;

import io.sandrift.load.task.ProcessorLag;

/**
 * A snapshot of the counters that show whether this process is short of processor time or memory.
 * All times are totals in seconds; what the system doesn't report is 0.
 *
 * @param at the time on the monotonic clock
 * @param paused how long the whole process stood still, garbage collection aside
 * @param used the processor time that the process has used
 * @param waits what its threads have waited, which is known even without {@link Stalls}
 */
record StarvationReading(
    double at,
    double paused,
    double used,
    ProcessorLag.Waits waits,
    Throttling throttling,
    Stalls stalls,
    Paging paging) {

  /**
   * The effect of a cgroup's CPU limit.
   *
   * @param periods the length of the scheduler's periods in which the limit was reached
   * @param waited how long threads were stopped, summed over the processors
   */
  record Throttling(double periods, double waited) {
    static final Throttling NONE = new Throttling(0, 0);
  }

  /**
   * The kernel's pressure stall information (PSI).
   *
   * @param cgroup how long all runnable threads of the cgroup waited for a processor
   * @param machine how long some thread of the machine waited for a processor
   * @param memory how long some thread of the cgroup, or else of the machine, waited for memory
   */
  record Stalls(double cgroup, double machine, double memory) {
    static final Stalls NONE = new Stalls(0, 0, 0);
  }

  /**
   * The process's use of swap.
   *
   * @param majorFaults how many pages it had to read back from a disk
   * @param swappedBytes how much of it is in swap now
   */
  record Paging(long majorFaults, long swappedBytes) {
    static final Paging NONE = new Paging(0, 0);
  }
}
