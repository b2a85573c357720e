package io.sandrift.server.iscsi.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.Residual;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Sends a command's data to the initiator, one Data-In after the other, as fast as the channel
 * takes them; the last one carries the status (RFC 7143 clause 11.7.3). Confined to the session's
 * event loop.
 *
 * <p>Data from a slow disk or another server are read ahead, and sent in order (DataPDUInOrder).
 *
 * <pre>
 *   0 ............ sent ............ asked ............ toSend
 *                  | reads {@link #ahead} |
 * </pre>
 */
final class DataInTransfer {

  /** Most bytes that a session reads ahead. */
  private static final int AHEAD_BYTES = 1 << 20;

  /** Most pieces that a task reads ahead. Each is a request, and may be only 512 bytes long. */
  private static final int MAX_AHEAD = 16;

  private final Task task;
  private final Session session;
  private final Execution.SendData execution;
  private final long toSend;
  private long asked;
  private long sent;
  private int dataSn;

  /** Reads that did not end at once, and what was read behind them, in order. */
  private final Queue<Read> ahead = new ArrayDeque<>(2);

  /** Held until the task is over, when the data come from memory. */
  private final ByteBuf held;

  DataInTransfer(Task task, Execution.SendData execution) {
    this(task, execution, Unpooled.EMPTY_BUFFER);
  }

  private DataInTransfer(Task task, Execution.SendData execution, ByteBuf held) {
    this.task = task;
    this.session = task.session;
    this.execution = execution;
    this.held = held;
    this.toSend = Math.min(execution.length(), task.command.dataInLength());
  }

  /** A transfer of data that are in memory already; takes over the buffer. */
  static DataInTransfer ofBuffer(Task task, ByteBuf data) {
    Execution.DataSource source =
        (offset, destination, index, length, listener) -> {
          destination.setBytes(index, data, data.readerIndex() + (int) offset, length);
          listener.done(Response.GOOD);
        };
    return new DataInTransfer(task, new Execution.SendData(data.readableBytes(), source), data);
  }

  /** Ends the transfer. Reads in flight still release their buffers when they complete. */
  void close() {
    dropAhead();
    held.release();
  }

  private void dropAhead() {
    List<Read> dropped = ahead.isEmpty() ? List.of() : List.copyOf(ahead);
    ahead.clear();
    asked = sent;
    for (Read read : dropped) {
      read.isDropped = true;
      if (read.hasArrived()) {
        read.drop();
      }
    }
  }

  int sentPdus() {
    return dataSn;
  }

  /**
   * Reads and sends until everything is sent, the channel is full, the read-ahead limit is reached,
   * or the session's memory share is used up.
   */
  void pump() {
    if (task.isOver()) {
      return;
    }
    if (toSend == 0) {
      session.finish(task, Response.GOOD, task.residual(execution.length()), 0);
      return;
    }
    while (!task.isOver() && mayAsk() && session.flow().maySend(task)) {
      int length = session.flow().grant(task, nextLength());
      if (length == 0) {
        return;
      }
      ask(length);
    }
  }

  private boolean mayAsk() {
    Transmitter transmitter = session.transmitter();
    return asked < toSend
        && (ahead.isEmpty()
            || (ahead.size() < MAX_AHEAD && transmitter.detachedBytes() < AHEAD_BYTES));
  }

  private void ask(int length) {
    Transmitter transmitter = session.transmitter();
    ByteBuf buffer = transmitter.region(length);
    int dataStart = buffer.writerIndex() + transmitter.headerSize();
    Read read = new Read(length);
    transmitter.setRegionInUse(true);
    execution.source().read(asked, buffer, dataStart, length, read);
    transmitter.setRegionInUse(false);
    asked += length;
    Response response = read.endedAtOnce();
    if (response == null || !ahead.isEmpty()) {
      read.region = transmitter.detach(length);
      read.response = response;
      ahead.add(read);
    } else if (response.isSuccess()) {
      transmitter.commit(dataIn(length, response), length);
      advance(length);
    } else {
      session.finish(task, response, task.residual(sent), dataSn);
    }
  }

  /** Sends the reads that have arrived in order, and starts more. */
  private void sendArrived() {
    while (!task.isOver() && !ahead.isEmpty() && ahead.element().hasArrived()) {
      Read read = ahead.remove();
      Response response = Objects.requireNonNull(read.response);
      if (response.isSuccess()) {
        session.transmitter().sendDetached(read.region(), dataIn(read.length, response));
        advance(read.length);
      } else if (response.equals(Response.READ_AGAIN)) {
        dropAhead();
        read.drop();
      } else {
        read.drop();
        session.finish(task, response, task.residual(sent), dataSn);
      }
    }
    pump();
  }

  /** As much as one PDU may hold, without crossing the end of a sequence of MaxBurstLength. */
  private int nextLength() {
    long burstLeft =
        session.parameters().maxBurstLength() - asked % session.parameters().maxBurstLength();
    long most = Math.min(session.maxSendDataSegmentLength(), burstLeft);
    return (int) Math.min(most, toSend - asked);
  }

  /**
   * The PDU for the next {@code length} bytes; with the last one the task takes its StatSN and
   * leaves the window.
   */
  private DataIn dataIn(int length, Response response) {
    long end = sent + length;
    boolean isLast = end == toSend;
    boolean endsSequence = isLast || end % session.parameters().maxBurstLength() == 0;
    return new DataIn(
        endsSequence,
        isLast,
        response.status().wireValue(),
        task.command.lun(),
        task.initiatorTaskTag,
        BasicHeader.RESERVED_TAG,
        isLast ? session.takeStatSn(task) : 0,
        session.window().expCmdSn(),
        session.window().maxCmdSn(),
        dataSn,
        sent,
        isLast ? task.residual(execution.length()) : Residual.NONE,
        Unpooled.EMPTY_BUFFER);
  }

  private void advance(int length) {
    sent += length;
    dataSn++;
    session.countRead(length);
    if (sent == toSend) {
      session.ended(task);
    }
  }

  /** One Data-In's worth of reading. */
  private final class Read extends TaskIo {

    private final int length;

    /** Set when it has not ended at once. */
    private Transmitter.@Nullable Region region;

    /** Null until it has ended. */
    private @Nullable Response response;

    private boolean isDropped;

    Read(int length) {
      super(task);
      this.length = length;
    }

    Transmitter.Region region() {
      return Objects.requireNonNull(region);
    }

    boolean hasArrived() {
      return response != null;
    }

    void drop() {
      session.transmitter().dropDetached(region());
    }

    @Override
    void later(Response result) {
      if (task.isOver() || isDropped) {
        drop();
      } else {
        response = result;
        sendArrived();
      }
    }
  }
}
