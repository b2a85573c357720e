package io.sandrift.server.iscsi.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.iscsi.codec.PduEncoder;
import io.sandrift.iscsi.pdu.TargetPdu;
import io.sandrift.server.net.DataShare;
import io.sandrift.server.net.UnsentData;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends a connection's PDUs in batches: several PDUs share one buffer, and all responses to one
 * batch of received PDUs go out in one system call. Confined to the connection's event loop.
 *
 * <p>A task that has data to send {@linkplain #region reserves a region} of the batch buffer, and
 * the store reads straight into it. Usually the data are there when the read returns, and {@link
 * #commit} makes them part of the batch. Otherwise {@link #detach} leaves the region to the task,
 * which hands it back with {@link #sendDetached} or {@link #dropDetached}, and the batch continues
 * behind it:
 *
 * <pre>
 *   batch  | PDU | PDU | PDU | header ? | data .............. | trailer ? | free ....
 *                            ^ writer index = start of the region
 * </pre>
 *
 * <p>Data that wait, and data that the initiator hasn't read yet, count against the connection's
 * {@linkplain DataShare share} of the server's memory. A {@link Slab} of memory counts in full as
 * long as it has a detached region.
 */
final class Transmitter {

  /** A batch's size: enough for a dozen 4 KiB reads, small enough to be pooled cheaply. */
  private static final int BATCH_BYTES = 64 * 1024;

  /** The memory of a batch, which the regions detached from it share. */
  private static final class Slab {

    private final int bytes;
    private int regions;

    Slab(int bytes) {
      this.bytes = bytes;
    }
  }

  /**
   * A region of a batch buffer that was left to a task; the reference to the buffer is the task's.
   */
  static final class Region {

    private final ByteBuf buffer;
    private final int start;
    private final int dataLength;
    private final Slab slab;

    private Region(ByteBuf buffer, int start, int dataLength, Slab slab) {
      this.buffer = buffer;
      this.start = start;
      this.dataLength = dataLength;
      this.slab = slab;
    }
  }

  private final Channel channel;
  private final DataShare share;
  private final Runnable onMemoryFreed;
  private final UnsentData unsent;
  private final PduEncoder encoder = new PduEncoder();
  private @Nullable ByteBuf batch;

  /** The batch's memory, once a region has been detached from it. */
  private @Nullable Slab slab;

  private boolean isRegionInUse;
  private long detachedBytes;
  private boolean isInReceiveBatch;
  private boolean isFlushScheduled;

  /**
   * @param onMemoryFreed called when the share may have more free memory
   */
  Transmitter(Channel channel, Digests digests, DataShare share, Runnable onMemoryFreed) {
    this.channel = channel;
    this.share = share;
    this.onMemoryFreed = onMemoryFreed;
    this.unsent = new UnsentData(channel, share, onMemoryFreed);
    encoder.setDigests(digests);
  }

  /** Whether the peer keeps up; when not, data wait until the channel says that it does again. */
  boolean isWritable() {
    return channel.isWritable();
  }

  /** Bytes that the peer has not read yet, beyond what makes the channel unwritable at all. */
  long backlog() {
    return channel.isWritable() ? 0 : channel.bytesBeforeWritable();
  }

  /** Bytes written to the channel in this turn, and not yet counted. */
  long uncounted() {
    return unsent.uncounted();
  }

  /** Sends a PDU, copying its data segment, which stays the caller's. */
  void send(TargetPdu pdu) {
    encoder.encode(region(pdu.data().readableBytes()), pdu);
    flushSoon();
  }

  /**
   * Reserves a region of the batch for a PDU with {@code dataLength} bytes of data. It begins at
   * the buffer's writer index; the data belong {@link #headerSize} bytes further on. To be followed
   * by {@link #commit}, {@link #detach}, or nothing at all.
   */
  ByteBuf region(int dataLength) {
    int size = encoder.sizeOf(dataLength);
    ByteBuf current = batch;
    if (current != null && current.writableBytes() < size) {
      if (current.isReadable()) {
        ship();
      } else {
        current.release();
      }
      current = null;
    }
    if (current == null) {
      int capacity = Math.max(BATCH_BYTES, size);
      current = channel.alloc().directBuffer(capacity, capacity);
      batch = current;
      slab = null;
    }
    return current;
  }

  /**
   * Sets whether the region from {@link #region} is being filled: nothing else may go into the
   * batch meanwhile.
   */
  void setRegionInUse(boolean isTaken) {
    isRegionInUse = isTaken;
  }

  /** Whether somebody is filling a region of the batch now. */
  boolean isRegionInUse() {
    return isRegionInUse;
  }

  int headerSize() {
    return encoder.headerSize();
  }

  /**
   * Completes the PDU in the region that {@link #region} gave, its {@code dataLength} bytes of data
   * being there.
   */
  void commit(TargetPdu pdu, int dataLength) {
    ByteBuf current = Objects.requireNonNull(batch);
    int dataStart = encoder.begin(current, pdu, dataLength);
    encoder.end(current, dataStart, dataLength);
    flushSoon();
  }

  /**
   * Hands the caller the region that {@link #region} gave for {@code dataLength} bytes. The batch
   * keeps the rest of the buffer, because reads that wait for other servers are mostly short and
   * numerous.
   */
  Region detach(int dataLength) {
    ByteBuf current = Objects.requireNonNull(batch);
    if (slab == null) {
      slab = new Slab(current.capacity());
    }
    Region region = new Region(current, current.writerIndex(), dataLength, slab);
    detachedBytes += dataLength;
    if (region.slab.regions++ == 0) {
      share.take(region.slab.bytes);
    }
    int end = region.start + encoder.sizeOf(dataLength);
    int rest = current.capacity() - end;
    batch = rest > 0 ? current.retainedSlice(end, rest).clear() : null;
    if (current.isReadable()) {
      write(current.retainedSlice());
    }
    return region;
  }

  /** Sends a PDU whose data came late into a detached region. */
  void sendDetached(Region region, TargetPdu pdu) {
    int start = region.start;
    int dataLength = region.dataLength;
    encoder.writeHeader(region.buffer, start, pdu, dataLength);
    encoder.writeTrailer(region.buffer, start + encoder.headerSize(), dataLength);
    // PDUs already in the batch have smaller StatSNs, and must go first.
    ship();
    write(region.buffer.setIndex(start, start + encoder.sizeOf(dataLength)));
    handedBack(region);
    flushSoon();
  }

  /** Releases a detached region without sending its data. */
  void dropDetached(Region region) {
    region.buffer.release();
    handedBack(region);
    if (batch != null) {
      flushSoon();
    }
  }

  private void handedBack(Region region) {
    detachedBytes -= region.dataLength;
    if (--region.slab.regions == 0) {
      share.giveBack(region.slab.bytes);
      onMemoryFreed.run();
    }
  }

  /** The data bytes of the detached regions that haven't been handed back. */
  long detachedBytes() {
    return detachedBytes;
  }

  /**
   * Called when a batch of received PDUs begins: nothing is flushed until {@link #endReceiveBatch}.
   */
  void beginReceiveBatch() {
    isInReceiveBatch = true;
  }

  boolean isInReceiveBatch() {
    return isInReceiveBatch;
  }

  void endReceiveBatch() {
    isInReceiveBatch = false;
    flush();
  }

  void flush() {
    isFlushScheduled = false;
    ship();
    if (batch != null && !isRegionInUse && (slab == null || slab.regions == 0)) {
      // An idle session would hold the buffer indefinitely. Detached regions keep their own
      // references.
      batch.release();
      batch = null;
    }
    channel.flush();
    unsent.flushed();
    onMemoryFreed.run();
  }

  /** Drops what is not sent. */
  void close() {
    if (batch != null) {
      batch.release();
      batch = null;
    }
  }

  private void flushSoon() {
    if (!isInReceiveBatch && !isFlushScheduled) {
      isFlushScheduled = true;
      channel.eventLoop().execute(this::flush);
    }
  }

  private void ship() {
    ByteBuf current = batch;
    if (current != null && current.isReadable()) {
      batch = null;
      write(current);
    }
  }

  private void write(ByteBuf buffer) {
    channel.write(buffer, channel.voidPromise());
  }
}
