package io.sandrift.server.iscsi.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Ticker;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.iscsi.codec.PduFault;
import io.sandrift.iscsi.pdu.AsyncMessage;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.DataOut;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LogoutRequest;
import io.sandrift.iscsi.pdu.LogoutResponse;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.NopOut;
import io.sandrift.iscsi.pdu.Opcode;
import io.sandrift.iscsi.pdu.Reject;
import io.sandrift.iscsi.pdu.Residual;
import io.sandrift.iscsi.pdu.ScsiCommand;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.SnackRequest;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TextRequest;
import io.sandrift.iscsi.pdu.TextResponse;
import io.sandrift.iscsi.text.SessionParameters;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.iscsi.login.TextPhase;
import io.sandrift.server.iscsi.login.TextStep;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.scsi.task.DeviceServer;
import io.sandrift.server.scsi.task.Nexus;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ScsiStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * An iSCSI session in its full feature phase, with its one connection (MaxConnections is 1). It
 * orders the initiator's PDUs, runs its SCSI commands as tasks, and sends the responses. All but
 * the methods that say otherwise are confined to the connection's event loop.
 *
 * <pre>
 *   OPEN ──logout──▶ LEAVING ──response sent──▶ CLOSED ──last I/O ended──▶ ended
 *     └───────connection lost, drop, protocol error──▶┘
 * </pre>
 */
public final class Session {

  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  /** Unsent bytes at which reading stops. Data-In alone stays far below. */
  private static final long LARGE_BACKLOG_BYTES = 4L * 1024 * 1024;

  /** Unsent bytes at which the session is dropped. One receive can't cause that much. */
  private static final long MAX_BACKLOG_BYTES = 64L * 1024 * 1024;

  private enum State {
    OPEN,
    LEAVING,
    CLOSED
  }

  private final SessionIdentity identity;
  private final SessionParameters parameters;
  private final SessionLimits limits;
  private final Channel channel;
  private volatile @Nullable InetAddress client;
  private final Supplier<Optional<String>> loginRefusal;
  private final Ticker clock;
  private final SessionOwner owner;
  private final DataFlow flow;
  private final Transmitter transmitter;
  private final CommandWindow window;
  private final TextPhase text;
  private final TaskSet tasks = new TaskSet();

  /** Aborted tasks, as long as they have I/O in flight. */
  private final Set<Task> aborted = new HashSet<>();

  private final TaskManagement management = new TaskManagement(this, tasks);
  private final SessionCounters counters;
  private final RoundTripEstimator echo;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final long sinceMillis = System.currentTimeMillis();

  private @Nullable DeviceServer device;
  private @Nullable Nexus nexus;

  private final FairShare fairShare =
      new FairShare(ProcessorLag.SYSTEM::stretch, this::runningReadsAndWrites);

  /** Null unless the volume has a limit. */
  private @Nullable Throttle volumeLimit;

  /** Null unless the volume's limit or the fair share holds commands back. */
  private @Nullable ThrottledTasks held;

  private State state = State.OPEN;
  private int statSn;
  private int lastTargetTransferTag;
  private volatile long lastHeardNanos;
  private boolean isPingInFlight;
  private boolean isLogoutRequested;

  /**
   * The sequence numbers at the end of the login.
   *
   * @param expCmdSn the CmdSN of the first command of the full feature phase
   * @param statSn the StatSN of the first status after the login
   */
  public record FirstNumbers(int expCmdSn, int statSn) {}

  /**
   * What the login has settled.
   *
   * @param refusal answers {@link #loginRefusal}; called on any thread, and must not block
   */
  public record Login(
      SessionIdentity identity, SessionParameters parameters, Supplier<Optional<String>> refusal) {}

