package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.ObjectId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The shared state that lets garbage collection run safely beside backups and restores at one
 * backup target: the running jobs, the deleted backups, and the current generation. Immutable; each
 * change is stored by compare-and-set, and may be applied twice.
 *
 * <p>A <em>generation</em> is a number that is part of the name of each uploaded object. A backup's
 * <em>base</em> is the earlier backup whose objects it reuses, and its <em>root</em> is its
 * manifest.
 *
 * <p>A server may pause for any time before a request to the target, and S3 can't refuse a late
 * request. So safety rests on names, not on locks:
 *
 * <ul>
 *   <li>A backup registers first. Its tree names only objects of its generation and of its base.
 *   <li>A collection begins a new generation. It spares the generations and bases of registered
 *       backups, and all later generations.
 *   <li>So no backup can ever come to name an object that a collection has found unused, and the
 *       deletion is harmless whenever it arrives.
 *   <li>Only a collection deletes roots. A deleted backup can't become a base meanwhile.
 *   <li>A write of a root is announced. Until it is confirmed, its backup stays deleted once it is,
 *       because the root may still appear after its pieces are gone.
 * </ul>
 *
 * <p>The base is the volume's last backup, or else one of a clone or of an earlier volume with its
 * name. Equal pieces of unrelated volumes are therefore shared only within a generation.
 *
 * @param generation of backups that begin now; rises with the clock, so a new ledger repeats none
 * @param users the running backups and restores, by their keys
 * @param deleted the backups whose roots are still to be removed
 * @param announced the writes of roots that aren't confirmed, by a token of each
 * @param hasGarbage whether a collection may find something
 * @param sweep the last search for unused objects; null if none is known
 */
