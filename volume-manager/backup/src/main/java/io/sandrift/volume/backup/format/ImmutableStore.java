package io.sandrift.volume.backup.format;

import io.sandrift.volume.backup.target.ListedObjectCache;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.VersionedStore;
import io.sandrift.volume.backup.target.VersionedStore.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A view of an S3 bucket with Object Lock that shows the original backups even after an intruder
 * has tampered with it. With the credentials and the key, an intruder can hide objects behind
 * delete markers, and add versions and objects that look right, but can't erase a locked version.
 * So:
 *
 * <ul>
 *   <li>Delete markers are ignored. Sandrift erases versions here, and sets none.
 *   <li>For a root and for the repository's marker, the oldest intact version is used. MinIO lets a
 *       client backdate one.
 *   <li>For a piece or an index page, any version with the right hash is used.
 *   <li>Only the time at which it was stored tells a forged root from a true one.
 * </ul>
 */
public final class ImmutableStore implements ObjectStore {

  /** A copy of the marker. Its oldest version shows that the repository is read in this way. */
  private static final String MARKER = "immutable.json";

  /**
   * How a cluster uses such a bucket.
   *
   * @param since when backups were first locked; what was deleted before stays deleted
   * @param seconds for how long new backups are locked at least; 0 if they aren't
   * @param asOf roots that were stored later are left out; null for none
   */
  public record Terms(Instant since, long seconds, @Nullable Instant asOf) {}

  private final VersionedStore store;
  private final Terms terms;
  private final ListedObjectCache records = new ListedObjectCache();

  public ImmutableStore(VersionedStore store, Terms terms) {
    this.store = store;
    this.terms = terms;
  }

  /** When backups were first locked in a store; empty if they never were. */
  public static Optional<Instant> since(VersionedStore store) {
    return contents(store.versionsOf(MARKER)).stream().findFirst().map(Version::stored);
  }

  /**
   * Throws unless the store enforces locks; some accept them, and ignore them. Leaves a byte
   * behind.
   */
  public static void requireLocks(VersionedStore store, Instant now) {
    String name = "probe-" + UUID.randomUUID();
    store.put(name, new byte[1]);
    try {
      // The store's clock may be a quarter of an hour ahead.
      store.lock(name, "", now.plus(Duration.ofMinutes(20)));
      if (store.versionsOf(name).stream().allMatch(store::erase)) {
        throw TargetException.refused("the store has deleted a locked object");
      }
    } catch (TargetException e) {
      store.tryDelete(name);
      throw e.isTransient()
          ? e
          : TargetException.refused(
              "immutable backups need a bucket with Object Lock, and credentials that may lock objects: "
                  + e.getMessage());
    }
  }

  /** Marks a store's repository as one with locked backups, and returns since when it is. */
  public static Instant begin(VersionedStore store) {
    if (since(store).isEmpty()) {
      store.put(MARKER, store.get(Repository.MARKER).orElseThrow());
    }
    return since(store).orElseThrow();
  }

  /** For how long new backups are locked at least; zero if they aren't. */
  public Duration period() {
    return Duration.ofSeconds(terms.seconds());
  }

  /** Locks all versions of an object, since any may be the right one. */
  public void lock(String name, Instant until) {
    lock(name, until, any -> true);
  }

  /** As {@link #lock(String, Instant)}, but throws unless one of them is right. */
  void lock(String name, Instant until, Predicate<List<Version>> hasRightOne) {
    List<Version> versions = contents(store.versionsOf(name));
    if (versions.isEmpty() || !hasRightOne.test(versions)) {
      throw TargetException.refused(
          "the backup can't be locked, as %s was erased or replaced; run 'sandrift backup verify' and 'sandrift backup collect', and repeat it"
              .formatted(name));
    }
    versions.forEach(version -> store.lock(name, version.id(), until));
  }

  public void lockMarker(Instant until) {
    lock(MARKER, until);
  }

  String putVersion(String name, byte[] content) {
    return store.putVersion(name, content);
  }

  Optional<byte[]> read(Version version) {
    return store.read(version);
  }

  /** Whether the object that marks a repository as immutable is hidden by a delete marker. */
  public static boolean isMarkerDeleted(VersionedStore store) {
    return store.hasDeleteMarker(MARKER);
  }

  /** Whether the store's lists leave out the marker, so that only its latest version is known. */
  public boolean isMarkerUnlisted() {
    return store.versions(MARKER, "").versions().isEmpty();
  }

