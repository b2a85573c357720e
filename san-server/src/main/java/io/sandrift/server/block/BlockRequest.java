package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionMap;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * One block I/O request, such as a read, a write or a flush, on a volume's stripe units. It passes
 * from {@linkplain Stage stage} to stage and from server to server, and returns with its result.
 * One thread at a time owns it.
 *
 * <p>Addresses are a stripe unit's index in the volume and an offset in bytes within that unit.
 * Bytes never written, or zeroed, read as zeros. Overlapping concurrent requests take effect in
 * some order, each byte from one of them.
 *
 * <p>The buffer is borrowed: the caller keeps it unchanged and retained until the request ends,
 * then releases it. Its reader and writer indices are neither used nor moved.
 */
public class BlockRequest {

  /** The maximum number of stripe units that one ALLOCATION asks about. */
  public static final int MAX_ALLOCATION_UNITS = 4096;

  /** The longest WRITE that a write log takes. Writing longer ones twice would cost too much. */
  public static final int MAX_LOGGED_BYTES = 64 << 10;

  /** See {@link #deadlineNanos}. */
  public static final long NO_DEADLINE = Long.MIN_VALUE;

  /** The kind of request. */
  public enum Operation {
    /** Reads into the buffer. */
    READ,
    /** Writes from the buffer; allocates the extent if it must. */
    WRITE,
    /**
     * Makes the range read as zeros and gives back what space it can: a whole unit's extent is
     * freed; part of one is filled with zeros.
     */
    ZERO,
    /**
     * Compares with the buffer, and, if all is equal, writes as many bytes that follow there.
     * Atomic to every other request.
     */
    COMPARE_AND_WRITE,
    /** Replaces each byte by its bitwise OR with the buffer's. Atomic to every other request. */
    OR,
    /**
     * Makes all completed writes durable at the primaries of the given units; it may flush more.
     */
    FLUSH,
    /** Reports which units have an extent. A unit without one reads as zeros and takes no space. */
    ALLOCATION;

    /** Whether it changes bytes. */
    public boolean isChange() {
      return this != READ && concernsBytes();
    }

    /** Whether doing it twice in a row is the same as doing it once. */
    public boolean isRepeatable() {
      return this != COMPARE_AND_WRITE;
    }

    /**
     * False for FLUSH and ALLOCATION, which go to several primaries instead of addressing bytes in
     * one partition.
     */
    public boolean concernsBytes() {
      return this != FLUSH && this != ALLOCATION;
    }

    /** How many bytes of the buffer are sent to the primary. */
    public int bytesOut(int length) {
      return switch (this) {
        case WRITE, OR -> length;
        case COMPARE_AND_WRITE -> 2 * length;
        case READ, ZERO, FLUSH, ALLOCATION -> 0;
      };
    }
  }

  private final Operation operation;
  private final long unit;
  private final int offset;
  private ByteBuf buffer;
  private final int index;
  private final int length;
  private boolean isReplicated;
  private boolean isAtSecondary;
  private long epoch;
  private @Nullable PartitionMap routedBy;
  private long viewNumber;
  private long deadlineNanos = NO_DEADLINE;
  private boolean isLate;
  private boolean wantsDurability;
  private boolean isDurable;
  private boolean mayLoseBuffer;
  private boolean reportsUnverified;
  private View view = View.PLAIN;
  private @Nullable NexusGate nexus;
  private @Nullable RetryToken retryToken;
  private int mismatchOffset;
  private @Nullable BitSet allocated;

  /**
   * The end listeners, notified in reverse order of registration; the original caller comes last.
   */
  private EndListener[] endListeners = new EndListener[8];

  private int listeners;

  /**
   * @param unit the stripe unit; for FLUSH and ALLOCATION, the first one
   * @param offset the byte offset in the unit
   * @param buffer the data to write, or space for the data read; empty if the operation has no data
   * @param index where the data begin in the buffer
   * @param length the length of the range in bytes; for FLUSH and ALLOCATION, in units
   * @param caller is notified when the request ends
   */
  public BlockRequest(
      Operation operation,
      long unit,
      int offset,
      ByteBuf buffer,
      int index,
      int length,
      EndListener caller) {
    this.operation = operation;
    this.unit = unit;
    this.offset = offset;
    this.buffer = buffer;
    this.index = index;
    this.length = length;
    onEnd(caller);
  }

  /** A request without data of its own: ZERO, FLUSH or ALLOCATION. */
  public BlockRequest(Operation operation, long unit, int offset, int length, EndListener caller) {
    this(operation, unit, offset, Unpooled.EMPTY_BUFFER, 0, length, caller);
  }

  public final Operation operation() {
    return operation;
  }

  public final long unit() {
    return unit;
  }

  public final int offset() {
    return offset;
  }

  public final ByteBuf buffer() {
    return buffer;
  }

  /**
   * Called before the request continues on another thread, while this thread may still use the
   * buffer for other requests.
   */
  public final void leaveThread() {
    buffer = buffer.duplicate();
  }

  public final int index() {
    return index;
  }

  public final int length() {
    return length;
  }

  /** How many bytes of the buffer are sent to the primary. */
  public final int bytesOut() {
    return operation.bytesOut(length);
  }