public record TargetLedger(
    long generation,
    Map<String, User> users,
    Set<BackupName> deleted,
    Map<String, Announcement> announced,
    boolean hasGarbage,
    @Nullable Sweep sweep) {

  public static final TargetLedger EMPTY =
      new TargetLedger(0, Map.of(), Set.of(), Map.of(), true, null);

  /** Keeps the ledger well below the size of a znode. */
  public static final int MAX_DELETED = 4000;

  /** An announcement expires after this time, since no request stays in flight for so long. */
  private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofDays(30);

  /** Where the ledger is kept. */
  public interface Store {

    /** Returns a ledger that is no older than the call. */
    TargetLedger read();

    /** Applies a change atomically, perhaps more than once, and returns the result. */
    TargetLedger update(UnaryOperator<TargetLedger> change);
  }

  /**
   * A job that needs objects which no root may name yet, or any more.
   *
   * @param writes the backup that it makes; null for a restore
   * @param base the backup that it reads; null for none
   */
  public record User(
      String job, long generation, @Nullable BackupName writes, @Nullable BackupName base) {}

  /**
   * A search for unused objects, which reads all index pages and lists all objects.
   *
   * @param isCurrent whether no object has lost its last backup since
   */
  public record Sweep(long atMillis, boolean isCurrent) {}

  /** A write of a root that may be in flight. */
  public record Announcement(BackupName backup, long atMillis) {}

  public TargetLedger {
    users = Map.copyOf(users);
    deleted = Set.copyOf(deleted);
    announced = Map.copyOf(announced);
  }

  /**
   * Registers a user, unless its key is registered. A deleted base is left out. The base's root
   * must be read afterwards, since it may have been collected before.
   *
   * @throws BackupEndedException if the backup to write is deleted. The user would keep its root
   *     from removal, although its pieces may be gone
   */
  public TargetLedger register(
      String key, String job, @Nullable BackupName writes, @Nullable BackupName base, Instant now) {
    if (users.containsKey(key)) {
      return this;
    }
    if (writes != null && deleted.contains(writes)) {
      throw new BackupEndedException("the backup was deleted meanwhile");
    }
    long current = generation == 0 ? now.toEpochMilli() : generation;
    Map<String, User> more = new HashMap<>(users);
    more.put(
        key, new User(job, current, writes, base == null || deleted.contains(base) ? null : base));
    return new TargetLedger(current, more, deleted, announced, hasGarbage, sweep);
  }

  /** Removes the users of the jobs that have ended. */
  public TargetLedger release(Predicate<String> hasEnded) {
    Map<String, User> rest = new HashMap<>(users);
    rest.values().removeIf(user -> hasEnded.test(user.job()));
    return new TargetLedger(generation, rest, deleted, announced, hasGarbage, sweep);
  }

  /**
   * Announces a write of a user's root.
   *
   * @throws BackupEndedException if the user is no longer registered, so that its pieces may be
   *     gone
   */
  public TargetLedger announce(String key, User user, String token, Instant now) {
    if (!user.equals(users.get(key))) {
      throw new BackupEndedException("the backup has ended meanwhile");
    }
    Map<String, Announcement> more = new HashMap<>(announced);
    more.putIfAbsent(
        token, new Announcement(Objects.requireNonNull(user.writes()), now.toEpochMilli()));
    return new TargetLedger(generation, users, deleted, more, hasGarbage, sweep);
  }

  /** The target has confirmed an announced write. */
  public TargetLedger confirm(String token) {
    Map<String, Announcement> rest = new HashMap<>(announced);
    rest.remove(token);
    return new TargetLedger(generation, users, deleted, rest, hasGarbage, sweep);
  }

  /** Deletes backups. The next collection frees their space. */
  public TargetLedger delete(Collection<BackupName> backups) {
    Set<BackupName> more = new HashSet<>(deleted);
    more.addAll(backups);
    return new TargetLedger(
        generation, users, more, announced, hasGarbage || !backups.isEmpty(), sweep);
  }

  /** Ends a backup that has failed. Its root is deleted only if it may have been written. */
  public TargetLedger abandon(BackupName backup, boolean mayHaveRoot) {
    TargetLedger rest = mayHaveRoot ? delete(List.of(backup)) : this;
    return new TargetLedger(generation, users, rest.deleted, announced, true, sweep).unswept();
  }

  /** Begins a generation. Later backups reuse no earlier object but those of their bases. */
  public TargetLedger nextGeneration(Instant now) {
    Map<String, Announcement> recent = new HashMap<>(announced);
    recent
        .values()
        .removeIf(each -> each.atMillis() < now.minus(ANNOUNCEMENT_TIMEOUT).toEpochMilli());
    return new TargetLedger(
        Math.max(generation + 1, now.toEpochMilli()), users, deleted, recent, hasGarbage, sweep);
  }

  /** The deleted backups that no user reads or writes. */
  Set<BackupName> removable() {
    Set<BackupName> free = new HashSet<>(deleted);
    for (User user : users.values()) {
      free.remove(user.base());
      free.remove(user.writes());
    }
    return free;
  }

  /** Whether a collection that began with this ledger must leave an unnamed object alone. */
  boolean spares(ObjectId object) {
    return object.generation() >= generation
        || users.values().stream()
            .anyMatch(user -> user.writes() != null && user.generation() == object.generation());
  }

  /** Forgets the backups that a collection has removed for good. */
  TargetLedger collected(TargetLedger atStart) {
    Set<BackupName> gone = atStart.removable();
    atStart.announced.values().forEach(each -> gone.remove(each.backup()));
    Set<BackupName> rest = new HashSet<>(deleted);
    rest.removeAll(gone);
    return new TargetLedger(generation, users, rest, announced, hasGarbage, sweep);
  }

  /** Notes that some objects may be unused. */
  TargetLedger unswept() {
    Sweep last = sweep == null ? null : new Sweep(sweep.atMillis(), false);
    return new TargetLedger(generation, users, deleted, announced, true, last);
  }

  /** Whether objects may be unused, and the last sweep was at least that long ago. */
  boolean isSweepDue(Duration pause, Instant now) {
    return sweep == null
        || (!sweep.isCurrent()
            && Math.abs(now.toEpochMilli() - sweep.atMillis()) >= pause.toMillis());
  }

  /** Notes a collection's end, with its sweep or the one before it. */
  TargetLedger swept(@Nullable Sweep last) {
    boolean isClean = last != null && last.isCurrent() && deleted.isEmpty();
    return new TargetLedger(generation, users, deleted, announced, !isClean, last);
  }
}