  /** Whether an object beside the marker exists, and is left out of lists as the marker is. */
  boolean hasUnlisted(String name) {
    return isMarkerUnlisted() && (store.exists(name) || store.hasDeleteMarker(name));
  }

  /** When the marker or a root was first hidden or overwritten; empty if none was. */
  public Optional<Instant> tampered() {
    List<Version> all = new ArrayList<>(store.versionsOf(Repository.MARKER));
    all.addAll(store.versionsOf(MARKER));
    String from = "";
    do {
      VersionedStore.Versions part = store.versions(BackupName.DIRECTORY, from);
      all.addAll(part.versions());
      from = part.next();
    } while (!from.isEmpty());
    return byName(all).stream()
        .flatMap(versions -> versions.stream().skip(1))
        .map(Version::stored)
        .filter(time -> !time.isBefore(terms.since()))
        .min(Instant::compareTo);
  }

  /** A reader for each version of an object, oldest first. */
  List<Supplier<Optional<byte[]>>> candidates(String name) {
    return contents(store.versionsOf(name.equals(Repository.MARKER) ? MARKER : name)).stream()
        .<Supplier<Optional<byte[]>>>map(version -> () -> store.read(version))
        .toList();
  }

  @Override
  public Optional<byte[]> get(String name) {
    boolean isMarker = name.equals(Repository.MARKER);
    if (!isMarker && !name.startsWith(BackupName.DIRECTORY)) {
      return store.get(name);
    }
    records.forget(name);
    Optional<Version> first =
        isMarker
            ? contents(store.versionsOf(MARKER)).stream().findFirst()
            : original(store.versionsOf(name));
    return first.flatMap(
        version -> {
          // An intruder's root may be one that the store won't give out, and must stop no list.
          Optional<byte[]> content = readOrEmpty(version, isMarker);
          content
              .filter(its -> its.length > 0)
              .ifPresent(its -> records.keep(name, version.id(), its));
          return content;
        });
  }

  private Optional<byte[]> readOrEmpty(Version version, boolean isNeeded) {
    try {
      return store.read(version);
    } catch (TargetException e) {
      if (isNeeded || e.isTransient()) {
        throw e;
      }
      throw new BackupDamageException(version.name(), "can't be read: " + e.getMessage());
    }
  }

  @Override
  public Optional<byte[]> getListed(String name) {
    return records.get(name).or(() -> get(name));
  }

  private Optional<Version> original(List<Version> versions) {
    Instant asOf = terms.asOf();
    return contents(versions).stream()
        .findFirst()
        .filter(first -> asOf == null || !first.stored().isAfter(asOf))
        .filter(
            first -> {
              Version last = versions.get(versions.size() - 1);
              return !last.isDeletion() || !last.stored().isBefore(terms.since());
            });
  }

  private static List<Version> contents(List<Version> versions) {
    return versions.stream().filter(version -> !version.isDeletion()).toList();
  }

  private static List<List<Version>> byName(List<Version> versions) {
    return List.copyOf(
        versions.stream()
            .collect(Collectors.groupingBy(Version::name, LinkedHashMap::new, Collectors.toList()))
            .values());
  }

  @Override
  public Listing list(String prefix, String from) {
    VersionedStore.Versions part = store.versions(prefix, from);
    // An object with a folder's name hides the folder, however new or deleted it is.
    List<Version> found =
        byName(part.versions()).stream()
            .flatMap(
                versions ->
                    BackupName.isFolder(versions.get(0).name())
                        ? versions.stream().limit(1)
                        : original(versions).stream())
            .toList();
    found.forEach(version -> records.listed(version.name(), version.id()));
    return new Listing(found.stream().map(Version::name).toList(), part.next());
  }

  /** The newest version goes first, so that no forgery ever becomes the oldest. */
  @Override
  public boolean tryDelete(String name) {
    records.forget(name);
    List<Version> versions = store.versionsOf(name);
    for (int i = versions.size() - 1; i >= 0; i--) {
      if (!store.erase(versions.get(i))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void delete(String name) {
    if (!tryDelete(name)) {
      throw TargetException.refused(name + " is locked, or the credentials may not delete it");
    }
  }

  @Override
  public boolean exists(String name) {
    return store.exists(name);
  }

  @Override
  public void put(String name, byte[] content) {
    store.put(name, content);
  }

  @Override
  public Duration roundTrip() {
    return store.roundTrip();
  }
}
