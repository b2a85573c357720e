package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.BlockRequest;
import org.jspecify.annotations.Nullable;

/** Receives the answer to one request, or its failure. Called on the connection's event loop. */
interface PendingRequest {

  /** Handles the answer, and takes ownership of the frame's data. */
  void answered(AnswerFrame answer);

  /** Handles a frame that reports a failed call. For other requests, that is a protocol error. */
  default void failed(CallFailedFrame failure) {
    cutOff();
    throw new MalformedFrameException("a failed call where none was made");
  }

  /** The connection was lost with the request in flight. */
  void cutOff();

  /** See {@link BlockRequest#isReplicated}. */
  default boolean isReplicated() {
    return false;
  }

  /** The bytes that the request counts against the limit of data in flight. */
  default int cost() {
    return 0;
  }

  /** The expected length of a successful answer's data, if known. */
  default int answerBytes() {
    return 0;
  }

  /** The buffer for the answer's data; null if any buffer will do. */
  default @Nullable ByteBuf destination(int length) {
    return null;
  }
}
