package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.BlockRequest;
import org.jspecify.annotations.Nullable;

/** Receives the answer to one request, or its absence. On the connection's event loop. */
interface PendingRequest {

  /** Takes the frame's data. */
  void answered(AnswerFrame answer);

  /** Only a call may fail so. */
  default void failed(CallFailedFrame failure) {
    cutOff();
    throw new MalformedFrameException("a failed call where none was made");
  }

  /** The connection was lost with the request under way. */
  void cutOff();

  /** See {@link BlockRequest#isReplicated}. */
  default boolean isReplicated() {
    return false;
  }

  /** What it takes of the bytes that may be under way. */
  default int cost() {
    return 0;
  }

  /** How long the answer's data will be, if all goes well and if that is known. */
  default int answerBytes() {
    return 0;
  }

  /** Where the answer's data go; null for anywhere. */
  default @Nullable ByteBuf destination(int length) {
    return null;
  }
}
