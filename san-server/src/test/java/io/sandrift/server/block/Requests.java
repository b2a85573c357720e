package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.sandrift.server.block.BlockRequest.Operation;

/** Short factory methods for block requests in tests. */
public final class Requests {

  private Requests() {}

  public static BlockRequest read(
      long unit, int offset, ByteBuf destination, int index, int length, IoCompletion ended) {
    return new BlockRequest(Operation.READ, unit, offset, destination, index, length, ended);
  }

  public static BlockRequest write(
      long unit, int offset, ByteBuf source, int index, int length, IoCompletion ended) {
    return new BlockRequest(Operation.WRITE, unit, offset, source, index, length, ended);
  }

  public static BlockRequest or(
      long unit, int offset, ByteBuf source, int index, int length, IoCompletion ended) {
    return new BlockRequest(Operation.OR, unit, offset, source, index, length, ended);
  }

  public static BlockRequest compareAndWrite(
      long unit, int offset, ByteBuf source, int index, int length, EndListener ended) {
    return new BlockRequest(
        Operation.COMPARE_AND_WRITE, unit, offset, source, index, length, ended);
  }

  public static BlockRequest zero(long unit, int offset, int length, IoCompletion ended) {
    return new BlockRequest(Operation.ZERO, unit, offset, length, ended);
  }

  public static BlockRequest allocation(long unit, int units, EndListener ended) {
    return new BlockRequest(Operation.ALLOCATION, unit, 0, units, ended);
  }

  /** Of so many units from one on. */
  public static BlockRequest flush(long unit, int units, IoCompletion ended) {
    return new BlockRequest(Operation.FLUSH, unit, 0, units, ended);
  }

  /** Of all that there is. */
  public static BlockRequest flush(IoCompletion ended) {
    return flush(0, Integer.MAX_VALUE, ended);
  }
}
