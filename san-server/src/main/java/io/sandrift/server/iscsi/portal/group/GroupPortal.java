package io.sandrift.server.iscsi.portal.group;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.peer.PeerCalls;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this server's part of the failover for a group portal: a floating IP address at which one
 * live server answers logins and redirects them. The elected holder takes the address and listens
 * on it.
 *
 * <pre>
 * standby ────wins the {@link HolderElection}──▶ holder: has the address, and listens
 *     ▲  ▲                                   │ │
 *     │  └──replaced, or unconfirmed─────────┘ │ the address or the socket fails
 *     └──── backs off, so that another wins ◀──┘
 * </pre>
 *
 * <p>The holder keeps the portal while ZooKeeper confirms it, or else the other servers do; see
 * {@link GroupPortalCalls}. Two holders for a moment harm no data: both only redirect.
 *
 * <p>The thread {@code group-election} waits for ZooKeeper, and {@code group-portal} owns the
 * address and the socket, so that neither a lost ZooKeeper nor a slow hook holds up the other.
 */
public final class GroupPortal implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(GroupPortal.class);

  private static final Duration REST = Duration.ofSeconds(2);
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);

  /** A server that hosts reach badly takes a portal that was vacant at so many polls in a row. */
  private static final int VACANT_POLLS = 6;

  /** It then holds the portal for this long, before the others may try again. */
  private static final Duration STAND_IN = Duration.ofSeconds(10);

  private static final Duration LONGEST_TAKE = HookedAddress.TIMEOUT.plusSeconds(5);

  /** Opens the portal's socket, once its address is here. */
  @FunctionalInterface
  public interface Listener {
    Closeable listen() throws IOException;
  }

  /**
   * Why this server may have to leave the portal to others.
   *
   * @param isCutOff whether it has stopped serving because it is isolated
   * @param hasBetterHolder whether more hosts reach another server
   */
  public record Obstacles(BooleanSupplier isCutOff, BooleanSupplier hasBetterHolder) {}

  private final String name;
  private final FloatingAddress address;
  private final Listener listener;
  private final HolderElection election;
  private final GroupPortalCalls witnesses;
  private final Worker electing = new Worker("group-election");
  private final Worker holding = new Worker("group-portal");

  private volatile boolean isClosed;
  private final Obstacles obstacles;
  private volatile long standsInUntil = System.nanoTime();
  private int vacantPolls;
  private volatile long restsUntil = System.nanoTime();

  /** Null unless it holds. */
  private @Nullable Closeable socket;

  private String lastFailure = "";

  /**
   * @param name {@code host:port}, spelled alike at all servers
   * @param members the servers that are registered, or were when ZooKeeper went away
   */
  public GroupPortal(
      String name,
      FloatingAddress address,
      Listener listener,
      ServerId self,
      CuratorFramework zookeeper,
      PeerCalls peers,
      Supplier<Set<ServerId>> members,
      Obstacles obstacles) {
    this.obstacles = obstacles;
    this.name = name;
    this.address = address;
    this.listener = listener;
    this.witnesses = new GroupPortalCalls(name, self, peers, members);
    this.election =
        new HolderElection(zookeeper, name, self, witnesses::isUnreachable, BootClock.SYSTEM);
  }

  /** Joins the election. Waits a moment, so that a vacant portal answers when this returns. */
  public void start() {
    witnesses.answer(election::holder, this::runForElection);
    await(runForElection(), HolderElection.SILENCE);
    long beat = HolderElection.BEAT.toMillis();
    electing.every(Duration.ofMillis(beat), this::poll);
    holding.every(Duration.ofMillis(beat), this::follow);
  }

  /** {@code host:port}. */
  public String name() {
    return name;
  }

  /** Who holds it, as far as this server knows. */
  public Optional<ServerId> holder() {
    return election.holder();
  }

  /** Hands the portal over if it is here, and waits a moment for the next holder. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    await(CompletableFuture.runAsync(this::follow, holding), RELEASE_TIMEOUT);
    if (election.isWon()) {
      await(CompletableFuture.runAsync(() -> poll(false), electing), HolderElection.SILENCE);
      witnesses.tellVacant();
    }
    electing.close();
    holding.close();
  }

  private CompletableFuture<Void> runForElection() {
    return isClosed
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(this::poll, electing).thenRunAsync(this::follow, holding);
  }

  private void poll() {
    if (!isClosed) {
      poll(!isResting() && !shouldYield());
    }
  }

  private void poll(boolean isWilling) {
    try {
      boolean wasWon = election.isWon();
      election.poll(isWilling);
      vacantPolls = election.holder().isEmpty() ? vacantPolls + 1 : 0;
      if (vacantPolls >= VACANT_POLLS) {
        standsInUntil = System.nanoTime() + LONGEST_TAKE.toNanos();
      } else if (!election.isWon()) {
        standsInUntil = System.nanoTime();
      }
      if (election.isWon() != wasWon) {
        holding.execute(this::follow);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      FaultHandler.reportIfBug("Finding a group portal's holder", e);
      LOG.debug("ZooKeeper doesn't say who holds group portal {}", name, e);
    }
  }

  private boolean shouldYield() {
    return obstacles.isCutOff().getAsBoolean()
        || (obstacles.hasBetterHolder().getAsBoolean() && System.nanoTime() - standsInUntil >= 0);
  }

  private boolean isResting() {
    return System.nanoTime() - restsUntil < 0;
  }

  /** Makes address and socket agree with the election. */
  private void follow() {
    if (isClosed) {
      handOver("this server stops");
    } else if (shouldYield()) {
      handOver("this server has stepped aside, or hosts don't reach it");
    } else if (!election.isWon()) {
      handOver(holder().map(ServerId::value).orElse("nobody") + " holds it now");
    } else if (!election.isConfirmed() && !witnesses.confirm()) {
      handOver("neither ZooKeeper nor the other servers confirm this one as its holder");
    } else if (!isResting()) {
      hold();
    }
  }

  private void hold() {
    try {
      if (socket == null) {
        address.take();
        socket = listener.listen();
        standsInUntil =
            System.nanoTime()
                + (obstacles.hasBetterHolder().getAsBoolean() ? STAND_IN.toNanos() : 0);
        lastFailure = "";
        LOG.info("This server holds group portal {}", name);
      } else {
        address.keep();
      }
    } catch (IOException | RuntimeException e) {
      FaultHandler.reportIfBug("Taking a group portal", e);
      String failure = String.valueOf(e.getMessage());
      if (!failure.equals(lastFailure)) {
        LOG.warn("This server can't hold group portal {}, and lets others try: {}", name, failure);
        lastFailure = failure;
      }
      release();
      restsUntil = System.nanoTime() + REST.toNanos();
    }
  }

  private void handOver(String reason) {
    if (socket != null) {
      release();
      LOG.info("This server has given up group portal {}: {}", name, reason);
    }
  }

  private void release() {
    try (Closeable open = socket) {
      socket = null;
      address.release();
    } catch (IOException | RuntimeException e) {
      FaultHandler.reportIfBug("Releasing a group portal", e);
      LOG.warn("The address of group portal {} may still be here: {}", name, e.getMessage());
    }
  }

  private static void await(CompletableFuture<Void> step, Duration limit) {
    step.copy().completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS).join();
  }
}
