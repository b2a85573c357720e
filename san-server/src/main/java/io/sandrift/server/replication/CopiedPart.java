package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.store.history.GrainHistory;
import io.sandrift.server.store.history.HistoryPart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One chunk of the data that a resync copies for a range, snapshots included.
 *
 * @param history the data with their snapshot layers, in buffers that are borrowed like the bytes
 *     of a {@link Payload}; a single grain (64 KiB range) without bytes if the whole stripe unit is
 *     to be erased
 * @param next where the following part begins; only the sender knows this and {@code bytesSoFar}
 * @param bytesSoFar the size of this part and those before it
 */
record CopiedPart(HistoryPart history, HistoryPart.@Nullable Place next, int bytesSoFar)
    implements Content {
  static final CopiedPart EMPTY_UNIT =
      received(0, List.of(Unpooled.EMPTY_BUFFER), false, List.of());

  static CopiedPart received(
      int firstGrain,
      List<ByteBuf> grains,
      boolean isCompressed,
      List<HistoryPart.UnverifiedBlock> unverified) {
    return new CopiedPart(
        new HistoryPart(
            firstGrain, grains.stream().map(GrainHistory::of).toList(), unverified, isCompressed),
        null,
        0);
  }

  boolean isEmptyUnit() {
    return history.lengthBytes() == 0;
  }

  @Override
  public boolean isEmpty() {
    return history.isEmpty();
  }

  @Override
  public boolean isDamaged() {
    return history.isDamaged();
  }

  @Override
  public boolean hasUnverified() {
    return !history.doubts().isEmpty();
  }

  @Override
  public boolean isLastPart() {
    return next == null;
  }
}
