package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.NexusGate;
import io.sandrift.server.net.DataShare;
import io.sandrift.server.net.Trace;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Serves the block requests that another server forwards over one connection, and tracks the
 * nexuses (host sessions) that it has opened for them. Confined to the connection's event loop.
 */
final class ServedNexuses {

  private static final Logger LOG = LoggerFactory.getLogger(ServedNexuses.class);

  /** Nexuses open over one connection. */
  private static final int MAX_HANDLES = 1 << 16;

  private record Opened(LineageGates volume, NexusGate gate, long viewNumber) {}

  private final PeerServer server;
  private final Channel channel;
  private final FrameSender sender;
  private final PeerBackpressure backpressure;
  private final IntObjectMap<Opened> handles = new IntObjectHashMap<>();
  private int lastHandle;
  private boolean isStopped;

  ServedNexuses(PeerServer server, Channel channel, FrameSender sender, DataShare share) {
    this.server = server;
    this.channel = channel;
    this.sender = sender;
    this.backpressure = new PeerBackpressure(channel, share, this::begin);
  }

  PeerBackpressure backpressure() {
    return backpressure;
  }

  /** Answers nothing any more. */
  void stop() {
    isStopped = true;
  }

  /** Closes all nexuses, because the connection has ended. */
  void leave() {
    for (Opened opened : handles.values()) {
      opened.volume.close(opened.gate);
    }
    handles.clear();
    backpressure.clear();
  }

  /**
   * Opens a nexus.
   *
   * @param from for the log
   */
  void open(OpenFrame open, ServerId from) {
    if (server.volume(open.volume()) != null) {
      enter(open, from);
    } else {
      server
          .open(open.volume())
          .whenComplete((opened, failure) -> sender.later(() -> enter(open, from)))
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  private void enter(OpenFrame open, ServerId from) {
    if (isStopped) {
      return;
    }
    LineageGates volume = server.volume(open.volume());
    if (volume == null
        || handles.size() >= MAX_HANDLES
        || volume.isUndecided(open.login().nexus(), open.login().epoch())) {
      // This server is starting, doesn't know the volume yet, or has to read its logins
      // first.
      sender.send(AnswerFrame.of(open.id(), IoStatus.UNAVAILABLE));
      return;
    }
    volume.open(
        open.login().nexus(),
        open.login().epoch(),
        open.opening(),
        null,
        gate -> sender.later(() -> opened(open, from, volume, gate)));
  }

  private void opened(
      OpenFrame open, ServerId from, LineageGates volume, @Nullable NexusGate gate) {
    if (gate == null && volume.isRetired() && !isStopped) {
      sender.send(AnswerFrame.of(open.id(), IoStatus.UNAVAILABLE));
    } else if (gate == null) {
      line(open)
          .log(
              "{} of volume {} was overtaken by a newer login",
              open.login().nexus(),
              open.volume());
      if (!isStopped) {
        sender.send(AnswerFrame.of(open.id(), IoStatus.FENCED));
      }
    } else if (isStopped) {
      volume.close(gate);
    } else {
      line(open)
          .log(
              "{} of volume {} is open here for {}, epoch {}; older ones are fenced",
              open.login().nexus(),
              open.volume(),
              from,
              gate.epoch());
      lastHandle++;
      handles.put(lastHandle, new Opened(volume, gate, open.login().viewNumber()));
      sender.send(new AnswerFrame(open.id(), IoStatus.OK, lastHandle, 0, Unpooled.EMPTY_BUFFER));
    }
  }

  /** A nexus that opens for a client's login is logged; a server's own nexus isn't. */
  private static LoggingEventBuilder line(OpenFrame open) {
    Trace trace = open.login().trace();
    return trace.isNone() ? LOG.atDebug() : trace.on(LOG.atInfo());
  }

  void close(CloseFrame close) {
    Opened opened = handles.remove(close.handle());
    if (opened != null) {
      opened.volume.close(opened.gate);
    }
  }

  /** Carries out a block request, now or when there is memory for what it reads. */
  void submit(IoFrame io) {
    Opened opened = handles.get(io.handle());
    if (opened != null && !opened.volume.allows(io.operation(), io.offset(), io.length())) {
      io.release();
      throw new MalformedFrameException("a request beyond its unit: " + io);
    }
    if (opened == null || io.operation() != Operation.READ || !backpressure.mustWait(io)) {
      begin(opened, io);
    } else if (!backpressure.keep(io)) {
      sender.send(AnswerFrame.of(io.id(), IoStatus.UNAVAILABLE));
    }
  }

  /** A read that has waited; its nexus may have left meanwhile. */
  private void begin(IoFrame io) {
    begin(handles.get(io.handle()), io);
  }

  private void begin(@Nullable Opened opened, IoFrame io) {
    if (opened == null) {
      io.release();
      sender.send(AnswerFrame.of(io.id(), IoStatus.FENCED));
      return;
    }
    ByteBuf buffer = io.data();
    if (io.operation() == Operation.READ) {
      int size = FrameHeader.BYTES + io.length();
      buffer = channel.alloc().directBuffer(size, size).setIndex(FrameHeader.BYTES, size);
    }
    backpressure.take(buffer.capacity());
    BlockRequest request =
        new BlockRequest(
            io.operation(),
            io.unit(),
            io.offset(),
            buffer,
            buffer.readerIndex(),
            io.length(),
            (answered, status) -> ended(io.id(), answered, status));
    request.setEpoch(io.epoch());
    request.setViewNumber(opened.viewNumber);
    request.setRetryToken(io.ticket());
    request.allowLossOfBuffer();
    request.setWantsDurability(io.wantsDurability());
    if (io.deadline() != PeerClock.NONE) {
      request.setDeadlineNanos(
          PeerClock.deadlineNanos(io.deadline(), DeadlineClock.SYSTEM.getAsLong()));
    }
    opened.gate.submit(request);
  }

  /** The store has answered; on any thread. */
  private void ended(int id, BlockRequest request, IoStatus status) {
    // The sender's own buffer is intact, so it only has to find the next primary.
    sender.onLoop(
        () -> answer(id, request, status == IoStatus.BUFFER_LOST ? IoStatus.MOVED : status));
  }

  private void answer(int id, BlockRequest request, IoStatus status) {
    ByteBuf buffer = request.buffer();
    int size = buffer.capacity();
    if (isStopped) {
      buffer.release();
      backpressure.giveBack(size);
      return;
    }
    if (request.operation() == Operation.READ && status == IoStatus.OK) {
      sender.sendInPlace(AnswerFrame.of(id, status, buffer));
    } else {
      buffer.release();
      ByteBuf data =
          request.operation() == Operation.ALLOCATION && status == IoStatus.OK
              ? Unpooled.wrappedBuffer(request.allocated().toByteArray())
              : Unpooled.EMPTY_BUFFER;
      int detail = request.isDurable() ? AnswerFrame.DURABLE : request.mismatchOffset();
      sender.send(new AnswerFrame(id, status, 0, detail, data));
    }
    backpressure.giveBack(size);
    backpressure.resumeWaiting();
  }
}
