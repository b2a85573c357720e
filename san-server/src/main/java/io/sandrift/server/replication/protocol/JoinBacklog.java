package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The pieces that another copy still lacks, and the order in which it gets them. Pieces that free
 * space go first. A copy that runs out of space keeps its backlog: the join <em>stands</em>, and
 * tries one piece now and then.
 */
final class JoinBacklog {
  /** Between two attempts of a join that stands. */
  static final long RETRY = Duration.ofSeconds(2).toNanos();

  /** A piece whose turn has come. */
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
   * Begins the backlog of a replica that is out of the set.
   *
   * @param written the pieces that it may have got from an earlier join; taken over
   * @param isNew whether it has never been in sync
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

  /** A piece that doesn't wait for its turn, and is under way until {@link #ended}. */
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
      // Only a read finds the trimmed pieces of allocated units, so this is done once, and late.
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
