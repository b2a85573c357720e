package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.store.PieceHistory;
import org.jspecify.annotations.Nullable;

/**
 * A part of what a join copies for a range.
 *
 * @param piece which of its unit it is about
 * @param history the bytes of a {@link PieceHistory}, borrowed as a {@link Payload}'s are; none if
 *     the whole unit is to be erased
 * @param next where the following part begins; known at the sender only, like {@code bytesSoFar}
 * @param bytesSoFar of this part and those before it
 */
record CopiedPart(int piece, ByteBuf history, @Nullable Place next, int bytesSoFar)
    implements Content {

  static final CopiedPart EMPTY_UNIT = received(0, Unpooled.EMPTY_BUFFER);

  record Place(int piece, PieceHistory.Cursor cursor) {}

  static CopiedPart received(int piece, ByteBuf history) {
    return new CopiedPart(piece, history, null, 0);
  }

  boolean isEmptyUnit() {
    return !history.isReadable();
  }

  @Override
  public boolean isEmpty() {
    return PieceHistory.of(history).isEmpty();
  }

  @Override
  public boolean isLastPart() {
    return next == null;
  }
}
