package io.sandrift.server.block;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which logins may do I/O to a volume on this server, and fences older ones. It keeps the
 * {@link NexusGate} of each open nexus (an iSCSI session's identity), and the highest epoch ever
 * admitted for each. Safe for all threads.
 *
 * <p>While a write from a shut gate is still in flight, all reads and writes are refused, and their
 * senders retry. The write's host may be back under another nexus, whose login waits for that write
 * only briefly.
 *
 * <p>The epoch of a nexus that has left is kept until the {@link ValidLogins} read from ZooKeeper
 * refuse its older logins too. They are read whenever {@link #READ_AFTER} such epochs have
 * accumulated.
 *
 * <p>If they can't be read, only the last {@link #MAX_REMEMBERED_EPOCHS} epochs are kept, and a
 * floor rises to the highest forgotten one. A nexus below the floor may have been fenced, so it is
 * refused until the next read.
 */
final class NexusGates {

  static final int MAX_REMEMBERED_EPOCHS = 4096;
  static final int READ_AFTER = 1024;

  private final Stage next;
  private final Supplier<CompletableFuture<ValidLogins>> source;
  private final Map<String, NexusGate> open = new HashMap<>();
  private final LinkedHashMap<String, Long> left = new LinkedHashMap<>();

  /** The shut gates that had changes in flight when last seen. */
  private final Set<NexusGate> abandoned = ConcurrentHashMap.newKeySet();

  private long floor;
  private boolean isRetired;
  private @Nullable ValidLogins logins;
  private boolean isReading;

  /**
   * @param next the stage behind the gates
   * @param source see {@link LineageGates.Records#logins}
   */
  NexusGates(Stage next, Supplier<CompletableFuture<ValidLogins>> source) {
    this.source = source;
    this.next = next;
  }

  /**
   * Admits a nexus at an epoch. It shuts the nexus's previous gate, and answers when that gate's
   * last request has ended. The same epoch may be opened again over a new connection, if the first
   * was lost with requests in flight. Late arrivals from the first connection are then refused,
   * because of their lower opening number.
   *
   * @param opening grows with each opening of this nexus at this epoch
   * @param onFenced told when a newer login shuts the gate
   * @param answer receives the gate, or null when a newer epoch or opening was here already
   */
  void open(
      String nexus,
      long epoch,
      int opening,
      @Nullable Runnable onFenced,
      Consumer<@Nullable NexusGate> answer) {
    NexusGate opened;
    NexusGate older;
    synchronized (this) {
      older = open.get(nexus);
      long highest = older == null ? left.getOrDefault(nexus, floor) : older.epoch();
      boolean isLate = older != null && epoch == highest && opening < older.opening();
      if (isRetired
          || epoch < highest
          || isLate
          || (logins != null && !logins.allows(nexus, epoch))) {
        opened = null;
      } else {
        opened = new NexusGate(nexus, epoch, opening, onFenced, this::pass);
        if (older != null) {
          // The new gate counts as busy until the old one has drained. If a still newer login shuts
          // it meanwhile, that login must wait for the old gate's requests as well.
          opened.enter();
        }
        left.remove(nexus);
        open.put(nexus, opened);
      }
    }
    if (opened == null || older == null) {
      answer.accept(opened);
    } else {
      shut(
          older,
          older.epoch() < epoch,
          () -> {
            answer.accept(opened.isShut() ? null : opened);
            opened.leave();
          });
    }
  }

  private void shut(NexusGate gate, boolean isFenced, Runnable quiet) {
    abandoned.add(gate);
    gate.shut(
        isFenced,
        () -> {
          abandoned.remove(gate);
          quiet.run();
        });
  }

  private void pass(BlockRequest request) {
    if (request.operation() != Operation.FLUSH && hasAbandonedChanges()) {
      request.setLate(true);
      request.end(IoStatus.UNAVAILABLE);
    } else {
      next.submit(request);
    }
  }

  boolean hasAbandonedChanges() {
    if (abandoned.isEmpty()) {
      return false;
    }
    abandoned.removeIf(gate -> gate.isShut() && !gate.hasChangesInFlight());
    return abandoned.stream().anyMatch(gate -> gate.isShut() && gate.hasChangesInFlight());
  }

  /** See {@link LineageGates#isUndecided}. */
  boolean isUndecided(String nexus, long epoch) {
    synchronized (this) {
      if (epoch >= floor || open.containsKey(nexus) || left.containsKey(nexus)) {
        return false;
      }
    }
    readLogins();
    return true;
  }

  /** Closes the gate of a nexus that has left. Its requests in flight run to completion. */
  void close(NexusGate gate) {
    shut(gate, false, () -> forget(gate));
  }

  synchronized boolean isEmpty() {
    return open.isEmpty();
  }

  /** Refuses all further nexuses. Returns false and changes nothing if a nexus is open. */
  synchronized boolean retire() {
    isRetired = open.isEmpty();
    return isRetired;
  }

  /** See {@link LineageGates#admitOnly}. */
  CompletableFuture<Void> admitOnly(ValidLogins valid) {
    List<NexusGate> fenced;
    synchronized (this) {
      if (logins == null || logins.asOf() <= valid.asOf()) {
        logins = valid;
      }
      fenced =
          open.values().stream().filter(gate -> !valid.allows(gate.nexus(), gate.epoch())).toList();
    }
    return CompletableFuture.allOf(
        fenced.stream().map(this::fence).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> fence(NexusGate gate) {
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    shut(
        gate,
        true,
        () -> {
          forget(gate);
          quiet.complete(null);
        });
    return quiet;
  }

  private void bound() {
    while (left.size() > MAX_REMEMBERED_EPOCHS) {
      var eldest = left.entrySet().iterator();
      floor = Math.max(floor, eldest.next().getValue() + 1);
      eldest.remove();
    }
  }

  private void forget(NexusGate gate) {
    synchronized (this) {
      if (!open.remove(gate.nexus(), gate)) {
        return;
      }
      left.put(gate.nexus(), gate.epoch());
      bound();
      if (left.size() < READ_AFTER) {
        return;
      }
    }
    readLogins();
  }

  /** Begins to read the valid logins, unless a read is in progress. */
  private void readLogins() {
    long floorBefore;
    synchronized (this) {
      if (isReading) {
        return;
      }
      isReading = true;
      floorBefore = floor;
    }
    source
        .get()
        .thenAccept(
            valid -> {
              admitOnly(valid);
              dropCovered(floorBefore);
            })
        .whenComplete((read, failure) -> endReading())
        .exceptionally(FaultHandler::endOfChain);
  }

  /**
   * Drops the remembered epochs and the floor where the logins just read cover them. A nexus that
   * was forgotten before the read began had also logged in before it.
   */
  private synchronized void dropCovered(long floorBefore) {
    ValidLogins valid = Objects.requireNonNull(logins);
    left.entrySet().removeIf(last -> !valid.allows(last.getKey(), last.getValue() - 1));
    if (floor == floorBefore) {
      floor = 0;
    }
  }

  private synchronized void endReading() {
    isReading = false;
  }
}
