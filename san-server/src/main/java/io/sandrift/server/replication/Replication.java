package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Deferral;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.NexusEpochs;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerMessages;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.DiskRouter;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Message;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.Replicas;
import io.sandrift.server.replication.protocol.TimeSlicer;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.partition.PartitionStateWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replication service of one server. It opens and closes each lineage's replicas, dispatches
 * the other servers' replication messages, runs the periodic tick, and hands over its primary roles
 * at shutdown. Thread-safe.
 */
public final class Replication implements ReplicaControl, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Replication.class);
  private static final Duration TICK = Duration.ofMillis(50);

  /**
   * Tick interval used when the number of awake replicas would make normal ticks take much of the
   * loop's time.
   */
  private static final Duration SLOW_TICK = Duration.ofMillis(250);

  private static final int MANY_REPLICAS = 4096;
  private static final Duration PUBLISH_EVERY = Duration.ofMillis(500);
  private static final int VOLUMES_PER_SLICE = 16;

  /**
   * How long a shutdown waits for other servers to take over. It is shorter than this server's
   * promise, after which it would become primary again.
   */
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofMillis(1300);

  /**
   * The other servers.
   *
   * @param servers supplies the servers that are registered now
   * @param suspect is told of each server that has dropped out of an in-sync set
   */
  public record Peers(
      PeerMessages messages,
      PeerCalls calls,
      Supplier<Set<ServerId>> servers,
      Consumer<ServerId> suspect,
      SplitBrainGuard splits) {}

  private final Disks disks;

  /** The first disk, whose health is the server's. */
  private final ExtentStore store;

  private final PeerMessages messages;
  private final ReplicaLoop loop;
  private final ResyncScheduler resyncs;
  private final SplitBrainGuard splits;
  private final ServerReplicaEnvironment environment;
  private final ReplicationContext context;

  private final Map<VolumeId, LineageReplicas> volumes = new ConcurrentHashMap<>();
  private final TimeSlicer publishing =
      new TimeSlicer(VOLUMES_PER_SLICE, this::inNextTurn, System::nanoTime);
  private final Deferral publishingDeferral = new Deferral();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Map<VolumeId, Set<ServerId>> withoutSpace = Map.of();

  private volatile Set<PartitionId> heldBack = Set.of();
  private boolean wasHealthy = true;
  private boolean isTicking;
  private boolean isPublishing;

  /**
   * What keeps replication from slowing hosts down. Both are asked at each use.
   *
   * @param throttle the rate limiter of all resyncs
   * @param slowReplicas says which slow replicas are to be kept out of their in-sync sets
   */
  public record Pacing(Supplier<ResyncThrottle> throttle, Supplier<SlowReplicas> slowReplicas) {}

  /**
   * @param hasLeases whether this machine's clock can be relied on
   * @param unsureWait how long a replica that lost power waits for members that may still have all
   *     writes
   */
  public Replication(
      ServerId self,
      Disks disks,
      PartitionStateWriter entries,
      RestoreChecks checks,
      Peers peers,
      boolean hasLeases,
      Duration unsureWait,
      Pacing pacing) {
    this.disks = disks;
    this.store = disks.first().store();
    this.messages = peers.messages();
    this.splits = peers.splits();
    this.loop = new ReplicaLoop(messages.loop(), messages::borrowedLoop);
    this.resyncs = new ResyncScheduler(self, loop, pacing.throttle());
    this.environment =
        new ServerReplicaEnvironment(peers, loop, volumes, resyncs, checks, pacing.slowReplicas());
    this.context =
        new ReplicationContext(
            self,
            loop,
            environment,
            new Replicas(
                self,
                new SecureRandom().nextLong(),
                environment,
                this::inNextTurn,
                hasLeases,
                unsureWait),
            entries,
            checks,
            new PeerRpc(peers.calls()),
            peers.suspect(),
            this::changed,
            partition -> heldBack.contains(partition));
  }

  /** Answers other servers from now on. */
  public void start() {
    messages.serve(this::receive);
    LineageMaps.serve(
        context.calls(),
        id -> Optional.ofNullable(volumes.get(id)).flatMap(LineageReplicas::openMaps));
  }

  /** Returns a lineage's replicas, and opens them if necessary. Blocks on the disk. */
  public LineageReplicas open(
      LineageSpec volume,
      PartitionMap map,
      DiskRouter extents,
      LineageGates owned,
      NexusEpochs epochs) {
    LineageReplicas opened =
        volumes.computeIfAbsent(
            volume.id(),
            id -> {
              LineageReplicas made =
                  new LineageReplicas(context, volume, map, extents, owned, epochs);
              owned.interpose(next -> new ReplicaStage(made, context, next));
              return made;
            });
    opened.become(volume);
    return opened;
  }

  /** The volume isn't served any more. */
  public void forget(VolumeId id) {
    disks.forget(id);
    LineageReplicas volume = volumes.remove(id);
    if (volume != null) {
      loop.soon(volume::close);
    }
  }

  /** Closes a volume that may be opened again. Blocks until its replicas write nothing. */
  public void closeVolume(VolumeId id) throws InterruptedException {
    LineageReplicas volume = volumes.remove(id);
    CountDownLatch quiet = new CountDownLatch(1);
    if (volume != null && loop.soon(() -> volume.close().thenRun(quiet::countDown))) {
      quiet.await();
    }
    disks.close(id);
  }

  /** The timers run only while there are replicas. */
  private void changed() {
    if (!isTicking) {
      isTicking = loop.after(TICK, this::tick);
    }
    if (!isPublishing) {
      isPublishing = loop.after(PUBLISH_EVERY, this::publish);
    }
    listeners.forEach(Runnable::run);
  }

  /** A timer, unlike a task, lets the loop read its sockets first. */
  private void inNextTurn(Runnable work) {
    loop.after(Duration.ZERO, work);
  }

  private void tick() {
    isTicking = !closed.isDone() && (context.replicas().size() > 0 || !wasHealthy);
    if (!isTicking) {
      return;
    }
    boolean isCostly =
        context.replicas().awake() > MANY_REPLICAS
            || StretchLevels.isLagging(messages.stretch().own());
    loop.after(isCostly ? SLOW_TICK : TICK, this::tick);
    boolean isDiskHealthy = !store.health().isHung();
    if (isDiskHealthy != wasHealthy) {
      wasHealthy = isDiskHealthy;
      LOG.warn(
          isDiskHealthy
              ? "The disk answers again"
              : "The disk doesn't answer; other replicas take over");
    }
    if (isDiskHealthy && splits.yieldsToAny()) {
      context.replicas().handOverTo(splits::handsOverTo);
    }
    context.replicas().tick(isDiskHealthy);
  }

  private void publish() {
    isPublishing = !closed.isDone() && (isTicking || resyncs.bytesPerSecond() >= 1);
    if (isPublishing) {
      loop.after(PUBLISH_EVERY, this::publish);
      resyncs.measure(PUBLISH_EVERY);
      if (publishingDeferral.isDue() && !publishing.isBusy()) {
        publishing.forEach(volumes.values(), LineageReplicas::publishStatuses);
      }
    }
  }

  private CompletableFuture<byte[]> receive(ServerId from, ByteBuf bytes) {
    CompletableFuture<byte[]> answered = new CompletableFuture<>();
    Consumer<Answer> reply =
        answer -> {
          byte[] encoded = AnswerCodec.encode(answer);
          loop.afterTurn(() -> answered.complete(encoded));
        };
    try {
      openAndHandle(from, MessageCodec.decode(bytes), bytes, reply);
    } finally {
      bytes.release();
    }
    return answered;
  }

  /**
   * Only a message that begins an exchange opens a volume; the others belong to a link that has
   * ended.
   *
   * @param bytes hold a write's data; valid during this call
   */
  private void openAndHandle(
      ServerId from, Message message, ByteBuf bytes, Consumer<Answer> reply) {
    if (message instanceof Message.Open
        || message instanceof Message.AskStanding
        || (message instanceof Message.AskSalvage ask && !ask.needsLink())) {
      openThenHandle(from, message, reply);
    } else {
      // A helper that gets no turn leaves the message to the loop's thread.
      bytes.retain();
      if (!loop.run(() -> handleAndRelease(from, message, bytes, reply))) {
        bytes.release();
      }
    }
  }

  private void openThenHandle(ServerId from, Message message, Consumer<Answer> reply) {
    messages
        .open(((Message.OfPartition) message).partition().volume())
        .whenComplete(
            (volume, failure) -> loop.run(() -> afterOpening(from, message, reply, failure)))
        .exceptionally(FaultHandler::endOfChain);
  }

  private void afterOpening(
      ServerId from, Message message, Consumer<Answer> reply, @Nullable Throwable failure) {
    boolean isQueued =
        failure != null
            && FaultHandler.unwrapped(failure) instanceof StillQueuedException
            && wasHealthy
            && store.isHealthy()
            && !isRefusedInASplit(from, message);
    if (!isQueued) {
      handle(from, message, reply);
    } else if (message instanceof Message.AskSalvage) {
      // Its sender waits long, and doesn't ask again.
      openThenHandle(from, message, reply);
    } else {
      reply.accept(Answer.Plain.OPENING);
    }
  }

  private void handleAndRelease(
      ServerId from, Message message, ByteBuf bytes, Consumer<Answer> reply) {
    try {
      handle(from, message, reply);
    } finally {
      bytes.release();
    }
  }

  /** A lease covers all volumes, so a server that keeps some refuses only the others' changes. */
  private boolean isRefusedInASplit(ServerId from, Message message) {
    boolean isChange =
        message instanceof Message.Open
            || message instanceof Message.Write
            || message instanceof Message.Sync;
    return isChange
        ? splits.yieldsTo(from, ((Message.OfPartition) message).partition().volume())
        : message instanceof Message.AskLease && splits.yieldsTo(from, null);
  }

  private void handle(ServerId from, Message message, Consumer<Answer> reply) {
    FaultPoint.reach(context.self(), message);
    if (splits.yieldsToAny() && isRefusedInASplit(from, message)) {
      // This answer makes the primaries remove this server from their in-sync sets, so flushes no
      // longer need it.
      reply.accept(Answer.Plain.FAILED);
      return;
    }
    if (message instanceof Message.AskStanding ask
        && ask.entry().isBlank()
        && isLost(ask.partition())) {
      // The first primary would otherwise wait for this member, as for one that opens the volume.
      reply.accept(Answer.Plain.FAILED);
      return;
    }
    if (message instanceof Message.Open open) {
      if (!wasHealthy || !store.isHealthy() || !disks.first().ledger().isHealthy()) {
        reply.accept(Answer.Plain.FAILED);
        return;
      }
      LineageReplicas volume = volumes.get(open.partition().volume());
      if (volume != null
          && (hasFailed(volume.extents(), open.partition().number()) || staysOut(volume, open))) {
        reply.accept(Answer.Plain.FAILED);
        return;
      }
      if (volume != null && context.replicas().replica(open.partition()) == null) {
        // The primary knows a newer map, so read it first. After a refusal, the primary would pause
        // before it asks again.
        volume.refreshThen(() -> context.replicas().handle(from, open, reply));
        return;
      }
    }
    context.replicas().handle(from, message, reply);
  }

  /**
   * Whether this server refuses to resync because it keeps pausing. That applies only if the
   * partition can do without this one replica, and never to the new replica of a rebuild.
   */
  private boolean staysOut(LineageReplicas volume, Message.Open open) {
    PartitionState entry = open.entry();
    Location location = volume.extents().location(open.partition().number());
    int needed = Math.max(volume.wantedReplicas() - 1, volume.minInSync());
    return !entry.inSync().contains(context.self())
        && volume.wantedReplicas() > 1
        && entry.inSync().size() >= needed
        && location != null
        && !location.ledger().record(open.partition().number()).isNone()
        && splits.keepsPausing();
  }

  private boolean isLost(PartitionId partition) {
    LineageReplicas volume = volumes.get(partition.volume());
    return volume != null && volume.extents().isLost(partition.number());
  }

  /**
   * Whether the partition's disk has failed. A hung disk doesn't count: it may be back soon, and
   * FAILED makes the primary pause for long.
   */
  private static boolean hasFailed(DiskRouter extents, int partition) {
    Location location = extents.location(partition);
    return location == null
        ? extents.isLost(partition)
        : location.disk().state().hasFailed() || !location.disk().ledger().isHealthy();
  }

  private void at(VolumeId id, Consumer<LineageReplicas> work) {
    loop.soon(
        () -> {
          LineageReplicas volume = volumes.get(id);
          if (volume != null && !volume.isClosed()) {
            work.accept(volume);
          }
        });
  }

  @Override
  public void holdBack(Set<PartitionId> partitions) {
    heldBack = Set.copyOf(partitions);
  }

  @Override
  public void place(VolumeId id, int partition, long epoch, List<ServerId> replicas) {
    if (!replicas.contains(context.self())) {
      throw new IllegalArgumentException(
          "the primary " + context.self() + " isn't among " + replicas);
    }
    at(id, volume -> volume.lifecycle(partition).place(epoch, replicas));
  }

  @Override
  public void handOver(VolumeId id, int partition, ServerId to) {
    at(id, volume -> volume.handOver(partition, to));
  }

  /**
   * Repairs a damaged range from the other replicas, if there are any.
   *
   * @return completes when that was tried; never, if this server stops meanwhile
   */
  public CompletableFuture<Void> repair(VolumeId id, DamagedRange damage) {
    LineageReplicas volume = volumes.get(id);
    List<ReplicaLifecycle> all = volume == null ? List.of() : volume.lifecycles();
    ReplicatedPartition kept =
        all.isEmpty() ? null : all.get((int) (damage.unit() % all.size())).partition();
    if (kept == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> tried = new CompletableFuture<>();
    Range range = kept.copy().rangeOf(damage.unit(), damage.offset(), damage.length());
    loop.soon(
        () -> repair(kept.replica(), range, damage.views().get(0), () -> tried.complete(null)));
    return tried;
  }

  /**
   * Waits while the replica is starting: the volume may have been opened just for this repair, and
   * have no links yet.
   */
  private void repair(Replica replica, Range range, long view, Runnable then) {
    if (replica.isStarting()) {
      loop.after(TICK, () -> repair(replica, range, view, then));
    } else {
      replica.repair(range, view, then);
    }
  }

  /** Compares a stripe unit in all replicas, and repairs it; see {@link Replica#compare}. */
  public CompletableFuture<Answer> compare(VolumeId id, long unit, boolean keepsPrimary) {
    LineageReplicas volume = volumes.get(id);
    List<ReplicaLifecycle> all = volume == null ? List.of() : volume.lifecycles();
    ReplicatedPartition kept =
        all.isEmpty() ? null : all.get((int) (unit % all.size())).partition();
    return kept == null
        ? CompletableFuture.completedFuture(Answer.Plain.REFUSED)
        : kept.compare(unit, keepsPrimary);
  }

  @Override
  public void noteWithoutSpace(Map<VolumeId, Set<ServerId>> servers) {
    withoutSpace = servers;
  }

  @Override
  public Set<ServerId> withoutSpace(VolumeId id) {
    return withoutSpace.getOrDefault(id, Set.of());
  }

  @Override
  public void noteLeft(Set<ServerId> servers) {
    environment.noteLeft(servers);
  }

  @Override
  public int diskOf(VolumeId id, int partition) {
    LineageReplicas volume = volumes.get(id);
    return volume == null ? Disk.FIRST : volume.extents().diskOf(partition);
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public List<ReplicaStatus> statuses(VolumeId id) {
    LineageReplicas volume = volumes.get(id);
    return volume == null ? List.of() : volume.statuses();
  }

  @Override
  public long copiedBytes() {
    return resyncs.bytes();
  }

  @Override
  public double copiedBytesPerSecond() {
    return resyncs.bytesPerSecond();
  }

  @Override
  public int stretch() {
    return messages.stretch().ofAll();
  }

  @Override
  public long takeovers() {
    return environment.takeovers();
  }

  /**
   * Hands over all primary roles, so that no request waits for a failover, and closes the replicas.
   */
  @Override
  public void close() {
    long deadline = System.nanoTime() + HAND_OVER_TIMEOUT.toNanos();
    if (loop.soon(() -> closeWhenLedElsewhere(context.replicas().handOverAll(), deadline))) {
      closed
          .completeOnTimeout(null, 2 * HAND_OVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private void closeWhenLedElsewhere(List<Replica> replicas, long deadline) {
    List<Replica> left =
        replicas.stream()
            .filter(replica -> replica.entry().primary().equals(context.self()))
            .toList();
    if (left.isEmpty() || System.nanoTime() - deadline > 0) {
      volumes.values().forEach(LineageReplicas::close);
      closed.complete(null);
    } else {
      loop.after(TICK, () -> closeWhenLedElsewhere(left, deadline));
    }
  }
}