  public Session(
      Login login,
      SessionLimits limits,
      DataInFlight dataInFlight,
      Channel channel,
      TextPhase text,
      FirstNumbers first,
      SessionOwner owner) {
    this.identity = login.identity();
    this.parameters = login.parameters();
    this.loginRefusal = login.refusal();
    this.limits = limits;
    this.channel = channel;
    this.clock = channel.eventLoop().ticker();
    this.lastHeardNanos = clock.nanoTime();
    this.text = text;
    this.owner = owner;
    this.counters = new SessionCounters(owner.meter());
    this.echo = new RoundTripEstimator(lastHeardNanos);
    this.statSn = first.statSn();
    this.window = new CommandWindow(first.expCmdSn(), limits.commands());
    Digests digests = new Digests(parameters.headerDigest(), parameters.dataDigest());
    this.flow = new DataFlow(channel, dataInFlight.share(), digests, limits.commands());
    this.transmitter = flow.transmitter();
  }

  /** Begins the nexus of a normal session. Called before the first PDU is handed in. */
  public void attach(DeviceServer deviceServer) {
    device = deviceServer;
    nexus = deviceServer.attach(identity.nexusId(), this::abortAll);
    owner.attached(this);
    if (held != null) {
      window.narrow(held.freeSlots());
    }
  }

  /** Sets the throttle for reads and writes, or removes it if null. From any thread. */
  public void limitBy(@Nullable Throttle throttle) {
    if (!eventLoop().inEventLoop()) {
      eventLoop().execute(() -> limitBy(throttle));
      return;
    }
    volumeLimit = throttle;
    applyLimits();
  }

  private void applyLimits() {
    Throttle throttle = fairShare.and(volumeLimit);
    List<Task> waiting = held == null ? List.of() : held.drain();
    held = throttle == null ? null : new ThrottledTasks(this, throttle);
    for (Task task : waiting) {
      if (!isHeld(task)) {
        startHeld(task);
      }
    }
  }

  /** Another nexus's reset or preemption ends all tasks; from any thread. */
  private CompletableFuture<Void> abortAll() {
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    if (eventLoop().inEventLoop()) {
      abortForAnother(() -> quiet.complete(null));
    } else {
      try {
        eventLoop().execute(() -> abortForAnother(() -> quiet.complete(null)));
      } catch (RejectedExecutionException e) {
        // The server stops; its sessions have ended.
        quiet.complete(null);
      }
    }
    return quiet;
  }

  /**
   * Sends TASK ABORTED for each task, so that the initiator needn't wait for a timeout. It may
   * retry at once, so the status waits for the task's I/O to end.
   */
  private void abortForAnother(Runnable rest) {
    tasks.all().forEach(task -> task.whenQuiet(() -> sendAborted(task)));
    abortAndWaitForAll(rest);
  }

  private void sendAborted(Task task) {
    if (state == State.OPEN) {
      updateWindow();
      send(task, Response.of(ScsiStatus.TASK_ABORTED), task.residual(0), task.sentPdus(), statSn++);
    }
  }

  // ---- What others may know; from any thread.

  public SessionIdentity identity() {
    return identity;
  }

  /** The time since the initiator last sent anything. From any thread. */
  public Duration silence() {
    return Duration.ofNanos(clock.nanoTime() - lastHeardNanos);
  }

  public SessionParameters parameters() {
    return parameters;
  }

  public SessionCounters counters() {
    return counters;
  }

  public RoundTripEstimator echo() {
    return echo;
  }

  public Channel channel() {
    return channel;
  }

  /** Records the real client address of a connection that another server relays. */
  public void relayedFor(InetAddress itsClient) {
    client = itsClient;
  }

  /**
   * Why the login of this session would be refused if the host repeated it now; empty if it would
   * succeed. A host that is refused waits for its disk, so such a session must not be moved.
   */
  public Optional<String> loginRefusal() {
    return loginRefusal.get();
  }

  /** Where the client is, with its port unless another server relays the connection. */
  public String client() {
    InetAddress carried = client;
    return carried == null
        ? String.valueOf(channel.remoteAddress()).replaceFirst("^/", "")
        : carried.getHostAddress();
  }

