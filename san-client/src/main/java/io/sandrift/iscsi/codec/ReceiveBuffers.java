package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.util.internal.PlatformDependent;
import org.jspecify.annotations.Nullable;

/**
 * Manages one socket's receive buffers, for messages that consist of a header and data. It aims at
 * few system calls and no copies. Confined to the connection's event loop.
 *
 * <p>Consecutive messages mostly have the same length. So a buffer is sized to end after a header,
 * and partly received data are completed in place:
 *
 * <pre>
 * | header | data | header | da.. | ...... | .... | ...... |
 *                              ^ the next receive continues here
 * </pre>
 *
 * <p>Pending data keep their whole buffer allocated. So the buffer size follows the size of recent
 * receives, and stays small while memory is scarce.
 */
public final class ReceiveBuffers {
  /** Below this much free space, a copy costs less than an extra receive call. */
  private static final int MIN_FREE_BYTES = 16 * 1024;

  private static final int CACHE_LINE = 64;
  private static final int MAX_BYTES_WHEN_SCARCE = 64 * 1024;

  /** Memory is scarce once the pool has taken this much. */
  private static final long SCARCE_BYTES = PlatformDependent.maxDirectMemory() / 8;

  /** Buffers shrink after this many receives that fill at most a quarter of the buffer. */
  private static final int SHORT_RECEIVES = 16;

  /**
   * How many bytes of a buffer each byte of data may keep alive, at least while memory is scarce.
   */
  private static final int MAX_HELD_RATIO = 16;

  private final int leastBytes;
  private int batchBytes;
  private int shortReceives;

  /** The buffer that the socket was given last; used only for identity comparison. */
  private @Nullable ByteBuf offered;

  // The lengths of the last message that had data.
  private int headerLength;
  private int dataLength;

  /** The number of that message's data bytes that have not arrived yet. */
  private int missing;

  /**
   * The data received so far, from index 0. The buffer may have room for more messages after them.
   */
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
    if (batchBytes > MAX_BYTES_WHEN_SCARCE && isMemoryScarce()) {
      batchBytes = MAX_BYTES_WHEN_SCARCE;
    }
    int first = missing + headerLength;
    if (missing > 0 && first >= batchBytes) {
      // Leave out the next header: to fit it, the pool would allocate twice as much.
      return Math.min(missing, mostBytes);
    }
    int message = headerLength + dataLength;
    return dataLength == 0 || (missing == 0 && first + message > batchBytes)
        ? batchBytes
        : batchBytes - (batchBytes - first) % message;
  }

  /** The buffer for the next receive: the rest of the last one, or a fresh one. */
  public ByteBuf next(ByteBufAllocator allocator, int freshBytes) {
    if (partial != null
        && partial.writableBytes() >= MIN_FREE_BYTES
        && partial.hasMemoryAddress()) {
      offered = partial.retainedSlice(partial.writerIndex(), partial.writableBytes()).clear();
    } else {
      offered = fresh(allocator, freshBytes);
    }
    return offered;
  }

  /**
   * Allocates a buffer and skips a cache line, unless that would double the pool's allocation. The
   * pool's buffers begin 16 bytes into a page, and AMD processors copy at half speed from a page's
   * start to such an address.
   */
  private static ByteBuf fresh(ByteBufAllocator allocator, int bytes) {
    int padded = bytes + CACHE_LINE;
    if (bytes < MIN_FREE_BYTES
        || Integer.highestOneBit(bytes - 1) != Integer.highestOneBit(padded - 1)) {
      return allocator.directBuffer(bytes, bytes);
    }
    return allocator.directBuffer(padded, padded).slice(CACHE_LINE, bytes).clear();
  }

  /** Records how much of the offered space a receive has filled. */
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

  /** Records that a header has arrived, and that one or more bytes of data follow. */
  public void expect(int headerBytes, int dataBytes) {
    headerLength = headerBytes;
    dataLength = dataBytes;
    missing = dataBytes;
  }

  /**
   * Takes the expected data out of the received bytes.
   *
   * @return the complete data, from index 0, which the caller must release; null while bytes are
   *     missing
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

  /** Drops partly received data. */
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
    return (long) dataLength * MAX_HELD_RATIO
        >= Math.min(received.capacity(), MAX_BYTES_WHEN_SCARCE);
  }

  /**
   * Whether this class supplied the buffer. Other buffers, such as those that TLS has decrypted,
   * may have unrelated data after their end.
   */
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
