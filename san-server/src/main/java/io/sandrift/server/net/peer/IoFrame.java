package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.RetryToken;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frame that forwards one block request, such as a read or a write, to another server. See
 * {@link BlockRequest} for its fields.
 *
 * <pre>
 *    1  operation      8  handle      16  epoch, 8 bytes      24  unit, 8 bytes
 *   32  offset        36  length      12  deadline
 * </pre>
 *
 * @param handle the handle of the open nexus (host session) that sends the request
 * @param deadline by the receiver's clock, see {@link PeerClock}; since version 3
 * @param data the bytes to write or compare; the receiver releases them
 */
record IoFrame(
    int id,
    int handle,
    Operation operation,
    long epoch,
    long unit,
    int offset,
    int length,
    ByteBuf data,
    @Nullable RetryToken ticket,
    int deadline,
    boolean wantsDurability)
    implements PeerFrame {

  /**
   * The number on the wire of a COMPARE AND WRITE whose data begin with a ticket; since version 2.
   */
  private static final int WITH_TICKET = 0x80;

  /** The number on the wire of a WRITE that wants durability; since version 5. */
  private static final int DURABLE_WRITE = 0x81;

  private static final int TICKET_BYTES = 16;

  private static final int MAX_UNIT_BYTES = 16 << 20;

  /** By their number on the wire. Number 2 is reserved: it was an atomic write. */
  private static final List<@Nullable Operation> OPERATIONS =
      Arrays.asList(
          Operation.READ,
          Operation.WRITE,
          null,
          Operation.ZERO,
          Operation.COMPARE_AND_WRITE,
          Operation.OR,
          Operation.FLUSH,
          Operation.ALLOCATION);

  static IoFrame read(ByteBuf header, int at, ByteBuf data) {
    int operation = header.getUnsignedByte(at + 1);
    RetryToken ticket = null;
    boolean wantsDurability = operation == DURABLE_WRITE;
    if (wantsDurability) {
      operation = OPERATIONS.indexOf(Operation.WRITE);
    } else if (operation == WITH_TICKET && data.isReadable(TICKET_BYTES)) {
      operation = OPERATIONS.indexOf(Operation.COMPARE_AND_WRITE);
      ticket = new RetryToken(data.readLong(), data.readLong());
    }
    Operation known = operation < OPERATIONS.size() ? OPERATIONS.get(operation) : null;
    if (known == null) {
      throw new MalformedFrameException("there is no operation " + operation);
    }
    IoFrame io =
        new IoFrame(
            FrameHeader.id(header, at),
            header.getInt(at + 8),
            known,
            header.getLong(at + 16),
            header.getLong(at + 24),
            header.getInt(at + 32),
            header.getInt(at + 36),
            data,
            ticket,
            header.getInt(at + 12),
            wantsDurability);
    if (!io.isPossible()) {
      throw new MalformedFrameException("an impossible request: " + io);
    }
    return io;
  }

  /** Whether it lies in a unit, and has the data that it should. */
  private boolean isPossible() {
    boolean isSane =
        switch (operation) {
          case FLUSH -> true;
          case ALLOCATION ->
              unit >= 0
                  && unit <= Integer.MAX_VALUE
                  && length > 0
                  && length <= BlockRequest.MAX_ALLOCATION_UNITS;
          default ->
              unit >= 0
                  && unit <= Integer.MAX_VALUE
                  && offset >= 0
                  && length > 0
                  && (long) offset + length <= MAX_UNIT_BYTES;
        };
    return isSane && data.readableBytes() == operation.bytesOut(length);
  }

  @Override
  public FrameKind kind() {
    return FrameKind.IO;
  }

  @Override
  public void putFields(ByteBuf header, int at) {
    int number = wantsDurability ? DURABLE_WRITE : OPERATIONS.indexOf(operation);
    header
        .setByte(at + 1, ticket == null ? number : WITH_TICKET)
        .setInt(at + 8, handle)
        .setInt(at + 12, deadline)
        .setLong(at + 16, epoch)
        .setLong(at + 24, unit)
        .setInt(at + 32, offset)
        .setInt(at + 36, length);
  }

  @Override
  public ByteBuf takeData() {
    return ticket == null
        ? data
        : Unpooled.wrappedBuffer(Unpooled.copyLong(ticket.number(), ticket.inDoubtSince()), data);
  }
}
