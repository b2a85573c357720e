package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerMessages;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.Message;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.ReplicaEnvironment;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production {@link ReplicaEnvironment}: connects the replication protocol to the real clocks,
 * network and ZooKeeper. It runs on the {@link ReplicaLoop}.
 */
final class ServerReplicaEnvironment implements ReplicaEnvironment {
  private static final Logger LOG = LoggerFactory.getLogger(ServerReplicaEnvironment.class);

  private final PeerMessages messages;
  private final ReplicaLoop loop;
  private final Map<VolumeId, LineageReplicas> volumes;
  private final ResyncScheduler resyncs;
  private final RestoreChecks checks;
  private final Supplier<Set<ServerId>> servers;
  private final SplitBrainGuard splits;
  private final AtomicLong takeovers = new AtomicLong();
  private final Supplier<SlowReplicas> slowCopies;
  private volatile Set<ServerId> left = Set.of();

  ServerReplicaEnvironment(
      Replication.Peers peers,
      ReplicaLoop loop,
      Map<VolumeId, LineageReplicas> volumes,
      ResyncScheduler resyncs,
      RestoreChecks checks,
      Supplier<SlowReplicas> slowCopies) {
    this.slowCopies = slowCopies;
    this.messages = peers.messages();
    this.loop = loop;
    this.volumes = volumes;
    this.resyncs = resyncs;
    this.checks = checks;
    this.servers = peers.servers();
    this.splits = peers.splits();
  }

  @Override
  public boolean isExcludedAsSlow(PartitionId partition, ServerId server, int others) {
    LineageReplicas volume =
        slowCopies.get().isExcludedAsSlow(partition, server, others)
            ? volumes.get(partition.volume())
            : null;
    return volume != null && others >= volume.minInSync();
  }

  @Override
  public void answeredAfter(ServerId server, long nanos) {
    // Under lag, the delay says nothing about the link.
    if (!StretchLevels.isLagging(stretchSince(server, runningTime() - nanos))) {
      slowCopies.get().answeredAfter(server, nanos);
    }
    resyncs.answeredAfter(server, nanos);
  }

  void noteLeft(Set<ServerId> removedAndStopped) {
    left = Set.copyOf(removedAndStopped);
  }

  @Override
  public boolean hasLeft(ServerId server) {
    return left.contains(server) || MissingDisk.isPlaceholder(server);
  }

  long takeovers() {
    return takeovers.get();
  }

  @Override
  public long now() {
    return BootClock.SYSTEM.getAsLong();
  }

  @Override
  public long runningTime() {
    return RunningClock.SYSTEM.getAsLong();
  }

  @Override
  public boolean hasPausedWithin(long nanos) {
    return RunningClock.SYSTEM.hasPausedWithin(Duration.ofNanos(nanos));
  }

  @Override
  public int stretch(ServerId server) {
    return messages.stretch().of(server);
  }

  @Override
  public int stretchSince(ServerId server, long since) {
    return messages.stretch().since(server, since);
  }

  @Override
  public boolean answersPings(ServerId server) {
    return messages.stretch().isReachable(server);
  }

  @Override
  public void send(ServerId server, Message message, Consumer<Answer> then) {
    if (splits.isCutFrom(server)) {
      loop.soon(() -> then.accept(Answer.Plain.LOST));
      return;
    }
    // Encode within the turn: afterwards the request may end, and release its buffer.
    ByteBuf encoded = MessageCodec.encode(message);
    Consumer<byte @Nullable []> answered =
        bytes -> {
          Answer answer = bytes == null ? Answer.Plain.LOST : decode(server, bytes);
          loop.run(() -> then.accept(answer));
        };
    if (message instanceof Message.Write write && write.content().hasUnverified()) {
      // An older server would give those blocks valid checksums, so its resync has to wait.
      loop.afterTurn(() -> messages.send(server, Feature.UNVERIFIED_COPIES, encoded, answered));
    } else {
      loop.afterTurn(() -> messages.send(server, encoded, answered));
    }
  }

  @Override
  public Set<ServerId> runningServers() {
    return servers.get();
  }

  @Override
  public boolean hasAbandonedWrites(PartitionId partition) {
    LineageReplicas volume = volumes.get(partition.volume());
    return volume == null || volume.owned().hasAbandonedWrites(partition.number());
  }

  @Override
  public void afterBatch(Runnable then) {
    loop.here().execute(then);
  }

