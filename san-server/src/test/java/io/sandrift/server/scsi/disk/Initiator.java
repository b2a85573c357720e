package io.sandrift.server.scsi.disk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.scsi.task.Command;
import io.sandrift.server.scsi.task.DeviceServer;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Nexus;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ScsiStatus;
import io.sandrift.server.scsi.task.TaskAttribute;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A test double for an initiator port and its transport. It performs a command's execution as a
 * transport does, in deliberately unaligned pieces.
 */
public final class Initiator implements AutoCloseable {

  private static final int PIECE_BYTES = 8000;
  private static final int DEADLINE_SECONDS = 20;

  private final Nexus nexus;
  private Execution latest;
  private int aborts;
  private CompletableFuture<Void> aborting = CompletableFuture.completedFuture(null);

  public Initiator(DeviceServer server, String name) {
    this(server, name, 1);
  }

  public Initiator(DeviceServer server, String name, int targetPort) {
    this(server, new NexusId(portName(name), targetPort));
  }

  Initiator(DeviceServer server, NexusId id) {
    nexus =
        server.attach(
            id,
            () -> {
              aborts++;
              return aborting;
            });
  }

  static String portName(String name) {
    return "iqn.2026-11.io.sandrift.test:" + name + ",i,0x400000000001";
  }

  public Nexus nexus() {
    return nexus;
  }

  /** How often all of this nexus's tasks were aborted. */
  public int aborts() {
    return aborts;
  }

  /** Its tasks have I/O in flight until the future completes. */
  public void abortsUntil(CompletableFuture<Void> quiet) {
    aborting = quiet;
  }

  /** A command without data-out. */
  public Reply send(String cdb) {
    return send(cdb, new byte[0]);
  }

  /** A command with data-out; all of the data-in that comes is taken. */
  public Reply send(String cdb, byte[] dataOut) {
    return send(0, cdb, dataOut);
  }

  Reply send(long lun, String cdb, byte[] dataOut) {
    try {
      return begin(lun, cdb, dataOut).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError("no end of " + cdb, e);
    }
  }

  /** A command whose end isn't awaited. */
  public CompletableFuture<Reply> begin(String cdb, byte[] dataOut) {
    return begin(0, cdb, dataOut);
  }

  private CompletableFuture<Reply> begin(long lun, String cdb, byte[] dataOut) {
    return perform(start(lun, cdb, dataOut.length), dataOut);
  }

  /** Starts a command, and leaves its data to {@link #perform}. */
  Execution start(long lun, String cdb, int dataOutBytes) {
    byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex(cdb.replace(" ", "")), 16);
    long dataIn = dataOutBytes == 0 ? 1 << 20 : 0;
    Command command = new Command(lun, bytes, TaskAttribute.SIMPLE, dataOutBytes, dataIn);
    latest = nexus.start(command);
    return latest;
  }

  /** Aborts the latest command, which has data-out or takes a while. */
  public void abort() {
    if (latest instanceof Execution.Later later) {
      later.discard();
    } else {
      ((Execution.ReceiveData) latest).sink().discard();
    }
  }

  static CompletableFuture<Reply> perform(Execution execution, byte[] dataOut) {
    if (execution instanceof Execution.Done done) {
      return CompletableFuture.completedFuture(reply(done.response(), done.dataIn()));
    }
    if (execution instanceof Execution.Later later) {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      later.start((response, dataIn) -> reply.complete(reply(response, dataIn)));
      return reply;
    }
    return execution instanceof Execution.SendData send
        ? readAll(send)
        : writeAll((Execution.ReceiveData) execution, dataOut);
  }

  private static CompletableFuture<Reply> readAll(Execution.SendData send) {
    int length = (int) send.length();
    ByteBuf data = Unpooled.directBuffer(length);
    return inPieces(
            length,
            (offset, size, end) -> send.source().read(offset, data, offset, size, end::complete))
        .thenApply(last -> reply(last, data.writerIndex(isGood(last) ? length : 0)));
  }

  private static CompletableFuture<Reply> writeAll(Execution.ReceiveData receive, byte[] dataOut) {
    int length = (int) Math.min(receive.length(), dataOut.length);
    ByteBuf data = Unpooled.wrappedBuffer(dataOut);
    Execution.DataSink sink = receive.sink();
    return inPieces(
            length, (offset, size, end) -> sink.write(offset, data, offset, size, end::complete))
        .thenCompose(
            last -> {
              CompletableFuture<Response> end = new CompletableFuture<>();
              if (isGood(last)) {
                sink.finish(length, end::complete);
              } else {
                sink.discard();
                end.complete(last);
              }
              return end;
            })
        .thenApply(response -> new Reply(response, new byte[0]));
  }

  private interface Transfer {
    void begin(int offset, int size, CompletableFuture<Response> end);
  }

  /**
   * Transfers one piece after another, until one fails. A loop chains them, since callbacks that
   * are called at once would fill the stack.
   */
  private static CompletableFuture<Response> inPieces(int length, Transfer transfer) {
    CompletableFuture<Response> last = CompletableFuture.completedFuture(Response.GOOD);
    for (int next = 0; next < length; next += PIECE_BYTES) {
      int offset = next;
      last =
          last.thenCompose(
              before -> {
                CompletableFuture<Response> end = new CompletableFuture<>();
                if (isGood(before)) {
                  transfer.begin(offset, Math.min(PIECE_BYTES, length - offset), end);
                } else {
                  end.complete(before);
                }
                return end;
              });
    }
    return last;
  }

  private static boolean isGood(Response response) {
    return response.status() == ScsiStatus.GOOD;
  }

  private static Reply reply(Response response, ByteBuf dataIn) {
    byte[] bytes = new byte[dataIn.readableBytes()];
    dataIn.readBytes(bytes);
    dataIn.release();
    return new Reply(response, bytes);
  }

  @Override
  public void close() {
    nexus.close();
  }
}
