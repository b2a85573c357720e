package io.sandrift.server.iscsi.session;

import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.server.scsi.task.HostKind;
import java.util.concurrent.CompletableFuture;

/**
 * Carries out a session's task management requests (RFC 7143 clause 11.5). A function is complete,
 * and answered, when none of the I/O that it ended is in flight any more. Confined to the session's
 * event loop.
 */
final class TaskManagement {

  private final Session session;
  private final TaskSet tasks;

  TaskManagement(Session session, TaskSet tasks) {
    this.session = session;
    this.tasks = tasks;
  }

  void receive(TaskManagementRequest pdu) {
    switch (pdu.function()) {
      case TaskManagementRequest.ABORT_TASK -> abortTask(pdu);
      case TaskManagementRequest.ABORT_TASK_SET, TaskManagementRequest.CLEAR_TASK_SET -> {
        // The task set belongs to this nexus alone (TST 001b), so clearing it equals aborting
        // it.
        if (pdu.lun() == 0) {
          session.abortAndWaitForAll(() -> answer(pdu, TaskManagementResponse.FUNCTION_COMPLETE));
        } else {
          answer(pdu, TaskManagementResponse.LUN_DOES_NOT_EXIST);
        }
      }
      case TaskManagementRequest.LOGICAL_UNIT_RESET -> {
        if (pdu.lun() == 0) {
          reset(pdu, false);
        } else {
          answer(pdu, TaskManagementResponse.LUN_DOES_NOT_EXIST);
        }
      }
      case TaskManagementRequest.TARGET_WARM_RESET, TaskManagementRequest.TARGET_COLD_RESET ->
          reset(pdu, true);
      case TaskManagementRequest.TASK_REASSIGN ->
          answer(pdu, TaskManagementResponse.REASSIGNMENT_NOT_SUPPORTED);
      default -> answer(pdu, TaskManagementResponse.FUNCTION_NOT_SUPPORTED);
    }
  }

  private void abortTask(TaskManagementRequest pdu) {
    Task task = tasks.get(pdu.referencedTaskTag());
    Task before = session.aborted(pdu.referencedTaskTag());
    if (task == null && before != null && before.command.lun() == pdu.lun()) {
      // The task was ended already, perhaps by another nexus's reset, but still has I/O in
      // flight. Linux takes "no such task" for a failure, and resets in turn.
      before.whenQuiet(() -> answer(pdu, TaskManagementResponse.FUNCTION_COMPLETE));
    } else if (task == null || task.command.lun() != pdu.lun()) {
      // ESXi may reset the target, for all its hosts, when it hears that the task had ended.
      boolean isLateEsxi = task == null && session.nexus().id().hostKind() == HostKind.ESXI;
      answer(
          pdu,
          isLateEsxi
              ? TaskManagementResponse.FUNCTION_COMPLETE
              : TaskManagementResponse.TASK_DOES_NOT_EXIST);
    } else {
      session.abort(task, () -> answer(pdu, TaskManagementResponse.FUNCTION_COMPLETE));
    }
  }

  private void reset(TaskManagementRequest pdu, boolean isTarget) {
    CompletableFuture<Boolean> others = session.device().reset(session.nexus());
    // Abort this session's tasks at once, so that the reset doesn't catch commands sent
    // after it.
    session.abortAndWaitForAll(
        () ->
            others.whenComplete(
                (done, failure) -> {
                  boolean isDone = failure == null && done;
                  if (session.eventLoop().inEventLoop()) {
                    wasReset(pdu, isTarget, isDone);
                  } else {
                    session.eventLoop().execute(() -> wasReset(pdu, isTarget, isDone));
                  }
                }));
  }

  private void wasReset(TaskManagementRequest pdu, boolean isTarget, boolean isDone) {
    answer(
        pdu,
        isDone
            ? TaskManagementResponse.FUNCTION_COMPLETE
            : TaskManagementResponse.FUNCTION_REJECTED);
    if (isTarget && isDone) {
      session.transmitter().flush();
      session
          .owner()
          .targetReset(session, pdu.function() == TaskManagementRequest.TARGET_COLD_RESET);
    }
  }

  private void answer(TaskManagementRequest pdu, int response) {
    if (session.isOpen()) {
      session
          .transmitter()
          .send(
              new TaskManagementResponse(
                  response,
                  pdu.initiatorTaskTag(),
                  session.takeStatSn(),
                  session.window().expCmdSn(),
                  session.window().maxCmdSn()));
    }
  }
}
