package io.sandrift.server.distribution;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves sessions off this server. It moves all of them while the server is drained or set aside as
 * slow, and otherwise those of hosts to which its network path is faulty. Sessions are moved a few
 * at a time, and relayed clients are redirected to their servers. {@link UnmovableSessions} stay.
 * Confined to the {@code distribution} thread.
 */
final class SessionDrainer {

  /** The policy name of drain moves in the assignment log. */
  static final String POLICY = "drain";

  private static final Logger LOG = LoggerFactory.getLogger(SessionDrainer.class);

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration MAX_HOST_SILENCE = Duration.ofSeconds(1);

  private static final Duration MULTIPATH_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** The objects that choose a destination for a session and move it there. */
  record DrainDependencies(
      DistributionEnvironment environment,
      SessionAllocator allocator,
      SessionHandover handover,
      SessionMover moves,
      HostReachability paths,
      MultipathDrain multipaths) {}

  private final DistributionEnvironment environment;
  private final ServerId self;
  private final DrainFlags flags;
  private final ServedSessions served;
  private final SessionAllocator allocator;
  private final SessionHandover handover;
  private final SessionMover moves;
  private final HostReachability paths;
  private final MultipathDrain multipaths;
  private final ClientLinks links;
  private final PeerRpc rpc;
  private final Executor thread;
  private final Executor zookeeperExecutor;
  private final Clock clock;
  private final ReserveWaits reserveWaits;

  /** The multipath sessions that were checked recently. */
  private final ExpiringMap<Boolean> recentlyChecked;

  /** Allows one request at a time, because ZooKeeper may be unavailable for a long time. */
  private final AtomicBoolean isRecording = new AtomicBoolean();

  /**
   * @param zookeeperExecutor runs blocking ZooKeeper requests
   */
  SessionDrainer(
      DrainFlags flags,
      ServedSessions served,
      DrainDependencies dependencies,
      ClientLinks links,
      PeerRpc rpc,
      Executor thread,
      Executor zookeeperExecutor,
      Clock clock) {
    this.environment = dependencies.environment();
    this.self = environment.self();
    this.flags = flags;
    this.served = served;
    this.allocator = dependencies.allocator();
    this.handover = dependencies.handover();
    this.moves = dependencies.moves();
    this.paths = dependencies.paths();
    this.multipaths = dependencies.multipaths();
    this.thread = thread;
    this.recentlyChecked = new ExpiringMap<>(clock);
    this.reserveWaits = new ReserveWaits(clock);
    this.links = links;
    this.rpc = rpc;
    this.zookeeperExecutor = zookeeperExecutor;
    this.clock = clock;
  }

  /**
   * Takes the next steps; returns whether this server is being emptied.
   *
   * @param isSlow whether the planner has found this server slow, and set it aside
   */
  boolean drainStep(boolean isSlow) {
    Drain drain = flags.find(self);
    if (drain != null) {
      recordWhetherEmpty(drain);
    }
    boolean isEmptied = drain != null || isSlow;
    if (isEmptied) {
      links.end(this::askToLogInAgain);
    }
    String reason =
        drain != null
            ? "is being drained"
            : isSlow ? "is slow, and set aside" : "has a faulty link";
    for (ServedSessions.Served each : served.all()) {
      if (!handover.canBeginMove()) {
        break;
      }
      if (environment.isBeingEnded(each.session().identity())
          || UnmovableSessions.drainObstacle(each, environment).isPresent()) {
        continue;
      }
      if (each.target().multipath()) {
        if (isEmptied && !recentlyChecked.contains(each.id()) && !waitsForRelease(each)) {
          closeMultipathSession(each);
        }
      } else if (handover.mayTry(each.id())
          && (isEmptied || hasFaultyPath(each))
          && !waitsForRelease(each)) {
        moveAway(each, reason);
      }
    }
    return isEmptied;
  }

  private boolean waitsForRelease(ServedSessions.Served each) {
    return reserveWaits.mustWait(each.id(), moves.holdsReserve(each));
  }

  /** Ends a multipath session, if its host can do without it. */
  private void closeMultipathSession(ServedSessions.Served path) {
    recentlyChecked.put(path.id(), true, clock.instant().plus(MULTIPATH_CHECK_INTERVAL));
    multipaths
        .mayEnd(path)
        .thenAcceptAsync(
            mayEnd -> {
              if (mayEnd) {
                handover.askForLogout(path.session());
              } else if (flags.find(self) != null) {
                LOG.info(
                    "Session {} stays: its host would lose {} or a registration; give it a path to another server",
                    path.id(),
                    path.target().alias());
              }
            },
            thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  /**
   * Whether this server's path to the host is faulty, and the host has sent something recently. A
   * silent host can't be asked to move.
   */
  private boolean hasFaultyPath(ServedSessions.Served each) {
    return each.session().silence().compareTo(MAX_HOST_SILENCE) < 0
        && paths.isBadHere(
            SessionHandover.sessionRef(each.session(), Trace.NONE), each.target().service());
  }

  private void recordWhetherEmpty(Drain drain) {
    boolean isEmpty = served.all().isEmpty();
    if (isEmpty != (drain.emptied() != null) && isRecording.compareAndSet(false, true)) {
      Instant emptied = isEmpty ? clock.instant() : null;
      zookeeperExecutor.execute(
          () -> {
            try {
              flags.emptied(self, emptied);
            } catch (DistributionException e) {
              LOG.info("{}; retrying", e.getMessage());
            } finally {
              isRecording.set(false);
            }
          });
    }
  }

  private void askToLogInAgain(ServerId server, String session) {
    rpc.ask(
            server,
            DistributionMessages.LOG_IN_AGAIN,
            new DistributionMessages.SessionSelector(session, 1),
            RPC_TIMEOUT)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.info("{} did not ask {} to log in again: {}", server, session, failure);
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private void moveAway(ServedSessions.Served each, String reason) {
    DistributionMessages.SessionRef who = SessionHandover.sessionRef(each.session(), Trace.NONE);
    Set<ServerId> avoided = new HashSet<>(paths.avoidedBy(who, each.target().service()));
    avoided.add(self);
    avoided.addAll(environment.loginsElsewhere(each.session().identity()).withOtherChap());
    allocator
        .allocate(
            allocator.request(who, each.target().alias(), each.target().service(), self, avoided))
        .ifPresent(
            to ->
                moves.carryOut(
                    new DistributionMessages.Order(
                        each.id(),
                        to.server().value(),
                        POLICY,
                        self + " " + reason + "; " + to.reason(),
                        to.numbers(),
                        Trace.begin().toString())));
  }
}
