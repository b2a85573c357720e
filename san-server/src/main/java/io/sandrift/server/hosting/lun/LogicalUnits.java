package io.sandrift.server.hosting.lun;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.lun.LunStateMessage.Answer;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.scsi.unit.SharedUnit;
import io.sandrift.server.scsi.unit.UnitChange;
import io.sandrift.server.scsi.unit.UnitChanges;
import io.sandrift.server.scsi.unit.UnitState;
import io.sandrift.server.scsi.unit.UnitStateCodec;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this server's open SCSI logical units, and keeps their shared state (reservations,
 * registrations and mode parameters) consistent with the other servers.
 *
 * <p>A server that is cut off from ZooKeeper serves normally until its {@link MembershipLease}
 * expires, since no other server continues without it before then. After that, a logical unit with
 * a registration or a RESERVE answers BUSY to all commands that a reservation could refuse. That
 * lasts until the membership is confirmed (or a new one has begun) and the unit's state has been
 * read again. A unit with neither continues to serve. So it may miss the <em>first</em>
 * registration, if this server is cut off both from ZooKeeper and from the server that made it, and
 * may admit commands to its own partitions that a reservation excludes. A server that is cut off
 * makes no changes (PERSISTENT RESERVE OUT, RESERVE, RELEASE, MODE SELECT, resets).
 *
 * <p>In SCSI's terms, a logical unit never loses power: registrations and mode parameters survive a
 * stop of all servers, with or without APTPL. Otherwise a fenced host could write again after such
 * a stop.
 *
 * <p>{@link #open}, {@link #close(VolumeId)} and {@link #awaitKnown} may be called from any thread.
 * A unit can be opened before {@link #start}, and is BUSY until then.
 *
 * <p>See docs/decisions/0013-one-logical-unit.md.
 */
public final class LogicalUnits implements UnitChanges, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LogicalUnits.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** A change may have to outwait a dead server's session, and I/O that is being aborted. */
  private static final int SESSION_TIMEOUTS_PER_CHANGE = 2;

  private static final Duration CHANGE_MARGIN = Duration.ofSeconds(10);

  /** How long aborted tasks are waited for while the disk hangs. */
  private static final Duration HANG_TIMEOUT = Duration.ofSeconds(3);

  private final ServerId self;
  private final PeerRpc peers;
  private final LunStateStore register;
  private final ClusterMembers members;
  private final MembershipLease lease;
  private final LunStateBroadcast broadcast;
  private final Duration renewal;
  private final Duration changeTimeout;
  private final LongSupplier nanoClock;
  private final long process = ThreadLocalRandom.current().nextLong();
  private final Map<VolumeId, LunStateSync> units = new ConcurrentHashMap<>();
  private final Worker thread;

  private final BooleanSupplier isDiskHung;
  private volatile boolean isStarted;
  private volatile boolean isClosed;

  // Confined to the thread.
  private boolean isAsking;
  private boolean maySkipRenewal;
  private Map<ServerId, Long> lastMembers = Map.of();

  /**
   * @param sessionTimeout as ZooKeeper has agreed to
   */
  public LogicalUnits(
      ServerId self,
      PeerCalls peers,
      CuratorFramework zookeeper,
      Duration sessionTimeout,
      BooleanSupplier isDiskHung) {
    this(
        self,
        peers,
        new LunStateZnodes(zookeeper),
        new LunStateZnodes(zookeeper),
        sessionTimeout,
        isDiskHung,
        new Worker("units"),
        BootClock.SYSTEM);
  }

  LogicalUnits(
      ServerId self,
      PeerCalls peers,
      LunStateStore register,
      ClusterMembers members,
      Duration sessionTimeout,
      BooleanSupplier isDiskHung,
      Worker thread,
      LongSupplier nanoClock) {
    this.isDiskHung = isDiskHung;
    this.self = self;
    this.thread = thread;
    this.peers = new PeerRpc(peers);
    this.register = register;
    this.members = members;
    this.nanoClock = nanoClock;
    this.lease = new MembershipLease(sessionTimeout, nanoClock);
    this.broadcast = new LunStateBroadcast(self, peers, members, thread, nanoClock);
    this.renewal = sessionTimeout.dividedBy(8);
    this.changeTimeout =
        sessionTimeout.multipliedBy(SESSION_TIMEOUTS_PER_CHANGE).plus(CHANGE_MARGIN);
  }

  /**
   * Starts synchronizing state with the other servers. The server must be a member already.
   *
   * @param fence fences the revoked logins of a volume that has partitions open here, but no
   *     logical unit
   */
  public void start(Function<VolumeId, CompletableFuture<Void>> fence) {
    isStarted = true;
    peers.serve(LunStateMessage.FENCE_TOPIC, (from, request) -> handle(from, request, fence));
    peers.serve(LunStateMessage.SETTLED_TOPIC, (from, request) -> handle(from, request, fence));
    peers.serve(LunStateMessage.TOPIC, (from, request) -> handle(from, request, fence));
    thread.every(Duration.ZERO, renewal, this::renewIfDue);
    thread.every(TICK, this::tick);
  }

  /** Completes when an open unit's state is known, or on timeout; at once before {@link #start}. */
  public CompletableFuture<Void> whenKnown(VolumeId volume, Duration limit) {
    LunStateSync agreement = units.get(volume);
    return agreement == null || !isStarted
        ? CompletableFuture.completedFuture(null)
        : agreement
            .whenKnown()
            .copy()
            .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Called on any thread when a server has joined or left the cluster. */
  public void membersChanged() {
    thread.execute(
        () -> {
          maySkipRenewal = false;
          listMembers();
        });
  }

  /**
   * Returns a volume's logical unit, which is valid until it is closed. Its state becomes known a
   * moment later.
   */
  public SharedUnit open(VolumeId volume, LunName name, LoginFence fence) {
    LunStateSync agreement =
        units.computeIfAbsent(
            volume,
            id ->
                new LunStateSync(
                    id,
                    name,
                    new SharedUnit(self.value(), process, this, lease::current),
                    fence,
                    new LunStateSync.Context(
                        register, broadcast, lease, this::find, thread, nanoClock, changeTimeout)));
    thread.execute(agreement::refresh);
    return agreement.unit();
  }

  private Optional<LunStateSync> find(VolumeId volume) {
    return Optional.ofNullable(units.get(volume));
  }

  /** Closes a volume's logical unit at this server. */
  public void close(VolumeId volume) {
    LunStateSync agreement = units.remove(volume);
    if (agreement != null) {
      thread.execute(agreement::close);
    }
  }

  /**
   * Waits until the states of all open units are known; not at all before {@link #start}.
   *
   * @return whether they are, within the limit
   */
  public boolean awaitKnown(Duration limit) {
    if (!isStarted) {
      return false;
    }
    try {
      CompletableFuture.allOf(
              units.values().stream()
                  .map(LunStateSync::whenKnown)
                  .toArray(CompletableFuture[]::new))
          .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      return true;
    } catch (CompletionException e) {
      log.warn("Not all volumes' reservations are known yet; their commands are BUSY until then");
      return false;
    }
  }

  @Override
  public <R> void submit(SharedUnit unit, UnitChange<R> change, Listener<R> listener) {
    Optional<LunStateSync> agreement =
        units.values().stream().filter(known -> known.unit() == unit).findFirst();
    if (agreement.isEmpty() || !thread.offer(() -> agreement.get().submit(change, listener))) {
      listener.done(new Outcome.Busy<>());
    }
  }

  /**
   * Stops synchronizing: units with a registration or RESERVE answer BUSY from now on. May be
   * called twice.
   */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    thread.execute(
        () -> {
          lease.end();
          units.values().forEach(LunStateSync::close);
        });
    thread.finish();
  }

  // ---- What other servers ask, on the event loop of calls.

  private CompletableFuture<byte[]> handle(
      ServerId from, byte[] request, Function<VolumeId, CompletableFuture<Void>> fence) {
    try {
      LunStateMessage message = LunStateMessage.decode(request);
      LunStateSync agreement = units.get(message.volume());
      if (agreement == null) {
        byte[] notServed = LunStateMessage.answer(Answer.NOT_SERVED);
        return message.kind() == LunStateMessage.Kind.FENCE
            ? fence.apply(message.volume()).thenApply(quiet -> notServed)
            : CompletableFuture.completedFuture(notServed);
      }
      SharedUnit unit = agreement.unit();
      switch (message.kind()) {
        case TAKE_OVER -> {
          UnitState state = UnitStateCodec.decode(message.content());
          return unlessHung(unit.adopt(state)).thenApply(LunStateMessage::answer);
        }
        case FENCE -> {
          return agreement
              .fence()
              .fenceRevoked()
              .thenApply(quiet -> LunStateMessage.answer(Answer.DONE));
        }
        case IS_SETTLED -> {
          return CompletableFuture.completedFuture(
              LunStateMessage.answer(
                  unit.isSettledOn(message.revision()) ? Answer.DONE : Answer.NOT_SERVED));
        }
        case SETTLE -> {
          unit.settle(message.revision());
          return CompletableFuture.completedFuture(LunStateMessage.answer(Answer.DONE));
        }
      }
      throw new AssertionError(message.kind());
    } catch (IllegalArgumentException e) {
      log.warn(
          "Server {} sent an unreadable message about a logical unit: {}", from, e.getMessage());
      return CompletableFuture.failedFuture(
          new PeerException(PeerException.Reason.REFUSED, String.valueOf(e.getMessage())));
    }
  }

  private CompletableFuture<Answer> unlessHung(CompletableFuture<Void> quiet) {
    CompletableFuture<Answer> given = quiet.thenApply(done -> Answer.DONE);
    if (!given.isDone()) {
      CompletableFuture.delayedExecutor(
              HANG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(
              () -> {
                if (isDiskHung.getAsBoolean()) {
                  given.complete(Answer.NOT_SERVED);
                }
              });
    }
    return given;
  }

  // ---- On the thread.

  /**
   * Renews the lease, half as often while no unit has a registration or a RESERVE: no read or write
   * depends on it then.
   */
  private void renewIfDue() {
    boolean skips =
        maySkipRenewal
            && lease.current() != 0
            && units.values().stream().noneMatch(each -> each.unit().latest().grants());
    maySkipRenewal = !skips;
    if (!skips) {
      renew();
    }
  }

  /** Asks ZooKeeper whether this server is still a member, one request at a time. */
  private void renew() {
    if (isAsking || isClosed) {
      return;
    }
    isAsking = true;
    long asked = nanoClock.getAsLong();
    members
        .find(self)
        .whenComplete(
            (membership, failure) ->
                thread.execute(
                    () -> {
                      isAsking = false;
                      if (failure == null) {
                        onMembershipAnswer(membership, asked);
                      } else {
                        log.debug("The membership isn't confirmed", failure);
                      }
                    }))
        .exceptionally(FaultHandler::endOfChain);
  }

  private void onMembershipAnswer(Optional<Long> membership, long asked) {
    if (isClosed) {
      return;
    }
    if (membership.isEmpty()) {
      lease.end();
    } else if (lease.confirm(membership.get(), asked)) {
      units.values().forEach(LunStateSync::refresh);
      listMembers();
    }
  }

  private void listMembers() {
    members
        .list()
        .whenComplete(
            (listed, failure) ->
                thread.execute(
                    () -> {
                      if (failure == null) {
                        listed(listed);
                      } else {
                        log.debug("The members aren't listed", failure);
                      }
                    }))
        .exceptionally(FaultHandler::endOfChain);
  }

  private void listed(Map<ServerId, Long> listed) {
    // A server that has left may have written a state without announcing it.
    boolean isAnyGone = !listed.entrySet().containsAll(lastMembers.entrySet());
    lastMembers = listed;
    if (isAnyGone) {
      units.values().forEach(LunStateSync::refresh);
    }
  }

  private void tick() {
    if (lastMembers.isEmpty()) {
      return;
    }
    Predicate<String> isMember =
        id -> lastMembers.keySet().stream().anyMatch(member -> member.value().equals(id));
    for (LunStateSync agreement : List.copyOf(units.values())) {
      agreement.tick(isMember);
    }
  }
}
