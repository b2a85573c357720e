package io.sandrift.server.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.layer.LayerKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one step of a copy between stores carries: the histories of neighbouring pieces of a unit.
 * Only the first may go on from an earlier part, and only the last may be unfinished.
 *
 * @param firstPiece its number within the unit
 * @param doubts the blocks that a power cut has left in doubt; no other server is told of them
 */
public record HistoryPart(int firstPiece, List<PieceHistory> pieces, List<Doubt> doubts) {

  /**
   * @param offset in the unit
   * @param sum the block's {@link BlockChecksum}
   */
  public record Doubt(LayerKey layer, int offset, long sum) {}

  /** No part has more pieces (1 MiB). */
  public static final int MOST_PIECES = 16;

  /** Where a part begins. */
  public record Place(int piece, PieceHistory.Cursor cursor) {
    public static Place startOf(int piece) {
      return new Place(piece, PieceHistory.Cursor.FIRST);
    }
  }

  public HistoryPart {
    if (pieces.isEmpty() || pieces.size() > MOST_PIECES) {
      throw new IllegalArgumentException(
          "a part has 1 to " + MOST_PIECES + " pieces, not " + pieces.size());
    }
  }

  public HistoryPart(int firstPiece, List<PieceHistory> pieces) {
    this(firstPiece, pieces, List.of());
  }

  /** The piece behind its last. */
  public int endPiece() {
    return firstPiece + pieces.size();
  }

  /** Where a copy goes on that ends before this piece; null if it is through. */
  public @Nullable Place nextBefore(int end) {
    PieceHistory.Cursor more = pieces.get(pieces.size() - 1).next();
    if (more != null) {
      return new Place(endPiece() - 1, more);
    }
    return endPiece() < end ? Place.startOf(endPiece()) : null;
  }

  /** Whether its last piece has further layers. */
  boolean isUnfinished() {
    return nextBefore(endPiece()) != null;
  }

  public int lengthBytes() {
    return pieces.stream().mapToInt(piece -> piece.bytes().readableBytes()).sum();
  }

  public boolean isEmpty() {
    return pieces.stream().allMatch(PieceHistory::isEmpty);
  }

  /** Whether another copy may have better blocks. */
  public boolean isDamaged() {
    return !doubts.isEmpty() || pieces.stream().anyMatch(PieceHistory::isDamaged);
  }

  /** The same part, in buffers that stay valid until they are released. */
  public HistoryPart retained() {
    return new HistoryPart(
        firstPiece,
        pieces.stream().map(piece -> PieceHistory.of(piece.bytes().retainedSlice())).toList());
  }

  /** The same part, in buffers that need no release. */
  public HistoryPart onHeap() {
    return new HistoryPart(
        firstPiece,
        pieces.stream()
            .map(piece -> ByteBufUtil.getBytes(piece.bytes()))
            .map(bytes -> PieceHistory.of(Unpooled.wrappedBuffer(bytes)))
            .toList(),
        doubts);
  }

  /** All its bytes as one buffer. Releasing that releases the part. */
  public ByteBuf asBuffer() {
    return Unpooled.wrappedUnmodifiableBuffer(
        pieces.stream().map(PieceHistory::bytes).toArray(ByteBuf[]::new));
  }

  public void release() {
    pieces.forEach(piece -> piece.bytes().release());
  }
}
