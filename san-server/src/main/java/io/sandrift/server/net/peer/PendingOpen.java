package io.sandrift.server.net.peer;

import io.sandrift.server.block.IoStatus;

/** A request in flight that opens a nexus. */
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
