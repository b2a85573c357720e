package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.LentPartition;
import io.sandrift.server.replication.ledger.PartitionLedger;
import io.sandrift.server.replication.protocol.CloseReadiness;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.PrimaryRole;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holder of one partition's extents on this server: its gate or a replica. Follows the
 * map. Runs on the loop.
 *
 * <pre>
 *  the gate's ──one of several replicas, gate quiet──▶ a replica's
 *      ▲                                                   │
 *      ├──── the only copy: writes ended, logins fenced ◀──┤
 *      └──── dropped: writes ended, record erased ◀────────┘
 * </pre>
 *
 * <p>The record goes before the extents may be freed: else a later join would copy too little.
 */
final class ReplicaLifecycle {
  private static final Duration WAIT_FOR_QUIET = Duration.ofMillis(5);

  private final LineageReplicas volume;
  private final ReplicationContext context;
  private final int number;
  private final PartitionLedger ledger;
  private PartitionEntry entry;
  private int changedBy;
  private @Nullable LentPartition lent;
  private volatile @Nullable ReplicatedPartition partition;

  /** Whether a step is under way; {@link #resume} follows it. */
  private boolean isBusy;

  ReplicaLifecycle(
      LineageReplicas volume, ReplicationContext context, int number, PartitionMap map) {
    this.volume = volume;
    this.context = context;
    this.number = number;
    this.ledger = volume.store().ledger().partition(number);
    this.entry = map.entry(number);
    this.changedBy = map.version();
    this.lent = ledger.record().isNone() ? null : volume.owned().lend(number);
  }

  /** Null if there is no replica here. On any thread. */
  @Nullable ReplicatedPartition partition() {
    return partition;
  }

  /** As the map has it; the replica may know a newer one. */
  PartitionEntry entry() {
    return entry;
  }

  /** The first version of the map that is known to have this entry. */
  int changedBy() {
    return changedBy;
  }

  void follow(PartitionMap map) {
    if (map.entry(number).epoch() > entry.epoch()) {
      entry = map.entry(number);
      changedBy = map.version();
    }
    ReplicatedPartition kept = partition;
    if (kept != null) {
      kept.replica().learn(entry);
    }
    step();
  }

  private void resume() {
    context
        .loop()
        .soon(
            () -> {
              isBusy = false;
              step();
            });
  }

  private void step() {
    if (isBusy || volume.isClosed()) {
      return;
    }
    ReplicatedPartition kept = partition;
    if (entry.isReplicated() && entry.replicas().contains(context.self())) {
      if (kept == null) {
        keep();
      }
    } else if (kept == null) {
      giveBack();
    } else if (entry.epoch() >= kept.replica().entry().epoch()) {
      isBusy = true;
      kept.drain(() -> close(this::retired));
    }
  }

  private void keep() {
    FaultPoint.reach(context.self(), "placed");
    if (lent == null) {
      lent = volume.owned().lend(number);
      if (isPrimary()) {
        // As a single copy it was written past the ledger.
        volume.store().ledger().setDirty();
      }
    }
    if (lent == null) {
      isBusy = true;
      context.loop().after(WAIT_FOR_QUIET, this::resume);
      return;
    }
    StoredCopy copy =
        new StoredCopy(volume.store(), volume.owned().lineageGate(), number, context.loop());
    Replica replica =
        context
            .replicas()
            .add(new PartitionId(volume.id(), number), copy, entry, volume.idleSync());
    partition =
        new ReplicatedPartition(
            replica, copy, lent, volume.store(), context.loop(), volume::minInSync);
    volume.replicasChanged();
    context.replicas().meet(entry);
    replica.tick();
  }

  private void retired() {
    FaultPoint.reach(context.self(), "retired");
    partition = null;
    volume.replicasChanged();
    if (isPrimary()) {
      volume.fence(this::resume);
    } else {
      resume();
    }
  }

  private void giveBack() {
    ReplicaRecord record = ledger.record();
    // A record that is ahead of the entry belongs to a growth that may still be made.
    boolean isOutdated = !record.isNone() && record.member() <= entry.epoch();
    if (lent != null && (!isOutdated || isPrimary())) {
      FaultPoint.reach(context.self(), "giving-back");
      lent.giveBack();
      lent = null;
    }
    if (isOutdated) {
      isBusy = true;
      ledger.save(ReplicaRecord.NONE, this::resume);
    }
  }

  /** See {@link ReplicaControl#place}. */
  void place(long epoch, List<ServerId> servers) {
    if (isBusy || epoch != entry.epoch() || !isPrimary() || servers.equals(entry.replicas())) {
      return;
    }
    PrimaryRole leading = leading();
    if (leading != null) {
      leading.place(epoch, servers);
    } else if (!entry.isReplicated() && lent == null) {
      grow(entry.placedAt(servers));
    }
  }

  /** A single copy has no marks: its record says so before anybody can join it. */
  private void grow(PartitionEntry grown) {
    isBusy = true;
    ReplicaRecord record = new ReplicaRecord(grown.epoch(), grown.epoch(), false);
    Runnable change =
        () -> {
          FaultPoint.reach(context.self(), "growing");
          volume.change(number, grown, found -> resume());
        };
    volume.store().syncs().ask(isDone -> ledger.save(record, () -> context.loop().soon(change)));
  }

  void handOver(ServerId to) {
    PrimaryRole leading = leading();
    if (leading != null) {
      FaultPoint.reach(context.self(), "handing-over");
      leading.handOver(to);
    }
  }

  private boolean isPrimary() {
    return entry.primary().equals(context.self());
  }

  /** Null unless a replica here leads. */
  @Nullable PrimaryRole leading() {
    ReplicatedPartition kept = partition;
    return kept == null ? null : kept.replica().leading();
  }

  void setLed(boolean isLed) {
    if (lent != null) {
      lent.setLed(isLed);
    }
    if (isLed) {
      FaultPoint.reach(context.self(), "leading");
      context.loop().soon(this::beginJoins);
    }
  }

  /** Without waiting for the next tick. */
  private void beginJoins() {
    ReplicatedPartition kept = partition;
    if (kept != null && kept.replica().leading() != null) {
      kept.replica().tick();
    }
  }

  CloseReadiness readiness() {
    ReplicatedPartition kept = partition;
    if (isBusy) {
      return CloseReadiness.BUSY;
    }
    return kept == null ? CloseReadiness.READY : kept.replica().readiness();
  }

  ReplicaStatus standing() {
    PrimaryRole leading = leading();
    Map<ServerId, Long> bytes = new HashMap<>();
    if (leading != null) {
      leading
          .piecesToCopy()
          .forEach(
              (server, pieces) -> bytes.put(server, (long) pieces * PartitionLedger.PIECE_BYTES));
    }
    ReplicaRecord record = ledger.record();
    return new ReplicaStatus(
        number,
        leading != null,
        record.member(),
        record.isUnsure(),
        Map.copyOf(bytes),
        leading == null ? Set.of() : leading.withoutSpace());
  }

  /**
   * Ends the replica, if there is one.
   *
   * @param quiet run once it writes nothing any more
   */
  void close(Runnable quiet) {
    ReplicatedPartition kept = partition;
    if (kept == null) {
      quiet.run();
    } else {
      kept.copy().close();
      context.replicas().remove(kept.replica(), quiet);
    }
  }
}
