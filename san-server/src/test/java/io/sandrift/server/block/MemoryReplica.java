package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * A replica in memory, for tests: completes on the executor that it is given, fails as it is told,
 * and counts flushes. Every operation is atomic.
 */
public final class MemoryReplica implements Stage, ExtentUsage {

  private final int unitBytes;
  private final Map<Long, byte[]> units = new ConcurrentHashMap<>();
  private final Executor executor;
  private volatile IoStatus nextStatus = IoStatus.OK;
  private volatile int flushes;

  /** Completes every operation before its call returns. */
  public MemoryReplica(int unitBytes) {
    this(unitBytes, Runnable::run);
  }

  public MemoryReplica(int unitBytes, Executor executor) {
    this.unitBytes = unitBytes;
    this.executor = executor;
  }

  /** From now on every operation ends like this, without an effect unless it is OK. */
  public void failWith(IoStatus status) {
    nextStatus = status;
  }

  /** How many flushes there were. */
  public int flushes() {
    return flushes;
  }

  /** How many units take up space. */
  public int allocatedUnits() {
    return units.size();
  }

  @Override
  public long unitLimit() {
    return units.keySet().stream().mapToLong(unit -> unit + 1).max().orElse(0);
  }

  @Override
  public boolean isAllocated(long unit) {
    return units.containsKey(unit);
  }

  @Override
  public long[] bytesByPartition(StripeLayout layout) {
    long[] bytes = new long[layout.partitions()];
    units.keySet().forEach(unit -> bytes[layout.partitionOf(unit)] += unitBytes);
    return bytes;
  }

  @Override
  public IoStatus erase(long unit) {
    IoStatus status = nextStatus;
    if (status == IoStatus.OK) {
      units.remove(unit);
    }
    return status;
  }

  /** Reads past all gates. */
  public void read(
      long unit, int offset, ByteBuf destination, int index, int length, IoCompletion ended) {
    submit(Requests.read(unit, offset, destination, index, length, ended));
  }

  /** Writes past all gates. */
  public void write(
      long unit, int offset, ByteBuf source, int index, int length, IoCompletion ended) {
    submit(Requests.write(unit, offset, source, index, length, ended));
  }

  @Override
  public void submit(BlockRequest request) {
    executor.execute(
        () -> {
          IoStatus status = nextStatus;
          if (status == IoStatus.OK) {
            synchronized (this) {
              status = carryOut(request);
            }
          }
          request.end(status);
        });
  }

  private IoStatus carryOut(BlockRequest request) {
    long unit = request.unit();
    int offset = request.offset();
    int length = request.length();
    int index = request.index();
    ByteBuf buffer = request.buffer();
    switch (request.operation()) {
      case READ ->
          buffer.setBytes(index, units.getOrDefault(unit, new byte[unitBytes]), offset, length);
      case WRITE -> buffer.getBytes(index, allocated(unit), offset, length);
      case ZERO -> zero(unit, offset, length);
      case COMPARE_AND_WRITE -> {
        for (int i = 0; i < length; i++) {
          if (get(unit, offset + i) != buffer.getByte(index + i)) {
            request.setMismatchOffset(i);
            return IoStatus.MISCOMPARE;
          }
        }
        put(unit, offset, buffer, index + length, length);
      }
      case OR -> {
        for (int i = 0; i < length; i++) {
          put(unit, offset + i, (byte) (get(unit, offset + i) | buffer.getByte(index + i)));
        }
      }
      case FLUSH -> flushes++;
      case ALLOCATION -> {
        BitSet allocated = new BitSet(length);
        for (int i = 0; i < length; i++) {
          allocated.set(i, units.containsKey(unit + i));
        }
        request.setAllocated(allocated);
      }
    }
    return IoStatus.OK;
  }

  private void zero(long unit, int offset, int length) {
    if (length == unitBytes) {
      units.remove(unit);
    } else if (units.containsKey(unit)) {
      Arrays.fill(allocated(unit), offset, offset + length, (byte) 0);
    }
  }

  /** The byte at an offset from a unit's start, which may lie in a later unit. */
  private byte get(long unit, int offset) {
    byte[] stored = units.get(unit + offset / unitBytes);
    return stored == null ? 0 : stored[offset % unitBytes];
  }

  private void put(long unit, int offset, byte value) {
    allocated(unit + offset / unitBytes)[offset % unitBytes] = value;
  }

  private void put(long unit, int offset, ByteBuf source, int index, int length) {
    for (int i = 0; i < length; i++) {
      put(unit, offset + i, source.getByte(index + i));
    }
  }

  private byte[] allocated(long unit) {
    return units.computeIfAbsent(unit, u -> new byte[unitBytes]);
  }
}
