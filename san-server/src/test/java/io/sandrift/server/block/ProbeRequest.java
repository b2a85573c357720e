package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A block request for tests, which records how often and with which status it ended. */
public final class ProbeRequest extends BlockRequest {

  private final List<IoStatus> ends;

  public ProbeRequest(
      Operation operation, long unit, int offset, ByteBuf buffer, int length, Runnable onEnd) {
    this(operation, unit, offset, buffer, length, onEnd, new CopyOnWriteArrayList<>());
  }

  private ProbeRequest(
      Operation operation,
      long unit,
      int offset,
      ByteBuf buffer,
      int length,
      Runnable onEnd,
      List<IoStatus> ends) {
    super(
        operation,
        unit,
        offset,
        buffer,
        0,
        length,
        (request, status) -> {
          ends.add(status);
          onEnd.run();
        });
    this.ends = ends;
    setEpoch(1);
  }

  static ProbeRequest write(long unit, int value) {
    return new ProbeRequest(
        Operation.WRITE, unit, 0, Unpooled.wrappedBuffer(new byte[] {(byte) value}), 1, () -> {});
  }

  static ProbeRequest read(long unit) {
    return new ProbeRequest(
        Operation.READ, unit, 0, Unpooled.wrappedBuffer(new byte[1]), 1, () -> {});
  }

  /** How it ended, each time that it did. */
  public List<IoStatus> ends() {
    return ends;
  }
}
