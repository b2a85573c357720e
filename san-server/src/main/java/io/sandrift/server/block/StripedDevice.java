package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * Presents a volume as one range of bytes. It splits each request at stripe unit boundaries, sends
 * the parts to the units' primaries, and completes the request when all parts have completed. Safe
 * for all threads; completions and buffers obey the rules of {@link BlockRequest} and {@link
 * IoCompletion}.
 *
 * <p>All ranges must lie within {@link #length}. The caller checks that, since it must report the
 * error to the initiator.
 */
public final class StripedDevice {

  private final StripeLayout layout;
  private final Stage stage;
  private final boolean isReadOnly;

  /** In bytes; shared by all that see the volume. */
  private final AtomicLong length;

  /**
   * @param length in bytes
   * @param stage the first stage that requests pass through
   */
  public StripedDevice(StripeLayout layout, long length, Stage stage) {
    this(layout, new AtomicLong(length), stage, false);
  }

  private StripedDevice(StripeLayout layout, AtomicLong length, Stage stage, boolean isReadOnly) {
    this.layout = layout;
    this.length = length;
    this.stage = stage;
    this.isReadOnly = isReadOnly;
  }

  /** A device whose data is accessible only through {@link #by}. */
  public static StripedDevice unrouted(StripeLayout layout, long length) {
    return new StripedDevice(layout, length, request -> request.end(IoStatus.UNAVAILABLE));
  }

  /** The same volume through another stage. It grows when this device grows. */
  public StripedDevice by(Stage other) {
    return new StripedDevice(layout, length, other, isReadOnly);
  }

  /** The same volume for one command or job that writes and flushes; see {@link FlushCheck}. */
  public StripedDevice checkingFlushes() {
    return new StripedDevice(layout, length, new FlushCheck(stage, layout), isReadOnly);
  }

  /** A read-only view of this device. */
  public StripedDevice readOnly() {
    return new StripedDevice(layout, length, stage, true);
  }

  /** See {@link Stage#abandon}. */
  public void abandon() {
    stage.abandon();
  }

  /** See {@link Stage#sizeWasRead}. */
  public void sizeWasRead() {
    stage.sizeWasRead();
  }

  /**
   * Whether the device is read-only. The caller must then reject changes itself, and report the
   * error to the initiator.
   */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /** The volume's length in bytes. */
  public long length() {
    return length.get();
  }

  public int unitBytes() {
    return layout.unitBytes();
  }

  /** Makes the volume longer; what is added reads as zeros. */
  public void grow(long newLength) {
    long before = length.get();
    if (newLength < before) {
      throw new IllegalArgumentException(
          "a volume of " + before + " bytes can't shrink to " + newLength);
    }
    length.set(newLength);
  }

  /** Reads {@code size} bytes at {@code offset} into {@code destination} at {@code index}. */
  public void read(long offset, ByteBuf destination, int index, int size, IoCompletion completion) {
    submit(Operation.READ, offset, size, destination, index, completion);
  }

  /** As {@link #read}, for a caller that can handle {@link IoStatus#BUFFER_LOST}. */
  public void readInPlace(
      long offset, ByteBuf destination, int index, int size, IoCompletion completion) {
    if (layout.lengthInUnit(offset, size) < size) {
      read(offset, destination, index, size, completion);
      return;
    }
    BlockRequest read = request(Operation.READ, offset, destination, index, size, completion);
    read.allowLossOfBuffer();
    stage.submit(read);
  }

  private BlockRequest request(
      Operation operation, long offset, ByteBuf buffer, int index, int size, EndListener asker) {
    return new BlockRequest(
        operation, layout.unitOf(offset), layout.offsetInUnit(offset), buffer, index, size, asker);
  }

  /** Writes {@code size} bytes of {@code source} at {@code index} to {@code offset}. */
  public void write(long offset, ByteBuf source, int index, int size, IoCompletion completion) {
    submit(Operation.WRITE, offset, size, source, index, completion);
  }

  /** Writes, and makes that durable. Within one stripe unit, it mostly needs no flush for that. */
  public void writeDurably(
      long offset, ByteBuf source, int index, int size, IoCompletion completion) {
    IoCompletion flush =
        status -> {
          if (status == IoStatus.OK) {
            flush(offset, size, completion);
          } else {
            completion.done(status);
          }
        };
    if (layout.lengthInUnit(offset, size) < size) {
      write(offset, source, index, size, flush);
      return;
    }
    BlockRequest write =
        request(
            Operation.WRITE,
            offset,
            source,
            index,
            size,
            (same, status) -> (same.isDurable() ? completion : flush).done(status));
    write.setWantsDurability(true);
    stage.submit(write);
  }

  /**
   * Makes {@code size} bytes at {@code offset} read as zeros, and gives back the units that it
   * covers whole. Goes from unit to unit: the caller bounds the size, so that it doesn't take the
   * thread for long.
   */
  public void zero(long offset, long size, IoCompletion completion) {
    submit(Operation.ZERO, offset, size, Unpooled.EMPTY_BUFFER, 0, completion);
  }

  /**
   * Compares {@code size} bytes with {@code source} at {@code index}, and writes the {@code size}
   * bytes behind if equal.
   *
   * @param size does not reach beyond the stripe unit of {@code offset}
   * @param listener finds in the request {@linkplain BlockRequest#mismatchOffset where} they differ
   */
  public void compareAndWrite(
      long offset, ByteBuf source, int index, int size, EndListener listener) {
    stage.submit(request(Operation.COMPARE_AND_WRITE, offset, source, index, size, listener));
  }

  /** Replaces each byte by its OR with {@code source}'s; atomic within each unit. */
  public void or(long offset, ByteBuf source, int index, int size, IoCompletion completion) {
    submit(Operation.OR, offset, size, source, index, completion);
  }

  /**
   * Finds whether the byte at {@code offset} is allocated, and how many from there on are alike;
   * the search has a bound.
   */
  public void allocation(long offset, RunListener listener) {
    allocations(offset, length() - offset, (status, runs) -> listener.done(status, runs.next()));
  }

  /** As {@link #allocation}, within a range, and with all the runs that the search has found. */
  public void allocations(
      long offset, long size, BiConsumer<IoStatus, Iterator<AllocationRun>> listener) {
    long unit = layout.unitOf(offset);
    long end = offset + size;
    int units =
        (int) Math.min(BlockRequest.MAX_ALLOCATION_UNITS, layout.unitOf(end - 1) - unit + 1);
    stage.submit(
        new BlockRequest(
            Operation.ALLOCATION,
            unit,
            0,
            units,
            (request, status) -> {
              long stop = Math.min(end, (unit + units) * layout.unitBytes());
              listener.accept(status, runs(request.allocated(), offset, stop));
            }));
  }

  /**
   * @param allocated has a bit for each unit, from that of {@code offset} on
   */
  private Iterator<AllocationRun> runs(BitSet allocated, long offset, long end) {
    long first = layout.unitOf(offset);
    return new Iterator<>() {
      private long at = offset;

      @Override
      public boolean hasNext() {
        return at < end;
      }

      @Override
      public AllocationRun next() {
        long from = at;
        int bit = Math.toIntExact(layout.unitOf(from) - first);
        int other = allocated.get(bit) ? allocated.nextClearBit(bit) : allocated.nextSetBit(bit);
        at = other < 0 ? end : Math.min(end, (first + other) * layout.unitBytes());
        return new AllocationRun(allocated.get(bit), at - from);
      }
    };
  }

  /** Receives what {@link #allocation} found; the rules of {@link IoCompletion} hold. */
  @FunctionalInterface
  public interface RunListener {
    /**
     * @param run valid only if the status is OK
     */
    void done(IoStatus status, AllocationRun run);
  }

  /** Makes durable all that was completed before this call. */
  public void flush(IoCompletion completion) {
    stage.submit(new BlockRequest(Operation.FLUSH, 0, 0, layout.partitions(), completion));
  }

  /**
   * Makes completed writes durable at the primaries of the range.
   *
   * @param size 1 or more
   */
  public void flush(long offset, long size, IoCompletion completion) {
    long first = layout.unitOf(offset);
    // This many consecutive units cover all partitions.
    int units = (int) Math.min(layout.partitions(), layout.unitOf(offset + size - 1) - first + 1);
    stage.submit(new BlockRequest(Operation.FLUSH, first, 0, units, completion));
  }

  /** Asks for each unit's part of a range. */
  private void submit(
      Operation operation,
      long offset,
      long size,
      ByteBuf buffer,
      int index,
      IoCompletion completion) {
    long parts = layout.unitOf(offset + size - 1) - layout.unitOf(offset) + 1;
    IoCompletion ended = parts == 1 ? completion : new Join(Math.toIntExact(parts), completion);
    for (long done = 0; done < size; ) {
      long from = offset + done;
      int length = layout.lengthInUnit(from, size - done);
      stage.submit(request(operation, from, buffer, index + (int) done, length, ended));
      done += length;
    }
  }

  /** Completes a request when all its parts have; the first failure is the request's. */
  private static final class Join implements IoCompletion {

    private final AtomicInteger remaining;
    private final AtomicReference<IoStatus> outcome = new AtomicReference<>(IoStatus.OK);
    private final IoCompletion whole;

    Join(int parts, IoCompletion whole) {
      this.remaining = new AtomicInteger(parts);
      this.whole = whole;
    }

    @Override
    public void done(IoStatus status) {
      if (status != IoStatus.OK) {
        outcome.compareAndSet(IoStatus.OK, status);
      }
      if (remaining.decrementAndGet() == 0) {
        whole.done(Objects.requireNonNull(outcome.get()));
      }
    }
  }
}
