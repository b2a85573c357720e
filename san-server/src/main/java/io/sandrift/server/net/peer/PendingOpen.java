package io.sandrift.server.net.peer;

import io.sandrift.server.block.IoStatus;

/** The opening of a nexus under way. */
record PendingOpen(Listener listener) implements PendingRequest {

  /** Receives its end. */
  interface Listener {

    /**
     * @param handle of the nexus, if all went well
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
