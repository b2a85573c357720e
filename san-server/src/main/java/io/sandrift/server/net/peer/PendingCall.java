package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBufUtil;
import io.sandrift.server.block.IoStatus;

/**
 * A remote procedure call that was sent to another server and awaits its answer. It passes the
 * answer or the failure to a listener.
 */
record PendingCall(Listener listener) implements PendingRequest {

  /** Receives the call's result. */
  interface Listener {

    void answered(byte[] answer);

    /**
     * @param sentence a readable explanation; may be empty
     */
    void failed(PeerException.Reason reason, String sentence);
  }

  @Override
  public void answered(AnswerFrame answer) {
    byte[] bytes = ByteBufUtil.getBytes(answer.data());
    answer.data().release();
    if (answer.status() == IoStatus.OK) {
      listener.answered(bytes);
    } else {
      listener.failed(PeerException.Reason.FAILED, "the answer is " + answer.status());
    }
  }

  @Override
  public void failed(CallFailedFrame failure) {
    listener.failed(failure.reason(), failure.sentence());
  }

  @Override
  public void cutOff() {
    listener.failed(PeerException.Reason.NO_ANSWER, "the connection was lost");
  }
}