  /** The client's IP address; that of loopback if the connection has none. */
  public InetAddress clientAddress() {
    InetAddress carried = client;
    if (carried != null) {
      return carried;
    }
    return channel.remoteAddress() instanceof InetSocketAddress remote
        ? remote.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  /** When it began, in milliseconds since 1970. */
  public long sinceMillis() {
    return sinceMillis;
  }

  /**
   * Completes when the session is closed and none of its I/O is in flight: nothing of it can reach
   * a volume any more.
   */
  public CompletableFuture<Void> whenEnded() {
    return ended;
  }

  /** Ends the session without notifying the initiator, from any thread. */
  public CompletableFuture<Void> drop(String reason) {
    eventLoop().execute(() -> close(reason));
    return ended;
  }

  /**
   * Asks the initiator to log out within {@code deadline} (RFC 7143 clause 11.9.1, event 1), from
   * any thread.
   */
  public void requestLogout(Duration deadline) {
    eventLoop()
        .execute(
            () -> {
              isLogoutRequested = true;
              sendAsync(AsyncMessage.LOGOUT_REQUESTED, 0, 0, (int) deadline.toSeconds());
            });
  }

  /**
   * Tells the initiator that the session is dropped now (event 3), and drops it, from any thread.
   */
  public CompletableFuture<Void> dropWithNotice(String reason) {
    eventLoop()
        .execute(
            () -> {
              sendAsync(AsyncMessage.SESSION_WILL_DROP, identity.connectionId(), 0, 0);
              transmitter.flush();
              close(reason);
            });
    return ended;
  }

  /**
   * The last CmdSN of the window that the session begins with; for the response that ends the
   * login.
   */
  public int maxCmdSn() {
    return window.maxCmdSn();
  }

  // ---- What the connection tells.

  /** A batch of received PDUs begins; what is sent waits for {@link #endBatch}. */
  public void beginBatch() {
    if (!transmitter.isInReceiveBatch()) {
      lastHeardNanos = clock.nanoTime();
      transmitter.beginReceiveBatch();
    }
  }

  /** Ends a batch of received PDUs, and sends the answers. */
  public void endBatch() {
    transmitter.endReceiveBatch();
    long backlog = transmitter.backlog();
    if (backlog > MAX_BACKLOG_BYTES) {
      close("the initiator sends requests, and does not read the responses");
    } else if (backlog > LARGE_BACKLOG_BYTES) {
      flow.setCongested(true);
    }
  }

  /** Takes a PDU, and the reference to its data. */
  public void receive(InitiatorPdu pdu) {
    if (state != State.OPEN) {
      pdu.release();
      return;
    }
    if (pdu instanceof ScsiCommand command && !command.immediate()) {
      inOrder(command.cmdSn(), command);
    } else if (pdu instanceof NopOut nop
        && !nop.immediate()
        && nop.initiatorTaskTag() != BasicHeader.RESERVED_TAG) {
      inOrder(nop.cmdSn(), nop);
    } else if (pdu instanceof TaskManagementRequest request && !request.immediate()) {
      inOrder(request.cmdSn(), request);
    } else if (pdu instanceof TextRequest request && !request.immediate()) {
      inOrder(request.cmdSn(), request);
    } else if (pdu instanceof LogoutRequest request && !request.immediate()) {
      inOrder(request.cmdSn(), request);
    } else {
      deliver(pdu);
    }
  }

  /** Takes the place of a PDU that could not be read. */
  public void receive(PduFault fault) {
    if (state != State.OPEN) {
      return;
    }
    switch (fault.kind()) {
      case UNKNOWN_OPCODE -> reject(Reject.COMMAND_NOT_SUPPORTED, fault.header());
      case INVALID_FIELD -> reject(Reject.INVALID_PDU_FIELD, fault.header());
      case DATA_DIGEST -> dataDigestError(fault);
      case HEADER_DIGEST, TOO_LONG -> close(fault.detail());
    }
  }

  /** The channel takes data again. */
  public void writable() {
    flow.resumeSoon();
    flow.setCongested(false);
  }

  /**
   * Pings an idle initiator, and closes the session if it doesn't answer. Call this periodically.
   */
  public void checkAlive() {
    long silence = clock.nanoTime() - lastHeardNanos;
    if (state != State.OPEN) {
      return;
    }
    if (isPingInFlight) {
      if (silence > limits.nopInterval().plus(limits.nopTimeout()).toNanos()) {
        close("no answer to a NOP-In within " + limits.nopTimeout().toSeconds() + " s");
      } else if (silence < limits.nopInterval().toNanos()) {
        isPingInFlight = false;
      }
    } else if (silence > limits.nopInterval().toNanos()) {
      isPingInFlight = true;
      ping();
    }
  }

  /** Sends a NOP-In that the initiator must answer, and returns its target transfer tag. */
  public int ping() {
    int tag = nextTargetTransferTag();
    if (state != State.CLOSED) {
      updateWindow();
      transmitter.send(
          new NopIn(
              0,
              BasicHeader.RESERVED_TAG,
              tag,
              statSn,
              window.expCmdSn(),
              window.maxCmdSn(),
              Unpooled.EMPTY_BUFFER));
    }
    return tag;
  }

  /** Ends the session; its tasks in flight are aborted. May be called twice. */
  public void close(String reason) {
    if (state == State.CLOSED) {
      return;
    }
    boolean isOrderly = state == State.LEAVING;
    state = State.CLOSED;
    LOG.atLevel(isOrderly || identity.isDiscovery() ? Level.DEBUG : Level.INFO)
        .log(
            "session {} of {} to {} closed: {}",
            identity.tsih(),
            identity.initiatorName(),
            identity.targetName(),
            reason);
    dropHeldBack();
    transmitter.close();
    channel.close();
    if (nexus != null) {
      nexus.abandon();
    }
    abortAndWaitForAll(
        () -> {
          if (nexus != null) {
            nexus.close();
          }
          owner.ended(this);
          ended.complete(null);
        });
  }

  // ---- What tasks and transfers use.

  EventLoop eventLoop() {
    return channel.eventLoop();
  }

  Transmitter transmitter() {
    return transmitter;
  }

  DataFlow flow() {
    return flow;
  }

  /** Whether the initiator may be sent anything but the end of its logout. */
  boolean isOpen() {
    return state == State.OPEN;
  }

  DeviceServer device() {
    return Objects.requireNonNull(device, "a discovery session has no device");
  }

  SessionOwner owner() {
    return owner;
  }

  CommandWindow window() {
    return window;
  }

  Nexus nexus() {
    return Objects.requireNonNull(nexus, "a discovery session has no commands");
  }

  int maxSendDataSegmentLength() {
    return text.peerMaxRecvDataSegmentLength();
  }

  int nextStatSn() {
    return statSn;
  }

  /** The number for a PDU with a status that no task ends with. */
  int takeStatSn() {
    return statSn++;
  }

  int nextTargetTransferTag() {
    lastTargetTransferTag++;
    if (lastTargetTransferTag == BasicHeader.RESERVED_TAG) {
      lastTargetTransferTag = 0;
    }
    return lastTargetTransferTag;
  }

  /** When the batch of PDUs that is being handled was read. */
  long batchNanos() {
    return lastHeardNanos;
  }

  void countRead(int bytes) {
    counters.countRead(bytes);
  }

  void countWritten(int bytes) {
    counters.countWritten(bytes);
  }

  /**
   * Takes the task out of the set, so that the window in the PDU that ends it is up to date, and
   * gives that PDU its StatSN. {@link #ended} is to follow when the PDU is sent.
   */
  int takeStatSn(Task task) {
    tasks.remove(task);
    updateWindow();
    long now = clock.nanoTime();
    counters.countEnded(CommandKind.of(task.command.operationCode()), now - task.beganNanos);
    if (ThrottledTasks.mayHold(task) && fairShare.ended(now - task.beganNanos)) {
      eventLoop().execute(this::applyLimits);
    }
    echo.answered(statSn, now);
    return statSn++;
  }

  private void updateWindow() {
    int inFlight = tasks.size();
    int places = flow.commands(inFlight);
    if (held != null) {
      places = Math.min(places, held.freeSlots());
      // Commands that wait for their fair share are load on this server.
      inFlight -= volumeLimit == null ? 0 : held.size();
    }
    window.update(places);
    counters.setInFlight(inFlight);
  }

  private int runningReadsAndWrites() {
    return (int)
        tasks.all().stream()
            .filter(task -> !task.isBlocked() && ThrottledTasks.mayHold(task))
            .count();
  }

  /** Counts the time that commands have waited, if the volume has a limit. */
  void countHeld(long nanos) {
    if (volumeLimit != null) {
      counters.countHeld(nanos);
    }
  }

  /**
   * Starts a task that has waited for its limit. That wait doesn't count as this server's load or
   * latency.
   */
  void startHeld(Task task) {
    task.beganNanos = clock.nanoTime();
    updateWindow();
    task.start();
  }

  private void forgetHeld(Task task) {
    if (held != null && task.isBlocked()) {
      held.forget(task);
    }
  }

  /** The task's last PDU is on its way. */
  void ended(Task task) {
    task.over();
    startUnblocked();
  }

  /** Sends the response that ends the task. */
  void finish(Task task, Response response, Residual residual, int expDataSn) {
    forgetHeld(task);
    if (response.isStorageFailure()) {
      counters.countFailure();
    }
    send(task, response, residual, expDataSn, takeStatSn(task));
    ended(task);
  }

  private void send(
      Task task, Response response, Residual residual, int expDataSn, int takenStatSn) {
    byte[] sense = response.sense();
    ByteBuf data = Unpooled.EMPTY_BUFFER;
    if (sense.length > 0) {
      data = channel.alloc().buffer(2 + sense.length).writeShort(sense.length).writeBytes(sense);
    }
    ScsiResponse pdu =
        new ScsiResponse(
            ScsiResponse.COMPLETED,
            response.status().wireValue(),
            task.initiatorTaskTag,
            takenStatSn,
            window.expCmdSn(),
            window.maxCmdSn(),
            expDataSn,
            residual,
            data);
    transmitter.send(pdu);
    pdu.release();
  }

  // ---- PDUs.

  private void inOrder(int cmdSn, InitiatorPdu pdu) {
    switch (window.receive(cmdSn, pdu)) {
      case DELIVER -> {
        deliver(pdu);
        for (InitiatorPdu next = nextHeldBack(); next != null; next = nextHeldBack()) {
          deliver(next);
        }
      }
      case HELD -> {
        flow.park(pdu.data().readableBytes());
        if (flow.isFull()) {
          close("out-of-order commands hold more data than the session's memory limit allows");
        }
      }
      case IGNORE -> pdu.release();
    }
  }

  /** The next PDU that arrived out of order, if its CmdSN is now due. */
  private @Nullable InitiatorPdu nextHeldBack() {
    InitiatorPdu next = window.next();
    if (next != null) {
      flow.unpark(next.data().readableBytes());
    }
    return next;
  }

  private void dropHeldBack() {
    flow.unpark(window.heldBytes());
    window.clear();
  }

  private void deliver(InitiatorPdu pdu) {
    if (!(pdu instanceof ScsiCommand || pdu instanceof DataOut)) {
      // The answer announces the command window. The request holds no place there, and there
      // may be memory for more data than when the last command ended.
      updateWindow();
    }
    if (state != State.OPEN) {
      pdu.release();
    } else if (identity.isDiscovery()
        && !(pdu instanceof TextRequest || pdu instanceof LogoutRequest || pdu instanceof NopOut)) {
      reject(Reject.PROTOCOL_ERROR, pdu);
    } else if (pdu instanceof ScsiCommand command) {
      command(command);
    } else if (pdu instanceof DataOut dataOut) {
      dataOut(dataOut);
    } else if (pdu instanceof NopOut nopOut) {
      nopOut(nopOut);
    } else if (pdu instanceof TaskManagementRequest request) {
      management.receive(request);
    } else if (pdu instanceof TextRequest request) {
      text(request);
    } else if (pdu instanceof LogoutRequest request) {
      logout(request);
    } else if (pdu instanceof SnackRequest) {
      // Error recovery level 0 has no SNACK (RFC 7143 clause 7.1).
      reject(Reject.SNACK_REJECT, pdu);
    } else if (pdu instanceof LoginRequest) {
      // A login request in the full feature phase is a protocol error that ends the connection
      // (clause 6.3).
      reject(Reject.PROTOCOL_ERROR, pdu);
      transmitter.flush();
      close("login request in the full feature phase");
    }
  }

  private void command(ScsiCommand pdu) {
    // Answers that the host had not seen when it sent this command were still in its queue.
    int unseen = Math.min(limits.commands(), Math.max(0, statSn - pdu.expStatSn()));
    counters.countCommand(1 + tasks.size() + unseen);
    echo.commanded(pdu.expStatSn(), lastHeardNanos);
    if (tasks.get(pdu.initiatorTaskTag()) != null) {
      updateWindow();
      reject(Reject.TASK_IN_PROGRESS, pdu);
      return;
    }
    if (pdu.immediate() && tasks.size() >= limits.commands() + limits.immediateCommands()) {
      reject(Reject.IMMEDIATE_COMMAND_REJECT, pdu);
      return;
    }
    Task task = new Task(this, pdu);
    boolean mayStart = tasks.add(task) && !isHeld(task);
    int unsolicited = pdu.data().readableBytes();
    flow.arrived(unsolicited);
    updateWindow();
    if (unsolicited > 0 && flow.isFull()) {
      finish(task, Response.of(ScsiStatus.TASK_SET_FULL), task.residual(0), 0);
    } else if (mayStart) {
      task.start();
    } else {
      task.block();
    }
  }

  private void startUnblocked() {
    for (Task task = tasks.unblock(); task != null; task = tasks.unblock()) {
      if (!isHeld(task)) {
        task.start();
      }
    }
  }

  private boolean isHeld(Task task) {
    return held != null && held.holds(task);
  }

  private void dataOut(DataOut pdu) {
    Task task = tasks.get(pdu.initiatorTaskTag());
    if (task == null) {
      // The rest of a command that has ended early, with an error or by an abort.
      pdu.release();
    } else {
      task.receive(pdu);
    }
  }

  private void nopOut(NopOut pdu) {
    if (pdu.initiatorTaskTag() != BasicHeader.RESERVED_TAG) {
      int length = Math.min(pdu.data().readableBytes(), maxSendDataSegmentLength());
      transmitter.send(
          new NopIn(
              pdu.lun(),
              pdu.initiatorTaskTag(),
              BasicHeader.RESERVED_TAG,
              statSn++,
              window.expCmdSn(),
              window.maxCmdSn(),
              pdu.data().slice(pdu.data().readerIndex(), length)));
    }
    pdu.release();
  }

  private void text(TextRequest pdu) {
    byte[] header = headerOf(pdu);
    TextStep step = text.receive(pdu);
    if (step instanceof TextStep.Reply reply) {
      TextResponse response =
          new TextResponse(
              reply.last(),
              reply.more(),
              pdu.lun(),
              pdu.initiatorTaskTag(),
              reply.targetTransferTag(),
              statSn++,
              window.expCmdSn(),
              window.maxCmdSn(),
              reply.data());
      transmitter.send(response);
      response.release();
    } else if (step instanceof TextStep.Refused refused) {
      LOG.debug("session {}: text refused: {}", identity.tsih(), refused.detail());
      reject(refused.reason(), header);
    }
  }

  private void logout(LogoutRequest pdu) {
    boolean isOurs =
        pdu.reason() == LogoutRequest.CLOSE_SESSION
            || pdu.connectionId() == identity.connectionId();
    int response;
    if (pdu.reason() == LogoutRequest.REMOVE_FOR_RECOVERY) {
      response = LogoutResponse.RECOVERY_NOT_SUPPORTED;
    } else {
      response = isOurs ? LogoutResponse.CLOSED : LogoutResponse.CID_NOT_FOUND;
    }
    if (response != LogoutResponse.CLOSED) {
      sendLogoutResponse(pdu, response);
      return;
    }
    state = State.LEAVING;
    abortAndWaitForAll(
        () -> {
          CompletableFuture<Void> left =
              nexus == null ? CompletableFuture.completedFuture(null) : nexus.leave();
          if (left.isDone()) {
            loggedOut(pdu);
          } else {
            left.thenRunAsync(() -> loggedOut(pdu), eventLoop())
                .exceptionally(FaultHandler::endOfChain);
          }
        });
  }

  private void loggedOut(LogoutRequest pdu) {
    if (state != State.LEAVING) {
      return;
    }
    sendLogoutResponse(pdu, LogoutResponse.CLOSED);
    transmitter.flush();
    channel
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener((ChannelFutureListener) done -> close("the initiator logged out"));
  }

  private void sendLogoutResponse(LogoutRequest pdu, int response) {
    transmitter.send(
        new LogoutResponse(
            response,
            pdu.initiatorTaskTag(),
            statSn++,
            window.expCmdSn(),
            window.maxCmdSn(),
            // An initiator that leaves at our request may come back at once.
            isLogoutRequested ? 0 : parameters.defaultTime2Wait(),
            parameters.defaultTime2Retain()));
  }

  /** Ends a task without a response, and does the rest when its I/O has ended. */
  void abort(Task task, Runnable rest) {
    end(List.of(task));
    whenQuiet(List.of(task), rest);
    if (state == State.OPEN) {
      startUnblocked();
    }
  }

  /** Aborts all tasks, and waits for the I/O of those too that were aborted before. */
  void abortAndWaitForAll(Runnable rest) {
    end(tasks.all());
    whenQuiet(List.copyOf(aborted), rest);
  }

  /** An aborted task that still has I/O in flight; null when there is none with this tag. */
  @Nullable Task aborted(int initiatorTaskTag) {
    return aborted.stream()
        .filter(task -> task.initiatorTaskTag == initiatorTaskTag)
        .findFirst()
        .orElse(null);
  }

  private void end(List<Task> toAbort) {
    for (Task task : toAbort) {
      tasks.remove(task);
      forgetHeld(task);
      aborted.add(task);
      task.over();
      task.whenQuiet(() -> aborted.remove(task));
    }
    updateWindow();
  }

  private static void whenQuiet(List<Task> ended, Runnable rest) {
    int[] remaining = {ended.size()};
    if (ended.isEmpty()) {
      rest.run();
    }
    for (Task task : ended) {
      task.whenQuiet(
          () -> {
            if (--remaining[0] == 0) {
              rest.run();
            }
          });
    }
  }

  // ---- Refusals.

  private void dataDigestError(PduFault fault) {
    reject(Reject.DATA_DIGEST_ERROR, fault.header());
    if (Opcode.ofFirstByte(fault.header()[0]) != Opcode.DATA_OUT) {
      // The PDU's CmdSN is lost. At error recovery level 0, only a new session fills that
      // gap.
      transmitter.flush();
      close("the data of a request did not match their digest");
      return;
    }
    Task task = tasks.get(BasicHeader.initiatorTaskTag(Unpooled.wrappedBuffer(fault.header()), 0));
    if (task != null) {
      finish(task, TransferSense.DIGEST_ERROR, task.residual(0), 0);
    }
  }

  private void reject(int reason, InitiatorPdu pdu) {
    byte[] header = headerOf(pdu);
    pdu.release();
    reject(reason, header);
  }

  private static byte[] headerOf(InitiatorPdu pdu) {
    byte[] header = new byte[BasicHeader.BYTES];
    pdu.encodeHeader(Unpooled.wrappedBuffer(header), 0);
    return header;
  }

  private void reject(int reason, byte[] header) {
    transmitter.send(
        new Reject(
            reason,
            statSn++,
            window.expCmdSn(),
            window.maxCmdSn(),
            0,
            Unpooled.wrappedBuffer(header)));
  }

  private void sendAsync(int event, int parameter1, int parameter2, int parameter3) {
    if (state == State.OPEN) {
      transmitter.send(
          new AsyncMessage(
              0,
              statSn++,
              window.expCmdSn(),
              window.maxCmdSn(),
              event,
              parameter1,
              parameter2,
              parameter3,
              Unpooled.EMPTY_BUFFER));
      transmitter.flush();
    }
  }
}
