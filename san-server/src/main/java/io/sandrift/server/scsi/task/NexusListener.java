package io.sandrift.server.scsi.task;

import java.util.concurrent.CompletableFuture;

/**
 * The callback through which a SCSI device server makes a session abort its tasks. Called on any
 * thread.
 */
public interface NexusListener {

  /**
   * Aborts all tasks of this nexus, after another nexus's reset or preemption. Each task is
   * answered with TASK ABORTED, as the control mode page says (TAS is 1).
   *
   * @return completes when none of their I/O is in flight
   */
  CompletableFuture<Void> abortTasks();
}
