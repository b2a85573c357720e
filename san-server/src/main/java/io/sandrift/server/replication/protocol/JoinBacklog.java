package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The pieces that a joining replica still lacks, and the order in which they are copied. Pieces
 * that free space go first. If the replica runs out of space, the join stalls ({@link
 * #isStanding}): it keeps its backlog, and retries one piece periodically.
 */
final class JoinBacklog {
  /** The interval between two retries of a stalled join. */
  static final long RETRY = Duration.ofSeconds(2).toNanos();

  /** The next piece to copy. */
  record Next(Range piece, PieceCopier.Mode mode) {}

  private final LocalCopy source;
  private final BitSet pieces = new BitSet();

  /** Pieces that may be empty at the source, and haven't been tried yet. */
  private BitSet mayFree = new BitSet();

  /** Pieces that the joining replica may have already, and that haven't been tried yet. */
  private BitSet mayBeEqual = new BitSet();

  private int nextToFree;
  private int nextToCopy;
  private int underWay;
  private boolean mayHoldTrimmedData;
  private boolean isStanding;
  private long retryAt;

  JoinBacklog(LocalCopy source) {
    this.source = source;
  }

  /**
   * Fills the backlog of a replica that is not in the in-sync set.
   *
   * @param written the pieces that it may have from an earlier join; this object keeps and changes
   *     the bit set
   * @param isNew whether the replica has never been in sync
   */
  void begin(BitSet differing, BitSet written, boolean isNew) {
    BitSet allocated = source.allocated();
    pieces.or(differing);
    mayFree = (BitSet) differing.clone();
    mayFree.andNot(allocated);
    mayBeEqual = written;
    mayBeEqual.and(allocated);
    mayHoldTrimmedData = !isNew;
  }

  void add(Range range) {
    pieces.set(source.pieceAt(range.offset()), source.pieceAt(range.end() - 1) + 1);
  }

  /** Takes the next piece, which is under way until {@link #ended}; null if none is due. */
  @Nullable Next next(long now) {
    for (int piece = mayFree.nextSetBit(nextToFree);
        piece >= 0;
        piece = mayFree.nextSetBit(piece + 1)) {
      if (pieces.get(piece)) {
        Range range = take(piece);
        nextToFree = source.pieceAt(range.end() - 1) + 1;
        return new Next(range, PieceCopier.Mode.IF_EMPTY);
      }
    }
    mayFree.clear();
    if (pieces.isEmpty() || (isStanding && (underWay > 0 || now - retryAt < 0))) {
      return null;
    }
    int piece = pieces.nextSetBit(nextToCopy);
    piece = piece >= 0 ? piece : pieces.nextSetBit(0);
    Range range = take(piece);
    nextToCopy = source.pieceAt(range.end() - 1) + 1;
    boolean isWorthComparing = mayBeEqual.get(piece);
    mayBeEqual.clear(piece);
    return new Next(
        range, isWorthComparing ? PieceCopier.Mode.UNLESS_EQUAL : PieceCopier.Mode.ALWAYS);
  }

  /** Starts a piece ahead of the queue. It counts as in flight until {@link #ended}. */
  Next outOfTurn(Range piece) {
    underWay++;
    return new Next(piece, PieceCopier.Mode.ALWAYS);
  }

  private Range take(int piece) {
    Range range = source.piece(piece);
    pieces.clear(source.pieceAt(range.offset()), source.pieceAt(range.end() - 1) + 1);
    underWay++;
    return range;
  }

  void ended(Next next, PieceCopier.Result result, long now) {
    underWay--;
    if (result == PieceCopier.Result.NO_SPACE) {
      foundNoSpace(next.piece(), now);
    } else if (result != PieceCopier.Result.EQUAL) {
      add(next.piece());
    } else if (isEmpty() || (next.mode() != PieceCopier.Mode.IF_EMPTY && now - retryAt >= 0)) {
      isStanding = false;
    }
  }

  /** The other copy had no space for a range. */
  void foundNoSpace(Range range, long now) {
    add(range);
    isStanding = true;
    retryAt = now + RETRY;
    if (mayHoldTrimmedData) {
      // Only a read can find trimmed pieces inside allocated units. That is expensive, so it is
      // done once, when space has run out.
      mayHoldTrimmedData = false;
      mayFree = (BitSet) pieces.clone();
      nextToFree = 0;
    }
  }

  boolean isStanding() {
    return isStanding;
  }

  int underWay() {
    return underWay;
  }

  boolean isEmpty() {
    return underWay == 0 && pieces.isEmpty();
  }

  int size() {
    return pieces.cardinality() + underWay;
  }
}