  private static Answer decode(ServerId server, byte[] bytes) {
    try {
      return AnswerCodec.decode(bytes);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.warn("an answer of {} can't be read: {}", server, e.toString());
      return Answer.Plain.LOST;
    }
  }

  @Override
  public void change(
      PartitionId partition,
      PartitionState from,
      PartitionState to,
      Consumer<Optional<PartitionState>> then) {
    Consumer<Optional<PartitionState>> counted =
        found -> {
          if (found.equals(Optional.of(to)) && !to.inSync().contains(from.primary())) {
            takeovers.incrementAndGet();
          }
          then.accept(found);
        };
    Runnable change =
        () ->
            at(
                partition,
                volume -> {
                  if (to.losses() > from.losses()) {
                    volume.changeAfterLoss(partition.number(), to, counted);
                  } else {
                    volume.change(partition.number(), to, counted);
                  }
                });
    if (to.inSync().containsAll(from.inSync())) {
      change.run();
    } else {
      CompletableFuture<?> allowed =
          CompletableFuture.allOf(
              from.inSync().stream()
                  .filter(server -> !to.inSync().contains(server))
                  .map(server -> splits.beforeRemoving(server, partition.volume()))
                  .toArray(CompletableFuture<?>[]::new));
      allowed
          .whenComplete((done, closing) -> loop.soon(change))
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  @Override
  public void mayHaveCachedWrites(PartitionId partition, Consumer<Boolean> then) {
    at(partition, volume -> volume.mayHaveCachedWrites(then));
  }

  @Override
  public void fence(PartitionId partition, Runnable then) {
    at(partition, volume -> volume.fence(then));
  }

  @Override
  public void saveEntry(PartitionId partition, Runnable then) {
    at(partition, volume -> volume.saveMap(then));
  }

  @Override
  public void raiseCounter(Consumer<Boolean> then) {
    checks
        .raiseCounter()
        .whenComplete((done, failure) -> loop.soon(() -> then.accept(failure == null)))
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Hosts' writes wait for a run that they touch, and a low rate is kept only in small steps. */
  @Override
  public int longestRun(PartitionId partition, ServerId to) {
    return slowCopies.get().isEitherSlow(partition, to) || resyncs.hasLowRate(partition, to)
        ? 1
        : HistoryPart.MAX_GRAINS;
  }

  @Override
  public void scheduleCopy(
      PartitionId partition,
      ServerId to,
      int inSync,
      int grains,
      Consumer<Consumer<@Nullable Content>> copy) {
    LineageReplicas volume = volumes.get(partition.volume());
    int disk = volume == null ? Disk.FIRST : volume.extents().diskOf(partition.number());
    resyncs.add(
        partition,
        to,
        disk,
        inSync,
        () -> slowCopies.get().isEitherSlow(partition, to),
        new ResyncScheduler.Copy(grains, copy));
  }

  @Override
  public void resyncAdvanced(int grains) {
    resyncs.advanced((long) grains * ReplicaMetadata.GRAIN_BYTES);
  }

  @Override
  public void changed(PartitionId partition, Replica.Role role, long epoch, String reason) {
    LOG.debug(
        "partition {} of volume {} is {} at epoch {}: {}",
        partition.number(),
        partition.volume(),
        role,
        epoch,
        reason);
    at(
        partition,
        volume -> {
          volume.lifecycle(partition.number()).setLed(role == Replica.Role.LEADING);
          volume.replicasChanged();
        });
  }

  @Override
  public void awaitsReplica(PartitionId partition, ServerId server) {
    LOG.warn(
        "partition {} of volume {} has blocks that can't be verified here, so hosts can't read them"
            + " until the copy at {} answers; start that server, or if its data are gone for good,"
            + " run 'sandrift server remove' or 'sandrift disk remove'",
        partition.number(),
        partition.volume(),
        server);
  }

  @Override
  public void wentOutOfService(PartitionId partition, String flaw) {
    FaultHandler.report(
        "This server's copy of partition "
            + partition.number()
            + " of volume "
            + partition.volume(),
        new IllegalStateException(
            "it is out of service until this server restarts, because " + flaw));
  }

  /** Nothing is done for a volume that was deleted. */
  private void at(PartitionId partition, Consumer<LineageReplicas> work) {
    LineageReplicas volume = volumes.get(partition.volume());
    if (volume != null) {
      work.accept(volume);
    }
  }
}
