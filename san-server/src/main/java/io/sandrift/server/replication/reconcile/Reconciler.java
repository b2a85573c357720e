package io.sandrift.server.replication.reconcile;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.volume.placement.PlacementTopology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The background service that rebuilds, moves and removes replicas until each partition has the
 * wanted ones. It owns the threads: one polls {@link Reconciliation}, one answers other primaries'
 * requests to accept replicas, and one frees orphaned data.
 */
public final class Reconciler implements AutoCloseable {

  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /**
   * The pause after a step. It starts short, since the next step usually follows soon, and then
   * doubles.
   */
  private static final long SHORTEST_PAUSE_NANOS = Duration.ofMillis(30).toNanos();

  /** Under lag, polls are further apart, so that more partitions share each write of their map. */
  private static final long PAUSE_PER_STRETCH_NANOS = Duration.ofMillis(100).toNanos();

  private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Changes of maps, servers, replicas and plans end this pause at once. */
  private static final long SETTLED_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long IDLE_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long LONGEST_SWEEPING_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private final ReplicaControl control;
  private final OrphanSweeper sweeper;
  private final PeerRpc calls;
  private final Supplier<FreeSpace> room;
  private final ResyncAdmission resyncs;
  private final Reconciliation reconciliation;
  private final NewReplicaAdmission admission = new NewReplicaAdmission();
  private final Thread polling = daemon(this::run, "reconcile");
  private final Thread sweeping = daemon(this::sweep, "reconcile-sweep");
  private final AtomicBoolean isWoken = new AtomicBoolean();

  /** Separate from the polling thread, since two servers may ask each other at the same time. */
  private final Worker answering = new Worker("reconcile-admit");

  private volatile boolean isClosed;

  private final Consumer<ReconcileInputs> onInputs;

  /**
   * The server that reconciles.
   *
   * @param room may block
   * @param onInputs gets the inputs of each poll, afterwards
   */
  public record Local(
      ServerId self, Supplier<FreeSpace> room, Consumer<ReconcileInputs> onInputs) {}

  /**
   * @param rebuildAfter for how long a replica is waited for
   */
  public Reconciler(
      Local local,
      HostedLineages volumes,
      ClusterView cluster,
      ReplicaControl control,
      PeerCalls calls,
      MoveOrders orders,
      Duration rebuildAfter) {
    ServerId self = local.self();
    this.onInputs = local.onInputs();

    this.calls = new PeerRpc(calls);
    this.room = local.room();
    this.resyncs = new ResyncAdmission(self, volumes, control, this.calls, room);
    ReplicaBuilder builds = new ReplicaBuilder(control, calls, System::nanoTime);
    this.reconciliation =
        new Reconciliation(self, volumes, cluster, control, orders, builds, rebuildAfter);
    this.control = control;
    this.sweeper = new OrphanSweeper(volumes);
    control.onChange(
        () -> {
          wake();
          resyncs.wake();
        });
    orders.onPosted(this::wake);
    volumes.known().watch(id -> wake());
  }

  /** The servers as the last poll saw them. */
  public PlacementTopology servers() {
    return reconciliation.inputs().servers();
  }

  /** Takes new replicas from now on. Others ask as soon as this server is a member. */
  public void listen() {
    resyncs.listen();
    calls.serve(
        AdmissionMessages.TOPIC,
        (from, request) -> CompletableFuture.supplyAsync(() -> admit(from, request), answering));
  }

  /** Looks after the partitions that this server leads from now on. */
  public void start() {
    resyncs.wake();
    polling.start();
    sweeping.start();
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(polling);
    LockSupport.unpark(sweeping);
    answering.finish();
    resyncs.close();
    try {
      // The threads aren't interrupted, since they may be using the store.
      polling.join(TimeUnit.SECONDS.toMillis(3));
      sweeping.join(TimeUnit.SECONDS.toMillis(3));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The bytes of the new replicas that this server has agreed to take. For any thread. */
  public long arrivingBytes() {
    return admission.arrivingBytes(System.nanoTime());
  }

  private byte[] admit(ServerId from, byte[] bytes) {
    AdmissionMessages.Request request = AdmissionMessages.Request.decode(bytes);
    return admission.admit(from, request, room.get(), System.nanoTime()).encode(request);
  }

  private void run() {
    long pause = PAUSE_NANOS;
    while (!isClosed) {
      long began = System.nanoTime();
      try {
        boolean wasWoken = isWoken.getAndSet(false);
        pause =
            reconciliation.poll(began) || wasWoken
                ? SHORTEST_PAUSE_NANOS
                : Math.min(maxPause(), pause * 2);
        onInputs.accept(reconciliation.inputs());
        PlacementTopology servers = reconciliation.inputs().servers();
        control.noteLeft(
            servers.removed().stream()
                .filter(server -> !servers.isPresent(server))
                .collect(Collectors.toSet()));
        LockSupport.unpark(sweeping);
      } catch (RuntimeException e) {
        FaultHandler.report("Placing replicas", e);
        pause = LONGEST_PAUSE_NANOS;
      }
      // Sleep in proportion to the poll's duration, so that thousands of waiting partitions don't
      // take a whole processor.
      long rest =
          Math.min(
              LONGEST_PAUSE_NANOS,
              3 * (System.nanoTime() - began) + PAUSE_PER_STRETCH_NANOS * (control.stretch() - 1));
      park(rest, () -> false);
      park(pause - rest, isWoken::get);
    }
  }

  private long maxPause() {
    if (reconciliation.isIdle()) {
      return IDLE_PAUSE_NANOS;
    }
    long pause = PAUSE_NANOS * control.stretch();
    return reconciliation.isSettled() ? Math.max(pause, SETTLED_PAUSE_NANOS) : pause;
  }

  /** Triggers a poll now, because a step has ended, or plans or servers have changed. */
  public void wake() {
    if (!isWoken.getAndSet(true)) {
      LockSupport.unpark(polling);
    }
  }

  private void sweep() {
    long pause = PAUSE_NANOS;
    while (!isClosed) {
      try {
        pause = sweeper.sweep() ? PAUSE_NANOS : Math.min(LONGEST_SWEEPING_PAUSE_NANOS, pause * 2);
      } catch (RuntimeException e) {
        FaultHandler.report("Freeing orphaned data", e);
        pause = LONGEST_SWEEPING_PAUSE_NANOS;
      }
      park(pause, () -> false);
      if (!isClosed) {
        LockSupport.parkNanos(IDLE_PAUSE_NANOS); // until the next poll
      }
    }
  }

  private void park(long nanos, BooleanSupplier isOver) {
    long end = System.nanoTime() + nanos;
    while (!isClosed && !isOver.getAsBoolean() && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
