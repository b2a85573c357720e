package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Syncs a volume's copies at this server once nobody writes them, and records that they are clean.
 * A clean copy loses nothing in a power cut, so it needn't wait for the others before it leads.
 *
 * <p>One serves all partitions of a volume: the first write after a pause waits for the disk, and
 * single partitions pause all the time.
 */
public final class IdleSync {

  /** The pause after which a flushed volume becomes clean. */
  private static final long PAUSE_IF_FLUSHED = Duration.ofSeconds(1).toNanos();

  /** The same for one that its hosts don't flush. Syncing that takes real work. */
  private static final long PAUSE = Duration.ofSeconds(10).toNanos();

  /** The volume on this server's disk. */
  public interface Disk {
    /** See {@link LocalCopy#sync}. */
    void sync(Consumer<Boolean> then);

    boolean isClean();

    /** Holds until the next {@link LocalCopy#write}, which durably undoes it before it begins. */
    void setClean();
  }

  private final Disk disk;
  private final List<Replica> replicas = new ArrayList<>();

  /** Counts replicas that came and went, and includes the writes of those that went. */
  private long changes;

  private long lastActivity;
  private long idleSince;
  private boolean isHastened;
  private boolean isSyncing;

  public IdleSync(Disk disk) {
    this.disk = disk;
  }

  /** Whether a power cut could take something from the volume's replicas here. */
  public boolean isDirty() {
    return !replicas.isEmpty() && !disk.isClean();
  }

  /** Syncs at the next tick without a write under way, as the volume is about to be closed. */
  public void hasten() {
    isHastened = true;
  }

  void add(Replica replica) {
    replicas.add(replica);
    changes++;
  }

  /** Returns whether that was the last replica. */
  boolean remove(Replica replica) {
    replicas.remove(replica);
    changes += replica.copy().writes() + 1;
    return replicas.isEmpty();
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
    boolean isDue = isHastened || now - idleSince >= pause();
    if (isDue && !isWriting()) {
      isHastened = false;
      isSyncing = true;
      idleSince = now;
      if (rules.has(SafetyRule.COPIES_ARE_SYNCED_BEFORE_THEY_COUNT_AS_CLEAN)) {
        disk.sync(isDone -> synced(isDone, activity, rules));
      } else {
        synced(true, activity, rules);
      }
    }
  }

  private void synced(boolean isDone, long activityBefore, SafetyRule.Book rules) {
    isSyncing = false;
    boolean wasWritten =
        activity() != activityBefore && rules.has(SafetyRule.A_WRITE_DURING_THE_SYNC_STAYS_DIRTY);
    if (isDone && !wasWritten) {
      disk.setClean();
    }
  }

  private long pause() {
    return replicas.stream().allMatch(replica -> replica.copy().isFlushed())
        ? PAUSE_IF_FLUSHED
        : PAUSE;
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
