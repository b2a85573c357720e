package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.util.internal.PlatformDependent;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one socket receives messages into, each a header and its data. It aims at few
 * system calls and no copies. Confined to the connection's event loop.
 *
 * <p>Messages in a row mostly have the same length. So a buffer is cut to end behind a header, and
 * data that have come in part are completed where they lie:
 *
 * <pre>
 * | header | data | header | da.. | ...... | .... | ...... |
 *                              ^ the next receive goes on here
 * </pre>
 *
 * <p>Data that wait keep their whole buffer alive. So buffers follow what lately came in one
 * receive, and stay short while memory is scarce.
 */
public final class ReceiveBuffers {
  /** With less room than this, a copy costs less than a receive of its own. */
  private static final int LEAST_ROOM = 16 * 1024;

  private static final int CACHE_LINE = 64;
  private static final int MOST_BYTES_WHEN_SCARCE = 64 * 1024;

  /** Memory is scarce once the pool has taken this much. */
  private static final long SCARCE_BYTES = PlatformDependent.maxDirectMemory() / 8;

  /** After so many receives that fill a quarter at most, buffers become shorter. */
  private static final int SHORT_RECEIVES = 16;

  /**
   * How many bytes of a buffer each byte of data may keep alive, at least while memory is scarce.
   */
  private static final int MOST_HELD_RATIO = 16;

  private final int leastBytes;
  private int batchBytes;
  private int shortReceives;

  /** What the socket was given last; only compared. */
  private @Nullable ByteBuf offered;

  // Of the last message that had data.
  private int headerLength;
  private int dataLength;

  /** Bytes of its data that have not come. */
  private int missing;

  /** What has come of them, from index 0; behind them there may be room for more messages. */
  private @Nullable ByteBuf partial;

  /**
   * @param leastBytes the length of buffers on a quiet connection
   */
  public ReceiveBuffers(int leastBytes) {
    this.leastBytes = leastBytes;
    this.batchBytes = leastBytes;
  }

  // ---- For the socket.

  /** A good length for a fresh buffer, up to {@code mostBytes}. */
  public int freshBytes(int mostBytes) {
    batchBytes = Math.min(batchBytes, mostBytes);
    if (batchBytes > MOST_BYTES_WHEN_SCARCE && isMemoryScarce()) {
      batchBytes = MOST_BYTES_WHEN_SCARCE;
    }
    int first = missing + headerLength;
    if (missing > 0 && first >= batchBytes) {
      // Without the next header: for that the pool would give out twice as much.
      return Math.min(missing, mostBytes);
    }
    int message = headerLength + dataLength;
    return dataLength == 0 || (missing == 0 && first + message > batchBytes)
        ? batchBytes
        : batchBytes - (batchBytes - first) % message;
  }

  /** The buffer for the next receive: the rest of the last one, or a fresh one. */
  public ByteBuf next(ByteBufAllocator allocator, int freshBytes) {
    if (partial != null && partial.writableBytes() >= LEAST_ROOM && partial.hasMemoryAddress()) {
      offered = partial.retainedSlice(partial.writerIndex(), partial.writableBytes()).clear();
    } else {
      offered = fresh(allocator, freshBytes);
    }
    return offered;
  }

  /**
   * Skips a cache line, unless the pool would give out twice as much for that. Its buffers begin 16
   * bytes into a page, and AMD processors copy at half speed from a page's start to such an
   * address.
   */
  private static ByteBuf fresh(ByteBufAllocator allocator, int bytes) {
    int padded = bytes + CACHE_LINE;
    if (bytes < LEAST_ROOM
        || Integer.highestOneBit(bytes - 1) != Integer.highestOneBit(padded - 1)) {
      return allocator.directBuffer(bytes, bytes);
    }
    return allocator.directBuffer(padded, padded).slice(CACHE_LINE, bytes).clear();
  }

  /** Learns how much a receive has brought, of the room that it had. */
  public void received(int bytes, int room) {
    if (bytes == room) {
      batchBytes = Math.max(batchBytes, 4 * Integer.highestOneBit(room));
      shortReceives = 0;
    } else if (bytes > batchBytes / 4) {
      shortReceives = 0;
    } else if (bytes > 0 && ++shortReceives >= SHORT_RECEIVES) {
      batchBytes = Math.max(leastBytes, batchBytes / 2);
      shortReceives = 0;
    }
  }

  private static boolean isMemoryScarce() {
    return !(ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider pool)
        || pool.metric().usedDirectMemory() > SCARCE_BYTES;
  }

  // ---- For the decoder.

  /** A header has come, which 1 or more bytes of data follow. */
  public void expect(int headerBytes, int dataBytes) {
    headerLength = headerBytes;
    dataLength = dataBytes;
    missing = dataBytes;
  }

  /**
   * Takes the expected data out of what was received.
   *
   * @return all of them, from index 0 and the caller's to release; null while some are missing
   */
  public @Nullable ByteBuf gather(ByteBufAllocator allocator, ByteBuf received) {
    if (!received.isReadable()) {
      return null;
    }
    if (partial == null && received.readableBytes() >= missing) {
      missing = 0;
      return mayKeep(received)
          ? received.readRetainedSlice(dataLength)
          : allocator.directBuffer(dataLength, dataLength).writeBytes(received, dataLength);
    }
    ByteBuf data = partial != null ? partial : beginPartial(allocator, received);
    int length = Math.min(missing, received.readableBytes());
    if (continues(data, received)) {
      received.skipBytes(length);
      data.writerIndex(data.writerIndex() + length);
    } else {
      data.writeBytes(received, length);
    }
    missing -= length;
    partial = missing > 0 ? data : null;
    return missing > 0 ? null : data.slice(0, dataLength);
  }

  /** Drops data that have come in part. */
  public void clear() {
    missing = 0;
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }

  private ByteBuf beginPartial(ByteBufAllocator allocator, ByteBuf received) {
    int room = received.capacity() - received.readerIndex();
    if (isOffered(received)
        && received.hasMemoryAddress()
        && room >= dataLength
        && mayKeep(received)) {

      return received.retainedSlice(received.readerIndex(), room).clear();
    }

    return allocator.directBuffer(dataLength, dataLength);
  }

  private boolean mayKeep(ByteBuf received) {
    return (long) dataLength * MOST_HELD_RATIO
        >= Math.min(received.capacity(), MOST_BYTES_WHEN_SCARCE);
  }

  /** Others, such as what TLS has decrypted, may have somebody's bytes behind their end. */
  @SuppressWarnings("ReferenceEquality") // equals compares the contents
  private boolean isOffered(ByteBuf received) {
    return received == offered;
  }

  private static boolean continues(ByteBuf data, ByteBuf received) {
    return received.hasMemoryAddress()
        && data.hasMemoryAddress()
        && received.memoryAddress() + received.readerIndex()
            == data.memoryAddress() + data.writerIndex();
  }
}
