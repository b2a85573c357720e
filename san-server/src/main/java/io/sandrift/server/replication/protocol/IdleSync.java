package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Syncs a volume's local replicas once the volume is idle, and records that they are clean. A clean
 * replica loses nothing in a power cut, so it can become primary without waiting for the others.
 *
 * <p>One instance covers all partitions of a volume. The first write to a clean volume waits for
 * the disk, and single partitions are idle too often to pay that each time.
 */
public final class IdleSync {

  /** A flushed volume is synced and marked clean after this idle time. */
  private static final long IDLE_TIME_IF_FLUSHED = Duration.ofSeconds(1).toNanos();

  /**
   * The idle time for a volume with unflushed writes. It is longer, since that sync is expensive.
   */
  private static final long IDLE_TIME = Duration.ofSeconds(10).toNanos();

  /** The volume on this server's disk. */
  public interface Disk {
    /**
     * As {@link ReplicaStorage#sync}, and makes the checksums durable too. Otherwise a power cut
     * could leave a block unverified, and another replica's older block would replace it, although
     * a clean replica reports no loss.
     */
    void syncWithChecksums(Consumer<Boolean> then);

    boolean isClean();

    /**
     * Marks the volume clean. The next {@link ReplicaStorage#write} durably removes the mark before
     * it begins.
     */
    void setClean();
  }

  private final Disk disk;
  private final BooleanSupplier isBypassed;
  private final List<Replica> replicas = new ArrayList<>();

  /** Counts added and removed replicas, plus the writes of the removed ones. */
  private long changes;

  private long lastActivity;
  private long idleSince;
  private boolean isExpedited;
  private boolean isSyncing;

  /**
   * @param isBypassed whether a copy that has a record may take writes that no replica sees
   */
  public IdleSync(Disk disk, BooleanSupplier isBypassed) {
    this.disk = disk;
    this.isBypassed = isBypassed;
  }

  /** Whether a power cut could lose writes of the volume's local replicas. */
  public boolean isDirty() {
    return !replicas.isEmpty() && !disk.isClean();
  }

  /** Syncs at the next tick without a write in flight, as the volume is about to be closed. */
  public void expedite() {
    isExpedited = true;
  }

  void add(Replica replica) {
    replicas.add(replica);
    changes++;
  }

  void remove(Replica replica) {
    replicas.remove(replica);
    changes += replica.copy().writes() + 1;
  }

  void tick(long now, SafetyRule.Book rules) {
    if (isSyncing || !isDirty()) {
      return;
    }
    long activity = activity();
    if (activity != lastActivity) {
      lastActivity = activity;
      idleSince = now;
    }
    boolean isDue = isExpedited || now - idleSince >= pause();
    if (!isDue || isWriting()) {
      return;
    }
    // A clean replica reports no loss after a power cut, so this sync counts as a flush.
    replicas.stream()
        .map(Replica::copy)
        .filter(copy -> !copy.isFlushed())
        .forEach(TrackedStorage::noteWriteOrFlush);
    if (replicas.stream().noneMatch(replica -> replica.copy().isRevoking())) {
      isExpedited = false;
      isSyncing = true;
      idleSince = now;
      if (rules.has(SafetyRule.COPIES_ARE_SYNCED_BEFORE_THEY_COUNT_AS_CLEAN)) {
        disk.syncWithChecksums(isDone -> synced(isDone, activity, rules));
      } else {
        synced(true, activity, rules);
      }
    }
  }

  private void synced(boolean isDone, long activityBefore, SafetyRule.Book rules) {
    isSyncing = false;
    boolean wasWritten =
        activity() != activityBefore && rules.has(SafetyRule.A_WRITE_DURING_THE_SYNC_STAYS_DIRTY);
    if (isDone && !wasWritten && !isBypassed.getAsBoolean()) {
      disk.setClean();
    }
  }

  private long pause() {
    return replicas.stream().allMatch(replica -> replica.copy().isFlushed())
        ? IDLE_TIME_IF_FLUSHED
        : IDLE_TIME;
  }

  /** Grows with each write that begins. */
  private long activity() {
    long activity = changes;
    for (Replica replica : replicas) {
      activity += replica.copy().writes();
    }
    return activity;
  }

  private boolean isWriting() {
    return replicas.stream().anyMatch(replica -> replica.copy().isWriting());
  }
}
