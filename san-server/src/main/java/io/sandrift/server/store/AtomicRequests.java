package io.sandrift.server.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import java.nio.ByteBuffer;

/**
 * Atomic requests: all their units are locked exclusively, then read and written in turn. Runs on
 * the calling thread, which may wait for the locks and the disk.
 */
@SuppressWarnings("try") // the lock is held only to be closed
final class AtomicRequests {

  private final UnitIo io;
  private final int unitBytes;
  private final IoDispatcher gate;

  AtomicRequests(UnitIo io, int unitBytes, IoDispatcher gate) {
    this.io = io;
    this.unitBytes = unitBytes;
    this.gate = gate;
  }

  IoStatus write(BlockRequest request) {
    try (UnitLocks.Held held = lock(request)) {
      return writeLocked(request, LineageStore.data(request));
    }
  }

  IoStatus compareAndWrite(BlockRequest request) {
    int length = request.length();
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length, length);
    ByteBuffer current = buffer.nioBuffer(0, length);
    try (UnitLocks.Held held = lock(request)) {
      IoStatus status = readLocked(request, current);
      if (status != IoStatus.OK) {
        return status;
      }
      int difference = current.flip().mismatch(LineageStore.data(request));
      if (difference >= 0) {
        request.setMismatchOffset(difference);
        return IoStatus.MISCOMPARE;
      }
      return writeLocked(request, request.buffer().nioBuffer(request.index() + length, length));
    } finally {
      buffer.release();
    }
  }

  IoStatus or(BlockRequest request) {
    int length = request.length();
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length, length);
    ByteBuffer current = buffer.nioBuffer(0, length);
    try (UnitLocks.Held held = lock(request)) {
      IoStatus status = readLocked(request, current);
      if (status != IoStatus.OK) {
        return status;
      }
      current.flip();
      ByteBuffer operand = LineageStore.data(request);
      for (int i = 0; i < length; i++) {
        current.put(i, (byte) (current.get(i) | operand.get(i)));
      }
      return writeLocked(request, current);
    } finally {
      buffer.release();
    }
  }

  private UnitLocks.Held lock(BlockRequest request) {
    long first = request.unit();
    return io.locks().lock(first, first + (request.offset() + request.length() - 1) / unitBytes);
  }

  private IoStatus readLocked(BlockRequest request, ByteBuffer destination) {
    int end = destination.limit();
    long at = request.unit();
    int within = request.offset();
    while (destination.position() < end) {
      destination.limit(
          destination.position() + Math.min(end - destination.position(), unitBytes - within));
      IoStatus status = io.readLocked(gate, request.view(), at, within, destination);
      if (status != IoStatus.OK) {
        return status;
      }
      at++;
      within = 0;
    }
    return IoStatus.OK;
  }

  private IoStatus writeLocked(BlockRequest request, ByteBuffer source) {
    int end = source.limit();
    long at = request.unit();
    int within = request.offset();
    while (source.position() < end) {
      source.limit(source.position() + Math.min(end - source.position(), unitBytes - within));
      IoStatus status = io.writeLocked(gate, request.view(), at, within, source);
      if (status != IoStatus.OK) {
        return status;
      }
      at++;
      within = 0;
    }
    return IoStatus.OK;
  }
}