  /**
   * The epoch of the partition's entry in the map that the request was routed by. For FLUSH and
   * ALLOCATION, which concern all partitions of a primary, it is the version of that map.
   */
  public final long epoch() {
    return epoch;
  }

  /** Set before each attempt. */
  public final void setEpoch(long epoch) {
    this.epoch = epoch;
  }

  /** The map of the attempt that took effect; null without a {@link Route}. Not sent to peers. */
  final @Nullable PartitionMap routedBy() {
    return routedBy;
  }

  final void setRoutedBy(PartitionMap map) {
    routedBy = map;
  }

  /**
   * The time, by this server's {@link DeadlineClock}, from which a change must not begin, since its
   * host may have timed it out. {@link #NO_DEADLINE} for all other requests.
   */
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  /** Set before each attempt. */
  public final void setDeadlineNanos(long deadlineNanos) {
    this.deadlineNanos = deadlineNanos;
  }

  /** Whether this server's {@link DeadlineGate} has refused the attempt. Not sent to peers. */
  final boolean isLate() {
    return isLate;
  }

  final void setLate(boolean late) {
    isLate = late;
  }

  /** The number of the branch or snapshot point that the request's nexus has logged in to. */
  public final long viewNumber() {
    return viewNumber;
  }

  public final void setViewNumber(long viewNumber) {
    this.viewNumber = viewNumber;
  }

  /** The view of the lineage that the request reads and writes, as the primary has decided. */
  public final View view() {
    return view;
  }

  public final void setView(View view) {
    this.view = view;
  }

  /** Null unless it is a COMPARE AND WRITE to a replicated partition. */
  public final @Nullable RetryToken retryToken() {
    return retryToken;
  }

  public final void setRetryToken(@Nullable RetryToken retryToken) {
    this.retryToken = retryToken;
  }

  /**
   * The gate through which the request's nexus entered this server, at one epoch. Null before that,
   * and for a server's requests to its own store.
   */
  public final @Nullable NexusGate nexus() {
    return nexus;
  }

  final void setNexus(NexusGate nexus) {
    this.nexus = nexus;
  }

  /** Whether the replicas may log or sync this WRITE at once, since a flush would follow it. */
  public final boolean wantsDurability() {
    return wantsDurability;
  }

  public final void setWantsDurability(boolean wants) {
    wantsDurability = wants;
  }

  /** Whether the caller of a READ can handle {@link IoStatus#BUFFER_LOST}, which saves a copy. */
  public final boolean mayLoseBuffer() {
    return mayLoseBuffer;
  }

  public final void allowLossOfBuffer() {
    mayLoseBuffer = true;
  }

  // ---- The answer.

  /** With OK, whether the replicas have logged or synced this WRITE. Otherwise it needs a flush. */
  public final boolean isDurable() {
    return isDurable;
  }

  /** Cleared before each attempt. */
  public final void setDurable(boolean durable) {
    isDurable = durable;
  }

  /**
   * With MISCOMPARE, the offset in bytes, from the start of the compared range, of the first byte
   * that differed.
   */
  public final int mismatchOffset() {
    return mismatchOffset;
  }

  /** Set before {@link #end} with MISCOMPARE. */
  public final void setMismatchOffset(int offset) {
    mismatchOffset = offset;
  }

  /** With OK, the answer to ALLOCATION: a bit for each unit, the first one's at 0. */
  public final BitSet allocated() {
    return allocated == null ? new BitSet(0) : allocated;
  }

  /** Set before {@link #end} of an ALLOCATION that succeeded. */
  public final void setAllocated(BitSet allocated) {
    this.allocated = allocated;
  }

  /**
   * Adds an end listener, which is called once, before those added earlier. They are notified when
   * this listener ends the request in turn.
   */
  public final void onEnd(EndListener listener) {
    if (listeners == endListeners.length) {
      endListeners = Arrays.copyOf(endListeners, 2 * listeners);
    }
    endListeners[listeners] = listener;
    listeners++;
  }

  /**
   * Returns the request to the most recently added end listener. May run on any thread, even before
   * {@link Stage#submit} returns. The caller must not use the request afterwards.
   */
  public final void end(IoStatus status) {
    listeners--;
    endListeners[listeners].ended(this, status);
  }

  /** Whether this attempt at a READ goes to this server's secondary replica. Not sent to peers. */
  public final boolean isAtSecondary() {
    return isAtSecondary;
  }

  final void setAtSecondary(boolean atSecondary) {
    isAtSecondary = atSecondary;
  }

  /** Whether the partition is replicated, so that its primary may fail over. Not sent to peers. */
  public final boolean isReplicated() {
    return isReplicated;
  }

  public final void setReplicated(boolean replicated) {
    isReplicated = replicated;
  }

  /**
   * Whether a read of a block that is unverified since a power cut ends with MEDIUM_ERROR, so that
   * the caller can try other replicas. Otherwise the store decides by itself.
   */
  public final boolean reportsUnverified() {
    return reportsUnverified;
  }

  public final void setReportsUnverified(boolean reports) {
    reportsUnverified = reports;
  }
}
