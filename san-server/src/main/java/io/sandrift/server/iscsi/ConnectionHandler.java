package io.sandrift.server.iscsi;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.codec.PduEncoder;
import io.sandrift.iscsi.codec.PduFault;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LoginResponse;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.pdu.NopOut;
import io.sandrift.iscsi.pdu.TargetPdu;
import io.sandrift.iscsi.text.SessionParameters;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.iscsi.login.LoginOutcome;
import io.sandrift.server.iscsi.login.LoginPhase;
import io.sandrift.server.iscsi.login.LoginStep;
import io.sandrift.server.iscsi.login.TargetLookup;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.HostLease;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.server.scsi.task.HostKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The Netty handler of one iSCSI connection. It runs the login, creates the session, and then
 * passes the received PDUs to that session. Confined to the connection's event loop.
 *
 * <pre>
 *   DECISION ◀──first request── LOGIN ──last request──▶ ADMISSION ──earlier ended, nexus opened──▶ FULL_FEATURE
 *    │     └────served here───▶   └─failed, redirected, late─┴────────────────┴──▶ CLOSED
 *    └────relayed to another server, this handler is removed
 * </pre>
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** Initiators send less text than this in a whole login. */
  private static final int USUAL_TEXT_BYTES = 2048;

  private enum Phase {
    LOGIN,
    DECISION,
    ADMISSION,
    FULL_FEATURE,
    CLOSED
  }

  private final TargetServer server;
  private final PduDecoder decoder;
  private final PduEncoder encoder = new PduEncoder();
  private final LoginPhase login;
  private final PortalEnvironment environment;

  private Phase phase = Phase.LOGIN;
  private @Nullable Session session;

  /** Null until the nexus is opened, and in a discovery session. */
  private @Nullable HostLease lease;

  private boolean isReading;

  /** Its slot among the unfinished logins. */
  private final ConnectionSlots.Slot slot;

  /** Its slot among logins with long texts, once it has sent that much. */
  private ConnectionSlots.@Nullable Slot longLoginSlot;

  private int textBytes;

  private @Nullable ScheduledFuture<?> loginTimer;
  private @Nullable ScheduledFuture<?> aliveTimer;
  private @Nullable ScheduledFuture<?> discoveryTimer;

  ConnectionHandler(
      TargetServer server,
      PduDecoder decoder,
      LoginPhase login,
      PortalEnvironment environment,
      ConnectionSlots.Slot slot) {
    this.server = server;
    this.decoder = decoder;
    this.login = login;
    this.environment = environment;
    this.slot = slot;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    long millis = server.limits().loginTimeout().toMillis();
    loginTimer =
        ctx.executor()
            .schedule(
                FaultHandler.guarded(() -> loginTimedOut(ctx)), millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (phase == Phase.FULL_FEATURE && session != null) {
      session.beginBatch();
      tellLease(message);
      if (message instanceof InitiatorPdu pdu) {
        session.receive(pdu);
      } else if (message instanceof PduFault fault) {
        session.receive(fault);
      }
    } else if (message instanceof LoginRequest request && phase == Phase.LOGIN) {
      login(ctx, request);
    } else {
      refuse(ctx, message);
    }
  }

  private void tellLease(Object message) {
    if (lease == null) {
      return;
    }
    if (!isReading) {
      isReading = true;
      lease.heard();
    }
    if (message instanceof NopOut nop) {
      lease.answered(nop.targetTransferTag());
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    isReading = false;
    if (session != null && phase == Phase.FULL_FEATURE) {
      session.endBatch();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable() && session != null && phase == Phase.FULL_FEATURE) {
      session.writable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    phase = Phase.CLOSED;
    if (lease != null) {
      lease.end();
    }
    if (aliveTimer != null) {
      aliveTimer.cancel(false);
    }
    if (discoveryTimer != null) {
      discoveryTimer.cancel(false);
    }
    if (session != null) {
      session.close("the connection was lost");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("connection from {} failed: {}", ctx.channel().remoteAddress(), cause.toString());
    } else {
      FaultHandler.report("The iSCSI connection from " + ctx.channel().remoteAddress(), cause);
    }
    ctx.close();
  }

  private void login(ChannelHandlerContext ctx, LoginRequest request) {
    slot.requestReceived();
    textBytes += request.data().readableBytes();
    if (textBytes > USUAL_TEXT_BYTES && longLoginSlot == null && ctx.channel().isOpen()) {
      longLoginSlot = server.longLogins().enter(environment.client(), () -> evictAsLong(ctx));
    }
    InetAddress from = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
    if (!environment.client().equals(from)) {
      server.addRelay(from);
    }
    take(ctx, login.receive(request));
  }

  /** From any thread. */
  private static void evictAsLong(ChannelHandlerContext ctx) {
    LOG.info(
        "connection from {} is closed: too many unfinished logins have long texts",
        ctx.channel().remoteAddress());
    ctx.close();
  }

  private void take(ChannelHandlerContext ctx, LoginStep step) {
    if (step instanceof LoginStep.Continue more) {
      slot.answered();
      write(ctx, more.response());
    } else if (step instanceof LoginStep.Failed failed) {
      line()
          .log(
              "login {}from {} failed: {}",
              environment.who(),
              ctx.channel().remoteAddress(),
              failed.reason());
      environment.tellRefusal(server.refusals(), failed.reason());
      writeAndClose(ctx, failed.response());
    } else if (step instanceof LoginStep.Redirected redirected) {
      line()
          .log(
              "login {}from {} is sent to {}",
              environment.who(),
              ctx.channel().remoteAddress(),
              redirected.address());
      writeAndClose(ctx, redirected.response());
    } else if (step instanceof LoginStep.Waiting waiting) {
      phase = Phase.DECISION;
      waiting
          .decision()
          .whenCompleteAsync(
              (lookup, failure) -> decided(ctx, waiting, lookup, failure), ctx.executor())
          .exceptionally(FaultHandler::endOfChain);
    } else if (step instanceof LoginStep.Completed completed) {
      phase = Phase.ADMISSION;
      admit(ctx, completed);
    }
  }

  private void decided(
      ChannelHandlerContext ctx,
      LoginStep.Waiting waiting,
      @Nullable TargetLookup lookup,
      @Nullable Throwable failure) {
    LoginRequest request = waiting.request();
    if (lookup instanceof TargetLookup.Relayed relayed) {
      ctx.channel().closeFuture().addListener(closed -> relayed.ended().run());
    }
    if (phase != Phase.DECISION || !ctx.channel().isOpen()) {
      request.release();
      return;
    }
    if (lookup instanceof TargetLookup.Relayed relayed && waiting.isWhole()) {
      relay(ctx, request, relayed.address());
      return;
    }
    request.release();
    phase = Phase.LOGIN;
    if (lookup instanceof TargetLookup.Relayed relayed) {
      // This server has already sent responses, so the login can't be relayed from its start.
      // Redirect it instead.
      take(ctx, login.decided(new TargetLookup.Moved(relayed.address(), false)));
    } else if (lookup != null) {
      take(ctx, login.decided(lookup));
    } else {
      if (failure == null || !FaultHandler.reportIfBug("Routing a login", failure)) {
        LOG.error("no server could be chosen for a login", failure);
      }
      take(ctx, login.decided(TargetLookup.unavailable("the decision failed")));
    }
  }

  /** Relays the connection to another server, beginning with this request. */
  private void relay(ChannelHandlerContext ctx, LoginRequest request, TargetAddress address) {
    ByteBuf received = ctx.alloc().buffer(encoder.sizeOf(request.data().readableBytes()));
    encoder.encode(received, request);
    request.release();
    Relay.begin(server.distribution(), environment.client(), ctx.channel(), address, received)
        .whenComplete(
            (nothing, failure) -> {
              if (phase != Phase.DECISION) {
                return;
              }
              if (failure != null) {
                LOG.warn("can't relay a login to {}: {}", address, failure.toString());
                phase = Phase.LOGIN;
                take(ctx, login.decided(TargetLookup.unavailable(address + " can't be reached")));
                return;
              }
              line()
                  .log(
                      "connection from {} is relayed to {}",
                      ctx.channel().remoteAddress(),
                      address);
              leaveLogin();
              phase = Phase.CLOSED;
              ctx.pipeline().remove(decoder);
              ctx.pipeline().remove(this);
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  /**
   * Assigns the new session its TSIH, after any session that it reinstates has ended, with all its
   * I/O.
   */
  private void admit(ChannelHandlerContext ctx, LoginStep.Completed completed) {
    if (phase != Phase.ADMISSION) {
      return;
    }
    LoginOutcome outcome = completed.outcome();
    if (outcome.requestedTsih() != 0) {
      // MaxConnections is 1: there is nothing to add a connection to.
      boolean exists = server.sessions().find(outcome.requestedTsih()) != null;
      refuse(
          ctx,
          completed,
          exists ? LoginStatus.CANT_INCLUDE_IN_SESSION : LoginStatus.SESSION_DOES_NOT_EXIST,
          "session " + outcome.requestedTsih() + " can't have another connection");
      return;
    }
    int tsih = server.sessions().freeTsih();
    if (tsih == 0) {
      refuseAsTooMany(ctx, completed);
      return;
    }
    String targetName = outcome.targetName() == null ? null : outcome.targetName().value();
    Target target = targetName == null ? null : server.directory().find(targetName);
    if (targetName != null && target == null) {
      refuse(ctx, completed, LoginStatus.TARGET_REMOVED, targetName + " was deleted meanwhile");
      return;
    }
    SessionIdentity identity =
        new SessionIdentity(
            outcome.initiatorName().value(),
            outcome.isid(),
            targetName,
            target == null ? PortalGroup.COMMON : target.portalGroup(server.portalGroup()),
            tsih,
            outcome.connectionId(),
            sessionId(outcome),
            outcome.chapUser());
    Session earlier = server.sessions().reinstatedBy(identity);
    if (earlier != null && earlier.identity().isOfAnotherUserThan(identity)) {
      refuseAsAnothers(ctx, completed);
      return;
    }
    if (earlier != null) {
      earlier
          .drop("reinstated by a new login of the same initiator")
          .thenRunAsync(() -> admit(ctx, completed), ctx.executor())
          .exceptionally(FaultHandler::endOfChain);
      return;
    }
    if (target == null) {
      begin(ctx, completed, identity, null, null);
      return;
    }
    // Only now: a login that reinstates a session needs no further slot.
    if (!server.sessions().hasSlot(environment.client())) {
      refuseAsTooMany(ctx, completed);
      return;
    }
    if (identity.user() == null) {
      open(ctx, completed, identity, target);
      return;
    }
    // Opening the nexus ends a session of these names wherever it is.
    server
        .distribution()
        .belongsToAnotherUser(identity)
        .whenCompleteAsync(
            (isAnothers, failure) -> {
              if (phase != Phase.ADMISSION) {
                completed.response().release();
              } else if (failure != null
                  && environment.hasSeveralUsersFor(identity.initiatorName())) {
                refuse(
                    ctx,
                    completed,
                    LoginStatus.SERVICE_UNAVAILABLE,
                    "this server can't tell whose the session is: " + failure);
              } else if (failure == null && isAnothers) {
                refuseAsAnothers(ctx, completed);
              } else {
                open(ctx, completed, identity, target);
              }
            },
            ctx.executor())
        .exceptionally(FaultHandler::endOfChain);
  }

  private void refuseAsTooMany(ChannelHandlerContext ctx, LoginStep.Completed completed) {
    refuse(
        ctx,
        completed,
        LoginStatus.OUT_OF_RESOURCES,
        server.limits().sessions() + " sessions are the limit, and no address may have all");
  }

  private void refuseAsAnothers(ChannelHandlerContext ctx, LoginStep.Completed completed) {
    LoginOutcome outcome = completed.outcome();
    refuse(
        ctx,
        completed,
        LoginStatus.AUTHORIZATION_FAILURE,
        "the session of %s with ISID %s is another CHAP user's; if nobody is there any more, it ends by itself within a minute"
            .formatted(outcome.initiatorName(), outcome.isid()));
  }

  private void open(
      ChannelHandlerContext ctx,
      LoginStep.Completed completed,
      SessionIdentity identity,
      Target target) {
    if (loginTimer == null) {
      // The connection has just been closed.
      completed.response().release();
      return;
    }
    Duration left = Duration.ofNanos(loginTimer.getDelay(TimeUnit.NANOSECONDS));
    lease =
        new HostLease(
            new HostConnection(ctx.channel(), () -> Objects.requireNonNull(session)),
            // Windows and ESXi may have several paths to any target, and each may end at another
            // server.
            target.multipath() || identity.nexusId().hostKind() != HostKind.OTHER,
            ctx.executor(),
            DeadlineClock.SYSTEM);
    Host host = new Host(lease, environment.rights(identity));
    Supplier<CompletableFuture<OpenedNexus>> openNexus =
        () ->
            target
                .opening()
                .open(
                    identity.nexusId(),
                    host,
                    environment.trace(),
                    ctx.channel().eventLoop(),
                    () -> fenced(ctx));
    CompletableFuture<OpenedNexus> opening =
        target
            .opening()
            .openVolume()
            .thenComposeAsync(
                volume ->
                    ctx.channel().isOpen()
                        ? server.loginQueue().submit(ctx.channel(), LoginQueue.Step.OPEN, openNexus)
                        : CompletableFuture.failedFuture(new ClosedChannelException()),
                ctx.executor());

    LoginDeadline.limit(
            opening,
            server.limits().loginTimeout(),
            left,
            () -> !environment.isRelayed() && ProcessorLag.SYSTEM.isLagging(),
            ctx.executor())
        .whenCompleteAsync(
            (opened, failure) -> opened(ctx, completed, identity, target, opened, failure),
            ctx.executor())
        .exceptionally(FaultHandler::endOfChain);
  }

  private void opened(
      ChannelHandlerContext ctx,
      LoginStep.Completed completed,
      SessionIdentity identity,
      Target target,
      @Nullable OpenedNexus opened,
      @Nullable Throwable failure) {
    if (phase != Phase.ADMISSION || !ctx.channel().isOpen()) {
      completed.response().release();
      if (opened != null) {
        opened.release().run();
      }
    } else if (failure != null
        && failure.getCause() instanceof StillQueuedException
        && !environment.isRelayed()) {
      // QEMU gives up after a refusal, but follows about ten redirects.
      take(ctx, completed.redirected(environment.reached()));
    } else if (opened == null) {
      refuse(
          ctx,
          completed,
          LoginStatus.SERVICE_UNAVAILABLE,
          failure != null && failure.getCause() instanceof TimeoutException
              ? "the volume didn't open in time, because this server or ZooKeeper is busy; the host may try again"
              : "the nexus can't be opened: "
                  + (failure == null ? "no reason" : failure.getMessage()));
    } else {
      begin(ctx, completed, identity, target, opened);
    }
  }

  /**
   * Ends the connection because its nexus has logged in elsewhere, or its target is gone. From any
   * thread.
   */
  private void fenced(ChannelHandlerContext ctx) {
    ctx.executor()
        .execute(
            () -> {
              if (session != null) {
                session.close(
                    "the initiator has logged in at another server, or the volume was rolled back or deleted");
              } else {
                ctx.close();
              }
            });
  }

  private void begin(
      ChannelHandlerContext ctx,
      LoginStep.Completed completed,
      SessionIdentity identity,
      @Nullable Target target,
      @Nullable OpenedNexus opened) {
    Supplier<Optional<String>> refusal =
        target == null ? Optional::empty : environment.loginRefusal(identity, target);
    Session created =
        server.createSession(
            identity, completed.outcome(), refusal, ctx.channel(), environment.client());
    if (!server.sessions().enter(created, environment.client())) {
      // Another login was faster; its session is the one to wait for now.
      if (opened != null) {
        opened.release().run();
      }
      admit(ctx, completed);
      return;
    }

    if (opened != null) {
      created.attach(opened.device());
    }
    session = created;
    leaveLogin();
    phase = Phase.FULL_FEATURE;
    write(ctx, completed.withSession(identity.tsih(), created.maxCmdSn()).response());
    if (target != null && !target.equals(server.directory().find(target.name()))) {
      created.drop("the target was withdrawn meanwhile");
    } else if (created.loginRefusal().isPresent()) {
      // Whoever changed the access list during the login couldn't see this session yet.
      created.drop("the access list has changed during the login");
    }
    SessionParameters parameters = completed.outcome().parameters();
    decoder.setDigests(new Digests(parameters.headerDigest(), parameters.dataDigest()));
    decoder.setMaxDataSegmentLength(parameters.maxRecvDataSegmentLength());
    long interval = server.sessionLimits().nopTimeout().toMillis();
    aliveTimer =
        ctx.executor()
            .scheduleWithFixedDelay(
                FaultHandler.guarded(created::checkAlive),
                interval,
                interval,
                TimeUnit.MILLISECONDS);
    if (identity.isDiscovery()) {
      limitDiscovery(ctx, created);
    } else {
      server.distribution().began(created);
      // Only now: a change of the access list finds the session listed, or is seen here.
      if (created.loginRefusal().isPresent()) {
        created.drop("the volume's access list has changed during the login");
      }
      line()
          .log(
              "session {}: {} at {} logged in to {}",
              identity.tsih(),
              identity.initiatorName(),
              ctx.channel().remoteAddress(),
              identity.targetName());
    }
  }

  /** Discovery sessions are short, and have their own slots. */
  private void limitDiscovery(ChannelHandlerContext ctx, Session discovery) {
    ConnectionSlots.Slot among =
        server
            .discoveries()
            .enter(
                environment.client(),
                () -> discovery.drop("its slot is needed for a newer discovery session"));
    if (among == null) {
      discovery.drop("there are too many discovery sessions");
      return;
    }
    ctx.channel().closeFuture().addListener(closed -> among.leave());
    Duration time = server.limits().discoveryTime();
    discoveryTimer =
        ctx.executor()
            .schedule(
                FaultHandler.guarded(
                    () ->
                        discovery.close(
                            "discovery takes no longer than " + time.toSeconds() + " s")),
                time.toMillis(),
                TimeUnit.MILLISECONDS);
  }

  /** A log line about this connection's login. */
  private LoggingEventBuilder line() {
    return environment.trace().on(LOG.atInfo());
  }

  private String sessionId(LoginOutcome outcome) {
    String given = environment.sessionId();
    return given != null
        ? given
        : SessionIdentity.idOf(
            outcome.initiatorName().value(),
            outcome.isid(),
            outcome.targetName() == null ? null : outcome.targetName().value());
  }

  private void refuse(
      ChannelHandlerContext ctx, LoginStep.Completed completed, LoginStatus status, String reason) {
    line()
        .log(
            "login {}from {} is refused: {}",
            environment.who(),
            ctx.channel().remoteAddress(),
            reason);
    environment.tellRefusal(server.refusals(), reason);
    writeAndClose(ctx, completed.refused(status, reason).response());
  }

  private void refuse(ChannelHandlerContext ctx, Object message) {
    if (message instanceof InitiatorPdu pdu) {
      pdu.release();
    }
    if (phase != Phase.CLOSED) {
      String what =
          message instanceof PduFault fault ? fault.detail() : message.getClass().getSimpleName();
      LOG.info(
          "connection from {} is closed: {} before the login was over",
          ctx.channel().remoteAddress(),
          what);
      phase = Phase.CLOSED;
      ctx.close();
    }
  }

  private void loginTimedOut(ChannelHandlerContext ctx) {
    if (phase == Phase.LOGIN || phase == Phase.DECISION || phase == Phase.ADMISSION) {
      LOG.info(
          "connection from {} is closed: no login within {} s",
          ctx.channel().remoteAddress(),
          server.limits().loginTimeout().toSeconds());
      phase = Phase.CLOSED;
      ctx.close();
    }
  }

  /**
   * Releases the connection's slot among unfinished logins, when the login has ended or the
   * connection is closed.
   */
  void leaveLogin() {
    if (loginTimer != null) {
      loginTimer.cancel(false);
      loginTimer = null;
    }
    slot.leave();
    if (longLoginSlot != null) {
      longLoginSlot.leave();
    }
  }

  private void write(ChannelHandlerContext ctx, TargetPdu pdu) {
    ByteBuf out = ctx.alloc().buffer(encoder.sizeOf(pdu.data().readableBytes()));
    encoder.encode(out, pdu);
    pdu.release();
    ctx.writeAndFlush(out, ctx.voidPromise());
  }

  private void writeAndClose(ChannelHandlerContext ctx, TargetPdu pdu) {
    phase = Phase.CLOSED;
    if (pdu instanceof LoginResponse response
        && response.status() == LoginStatus.SERVICE_UNAVAILABLE
        && environment.isEsxi()) {
      // ESXi may take this status for a permanent loss. It retries a connection that just ends.
      response.release();
    } else {
      write(ctx, pdu);
    }
    ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }
}
