package io.sandrift.server.store.request;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.dispatch.IoDispatcher;
import io.sandrift.server.store.unit.UnitIo;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Function;

/**
 * Executes the read-modify-write requests COMPARE AND WRITE and OR atomically, by holding the
 * stripe unit's exclusive lock across the read and the write. Runs on the calling thread, which may
 * wait for the lock and the disk.
 */
final class AtomicRequests {

  private final UnitIo io;
  private final IoDispatcher dispatcher;

  AtomicRequests(UnitIo io, IoDispatcher dispatcher) {
    this.io = io;
    this.dispatcher = dispatcher;
  }

  IoStatus compareAndWrite(BlockRequest request) {
    return change(
        request,
        current -> {
          int difference = current.mismatch(UnitIo.data(request));
          if (difference >= 0) {
            request.setMismatchOffset(difference);
            return IoStatus.MISCOMPARE;
          }
          int length = request.length();
          return write(request, request.buffer().nioBuffer(request.index() + length, length));
        });
  }

  IoStatus or(BlockRequest request) {
    return change(
        request,
        current -> {
          ByteBuffer operand = UnitIo.data(request);
          for (int i = 0; i < request.length(); i++) {
            current.put(i, (byte) (current.get(i) | operand.get(i)));
          }
          return write(request, current);
        });
  }

  /** Gives the range's current bytes to a change, which runs under the lock. */
  private IoStatus change(BlockRequest request, Function<ByteBuffer, IoStatus> change) {
    int length = request.length();
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length, length);
    ByteBuffer current = buffer.nioBuffer(0, length);
    StampedLock lock = io.locks().of(request.unit());
    long stamp = lock.writeLock();
    try {
      IoStatus status =
          io.readLocked(dispatcher, request.view(), request.unit(), request.offset(), current);
      return status == IoStatus.OK ? change.apply(current.flip()) : status;
    } finally {
      lock.unlockWrite(stamp);
      buffer.release();
    }
  }

  private IoStatus write(BlockRequest request, ByteBuffer source) {
    return io.writeLocked(dispatcher, request.view(), request.unit(), request.offset(), source);
  }
}
