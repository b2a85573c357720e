package io.sandrift.server.net.peer;

import io.sandrift.server.block.IoStatus;

/**
 * A request to open a nexus (a host session) at another server, which awaits its answer. It passes
 * the status and the nexus's handle to a listener.
 */
record PendingOpen(Listener listener) implements PendingRequest {

  /** Receives the result of the opening. */
  interface Listener {

    /**
     * @param handle the nexus's handle, if the opening succeeded
     */
    void done(IoStatus status, int handle);
  }

  @Override
  public void answered(AnswerFrame answer) {
    answer.data().release();
    listener.done(answer.status(), answer.handle());
  }

  @Override
  public void cutOff() {
    listener.done(IoStatus.CUT_OFF, 0);
  }
}
