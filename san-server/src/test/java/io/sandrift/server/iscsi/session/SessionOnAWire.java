package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.pdu.AsyncMessage;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.DataOut;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.pdu.LogoutResponse;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.NopOut;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.ReadyToTransfer;
import io.sandrift.iscsi.pdu.Reject;
import io.sandrift.iscsi.pdu.ScsiCommand;
import io.sandrift.iscsi.pdu.ScsiCommand.Attribute;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.iscsi.pdu.TextResponse;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.SessionParameters;
import io.sandrift.iscsi.text.SessionType;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.server.iscsi.login.LoginOutcome;
import io.sandrift.server.iscsi.login.TextPhase;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.scsi.task.Command;
import io.sandrift.server.scsi.task.DeviceServer;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Nexus;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;

/**
 * A test harness that runs a real {@link Session} on an in-memory channel, with a fake SCSI device
 * that the test controls. Time stands still until the test advances it.
 */
abstract class SessionOnAWire {

  static final int SEGMENT = 1024;
  static final int MAX_BURST = 2048;
  static final int FIRST_BURST = 1024;
  static final int DEPTH = 4;

  final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);
  final MockTicker clock = Ticker.newMockTicker();
  final Wire channel = new Wire(clock);
  final DataInFlight dataInFlight = new DataInFlight(1 << 20);
  final EmbeddedChannel wire =
      new EmbeddedChannel(new PduDecoder(PduDecoder.Sender.TARGET, 1 << 20));
  final ScriptedDevice device = new ScriptedDevice();
  final List<Pdu> taken = new ArrayList<>();
  final List<Boolean> targetResets = new ArrayList<>();
  final List<String> metered = new ArrayList<>();
  int segment = SEGMENT;
  int firstBurst = FIRST_BURST;
  boolean hasDigests;
  boolean isDiscovery;
  int time2Wait;

  /** The next expected StatSN. */
  private int statSn;

  boolean hasEnded;
  Session session = session(true, true, 2);

  @AfterEach
  void close() {
    session.close("the test is over");
    LateSource.completeAll();
    sent();
    taken.stream().filter(pdu -> pdu.data().refCnt() > 0).forEach(Pdu::release);
    channel.runPendingTasks();
    channel.finishAndReleaseAll();
    wire.finishAndReleaseAll();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
    assertThat(dataInFlight.bytes()).isZero();
  }

  Session session(boolean initialR2T, boolean immediateData, int maxOutstandingR2T) {
    channel.config().setAllocator(allocator);
    statSn = 1;
    SessionParameters parameters =
        new SessionParameters(
            hasDigests,
            hasDigests,
            262144,
            segment,
            Math.max(MAX_BURST, firstBurst),
            firstBurst,
            initialR2T,
            immediateData,
            maxOutstandingR2T,
            time2Wait,
            0,
            true,
            true,
            0,
            1,
            1,
            "RFC3720",
            1);
    SessionIdentity identity =
        new SessionIdentity(
            "iqn.2026-01.test:initiator",
            new Isid(1),
            isDiscovery ? null : "iqn.2026-01.test:target",
            1,
            1,
            0,
            SessionIdentity.idOf(
                "iqn.2026-01.test:initiator",
                new Isid(1),
                isDiscovery ? null : "iqn.2026-01.test:target"),
            null);
    SessionLimits limits =
        new SessionLimits(DEPTH, 2, Duration.ofSeconds(60), Duration.ofSeconds(30));
    LoginOutcome outcome =
        new LoginOutcome(
            SessionType.NORMAL,
            new IscsiName("iqn.2026-01.test:initiator"),
            new IscsiName("iqn.2026-01.test:target"),
            new Isid(1),
            0,
            0,
            parameters,
            1,
            1,
            null);
    Session created =
        new Session(
            new Session.Login(identity, parameters, Optional::empty),
            limits,
            dataInFlight,
            channel,
            new TextPhase(outcome, initiator -> List.of(), TextLimits.DEFAULT),
            new Session.FirstNumbers(1, 1),
            new SessionOwner() {
              @Override
              public void ended(Session session) {
                hasEnded = true;
              }

              @Override
              public CommandMeter meter() {
                return new Meter();
              }

              @Override
              public void targetReset(Session cause, boolean isCold) {
                targetResets.add(isCold);
              }
            });
    if (!isDiscovery) {
      created.attach(device);
    }
    return created;
  }

  /** Advances time, and runs the tasks that are due. */
  void pass(Duration time) {
    clock.advance(time.toNanos(), TimeUnit.NANOSECONDS);
    channel.runPendingTasks();
  }

  void receive(io.sandrift.iscsi.pdu.InitiatorPdu... pdus) {
    session.beginBatch();
    for (io.sandrift.iscsi.pdu.InitiatorPdu pdu : pdus) {
      session.receive(pdu);
    }
    session.endBatch();
    channel.runPendingTasks();
  }

  List<Pdu> sent() {
    channel.runPendingTasks();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      wire.writeInbound(out);
    }
    List<Pdu> pdus = new ArrayList<>();
    for (Pdu pdu = wire.readInbound(); pdu != null; pdu = wire.readInbound()) {
      pdus.add(pdu);
      taken.add(pdu);
      assertThatItsNumberIsRight(pdu);
    }
    return pdus;
  }

  /** Each status has the next StatSN, and what has none tells it (RFC 7143 clause 4.2.2.2). */
  private void assertThatItsNumberIsRight(Pdu pdu) {
    if (pdu instanceof DataIn dataIn) {
      assertThat(dataIn.statSn()).isEqualTo(dataIn.hasStatus() ? statSn++ : 0);
    } else if (pdu instanceof ReadyToTransfer r2t) {
      assertThat(r2t.statSn()).isEqualTo(statSn);
    } else if (pdu instanceof NopIn nop) {
      boolean isPing = nop.initiatorTaskTag() == BasicHeader.RESERVED_TAG;
      assertThat(nop.statSn()).isEqualTo(isPing ? statSn : statSn++);
    } else if (pdu instanceof ScsiResponse response) {
      assertThat(response.statSn()).isEqualTo(statSn++);
    } else if (pdu instanceof Reject reject) {
      assertThat(reject.statSn()).isEqualTo(statSn++);
    } else if (pdu instanceof TaskManagementResponse response) {
      assertThat(response.statSn()).isEqualTo(statSn++);
    } else if (pdu instanceof LogoutResponse response) {
      assertThat(response.statSn()).isEqualTo(statSn++);
    } else if (pdu instanceof TextResponse response) {
      assertThat(response.statSn()).isEqualTo(statSn++);
    } else if (pdu instanceof AsyncMessage message) {
      assertThat(message.statSn()).isEqualTo(statSn++);
    }
  }

  <T extends Pdu> T only(Class<T> type) {
    List<Pdu> pdus = sent();
    assertThat(pdus).hasSize(1);
    assertThat(pdus.get(0)).isInstanceOf(type);
    return type.cast(pdus.get(0));
  }

  static byte[] bytes(Pdu pdu) {
    byte[] bytes = new byte[pdu.data().readableBytes()];
    pdu.data().getBytes(pdu.data().readerIndex(), bytes);
    return bytes;
  }

  /** The data of a read, whose Data-Ins must be in order. */
  static byte[] whole(List<Pdu> pdus) {
    ByteBuf whole = Unpooled.buffer();
    for (int i = 0; i < pdus.size(); i++) {
      DataIn dataIn = (DataIn) pdus.get(i);
      assertThat(dataIn.dataSn()).isEqualTo(i);
      assertThat(dataIn.bufferOffset()).isEqualTo(whole.writerIndex());
      assertThat(dataIn.hasStatus()).isEqualTo(i == pdus.size() - 1);
      whole.writeBytes(dataIn.data());
    }
    return ByteBufUtil.getBytes(whole);
  }

  static void assertSense(ScsiResponse response, int key, int code, int qualifier) {
    byte[] data = bytes(response);
    assertThat(response.status()).isEqualTo(2);
    assertThat(data[2 + 2]).isEqualTo((byte) key);
    assertThat(data[2 + 12]).isEqualTo((byte) code);
    assertThat(data[2 + 13]).isEqualTo((byte) qualifier);
  }

  int nextCmdSn = 1;

  ScsiCommand read(int tag, int length) {
    return read(tag, length, nextCmdSn++, Attribute.SIMPLE);
  }

  /** Has a read of so many bytes begin, whose data come when the test says so. */
  LateSource lateRead(int length) {
    LateSource source = new LateSource();
    device.script = command -> new Execution.SendData(length, source);
    receive(read(1, length));
    return source;
  }

  static ScsiCommand read(int tag, int length, int cmdSn, Attribute attribute) {
    return new ScsiCommand(
        false,
        true,
        true,
        false,
        attribute,
        0,
        tag,
        length,
        0,
        cmdSn,
        0,
        new byte[16],
        Unpooled.EMPTY_BUFFER);
  }

  /** A write whose data all come with it. */
  ScsiCommand write(int tag, int length, Attribute attribute) {
    return write(tag, length, true, 0, length, attribute);
  }

  /** A write of which a part comes with it, and more unasked. */
  ScsiCommand write(int tag, int length, Attribute attribute, int immediate) {
    return write(tag, length, false, 0, immediate, attribute);
  }

  ScsiCommand write(int tag, int length, boolean last, int offset, int immediate) {
    return write(tag, length, last, offset, immediate, Attribute.SIMPLE);
  }

  private ScsiCommand write(
      int tag, int length, boolean last, int offset, int immediate, Attribute attribute) {
    return new ScsiCommand(
        false,
        last,
        false,
        true,
        attribute,
        0,
        tag,
        length,
        0,
        nextCmdSn++,
        0,
        new byte[16],
        data(offset, immediate));
  }

  DataOut dataOut(int tag, int transferTag, int dataSn, int offset, int length, boolean last) {
    return new DataOut(last, 0, tag, transferTag, 0, dataSn, offset, data(offset, length));
  }

  static NopOut nop(int tag) {
    return new NopOut(true, 0, tag, BasicHeader.RESERVED_TAG, 1, 0, Unpooled.EMPTY_BUFFER);
  }

  /** A ping that wants so many bytes back. */
  NopOut nop(int tag, int length) {
    return new NopOut(true, 0, tag, BasicHeader.RESERVED_TAG, 1, 0, data(0, length));
  }

  static TaskManagementRequest abortTask(int tag, int referenced) {
    return new TaskManagementRequest(
        true, TaskManagementRequest.ABORT_TASK, 0, tag, referenced, 1, 0, 1, 0);
  }

  static Execution pattern(int length) {
    return new Execution.SendData(
        length,
        (offset, destination, index, count, listener) -> {
          destination.setBytes(index, patternBytes((int) offset, count));
          listener.done(Response.GOOD);
        });
  }

  /** A buffer that fails the test if it is never released. */
  ByteBuf data(int offset, int length) {
    return length == 0
        ? Unpooled.EMPTY_BUFFER
        : allocator.directBuffer(length, length).writeBytes(patternBytes(offset, length));
  }

  static byte[] patternBytes(int offset, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) ((offset + i) * 31 + (offset + i) / 256);
    }
    return bytes;
  }

  /** A connection whose other end may leave unread what is sent. */
  static final class Wire extends EmbeddedChannel {

    private boolean isStuck;

    private Wire(Ticker clock) {
      super(builder().ticker(clock).handlers(new LossOfTheUnsent()));
    }

    /** Has the initiator read, or read nothing more. */
    void setStuck(boolean stuck) {
      isStuck = stuck;
      flush();
      runPendingTasks();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer in) throws Exception {
      if (!isStuck) {
        super.doWrite(in);
      }
    }
  }

  /** What was not sent when the connection was closed is lost, as it should be. */
  private static final class LossOfTheUnsent extends ChannelInboundHandlerAdapter {

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (!(cause instanceof ClosedChannelException)) {
        ctx.fireExceptionCaught(cause);
      }
    }
  }

  private final class Meter implements CommandMeter {

    @Override
    public void ended(CommandKind kind, long nanos) {
      metered.add(kind + " " + nanos);
    }

    @Override
    public void read(long bytes) {
      metered.add("read " + bytes);
    }

    @Override
    public void written(long bytes) {
      metered.add("written " + bytes);
    }
  }

  /** Completes its reads when the test says so. */
  static final class LateSource implements Execution.DataSource {

    record Read(Runnable fill, ResponseListener listener) {}

    static final List<LateSource> ALL = new ArrayList<>();

    final List<Read> reads = new ArrayList<>();

    LateSource() {
      ALL.add(this);
    }

    /** Ends what no test has ended, as every I/O ends some time. */
    static void completeAll() {
      ALL.forEach(source -> source.complete(Response.GOOD));
      ALL.clear();
    }

    @Override
    public void read(
        long offset, ByteBuf destination, int index, int length, ResponseListener listener) {
      reads.add(
          new Read(
              () -> destination.setBytes(index, patternBytes((int) offset, length)), listener));
    }

    void completeLast(Response response) {
      Read last = reads.remove(reads.size() - 1);
      last.fill.run();
      last.listener.done(response);
    }

    void complete(Response response) {
      List<Read> ended = List.copyOf(reads);
      reads.clear();
      for (Read read : ended) {
        read.fill.run();
        read.listener.done(response);
      }
    }
  }

  /** Keeps what is written. */
  static final class Collector implements Execution.DataSink {

    final ByteBuf collected = Unpooled.buffer();
    boolean isFinished;
    boolean isDiscarded;

    @Override
    public void write(
        long offset, ByteBuf source, int index, int length, ResponseListener listener) {
      assertThat(offset).isEqualTo(collected.readableBytes());
      collected.writeBytes(source, index, length);
      listener.done(Response.GOOD);
    }

    @Override
    public void finish(long received, ResponseListener listener) {
      isFinished = true;
      listener.done(Response.GOOD);
    }

    @Override
    public void discard() {
      isDiscarded = true;
    }

    byte[] bytes() {
      byte[] bytes = new byte[collected.readableBytes()];
      collected.getBytes(0, bytes);
      return bytes;
    }
  }

  /** Does what the test says, and remembers what it was asked. */
  static final class ScriptedDevice implements DeviceServer, Nexus {

    final List<Command> commands = new ArrayList<>();
    Function<Command, Execution> script = command -> pattern(0);
    NexusListener listener = () -> CompletableFuture.completedFuture(null);
    boolean isAbandoned;
    boolean isClosed;
    boolean isCutOff;

    /** Completes when the nexus has left everywhere. */
    CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

    @Override
    public Nexus attach(NexusId id, NexusListener newListener) {
      listener = newListener;
      return this;
    }

    @Override
    public CompletableFuture<Boolean> reset(Nexus cause) {
      return CompletableFuture.completedFuture(!isCutOff);
    }

    @Override
    public NexusId id() {
      return new NexusId("iqn.2026-01.test:initiator,i,0x000000000001", 1);
    }

    @Override
    public Execution start(Command command) {
      commands.add(command);
      return script.apply(command);
    }

    @Override
    public CompletableFuture<Void> leave() {
      return left;
    }

    @Override
    public void abandon() {
      isAbandoned = true;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
