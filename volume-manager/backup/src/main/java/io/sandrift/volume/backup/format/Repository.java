package io.sandrift.volume.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.VersionedStore;
import io.sandrift.volume.backup.target.VersionedStore.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and writes the objects of the backups at one target, with compression and encryption. Every
 * piece, index page and root that it returns has been verified against its hash. Safe for all
 * threads. Methods block, and throw {@link TargetException} or {@link BackupDamageException}.
 */
public final class Repository {

  public static final int FORMAT = 1;
  public static final int PIECE_BYTES = 1 << 20;

  static final String MARKER = "sandrift.json";
  private static final String WRITER = "writer";
  private static final int HASH_BYTES = 32;
  private static final int MAX_ROOT_BYTES = 256 << 10;

  /** Runs one request to the target, and may repeat it after a transient failure. */
  public interface Retry {

    Retry NEVER =
        new Retry() {
          @Override
          public <T> T call(Supplier<T> request) {
            return request.get();
          }
        };

    <T> T call(Supplier<T> request);
  }

  private record Marker(String id, String keyCheck) {}

  /** The field of a root that only immutable backups have. */
  private record Lock(long lockedUntilMillis) {}

  private final ObjectStore store;
  private final String id;
  private final ObjectCodec codec;
  private final Retry retry;
  private final KnownVolumes known;
  private final SentVersions sent = new SentVersions();

  private Repository(
      ObjectStore store, String id, ObjectCodec codec, Retry retry, KnownVolumes known) {
    this.store = store;
    this.id = id;
    this.codec = codec;
    this.retry = retry;
    this.known = known;
  }

  /**
   * Opens the repository in a store; empty if there is none.
   *
   * @param key empty for none
   * @throws WrongKeyException if the repository has another key
   */
  public static Optional<Repository> find(ObjectStore store, String key, Retry retry) {
    return intact(store, retry, MARKER, store::getListed, its -> find(store, key, retry, its));
  }

  private static Optional<Repository> find(
      ObjectStore store, String key, Retry retry, Supplier<Optional<byte[]>> version) {
    byte[] parsed = BackupKey.parse(key);
    return marker(retry.call(version))
        .map(
            marker -> {
              ObjectCodec codec = new ObjectCodec(marker.id(), parsed);
              if (!codec.keyCheck().equals(marker.keyCheck())) {
                throw new WrongKeyException(keyMismatch(marker, key));
              }
              return new Repository(store, marker.id(), codec, retry, new KnownVolumes());
            });
  }

  private static String keyMismatch(Marker marker, String key) {
    if (marker.keyCheck().isEmpty()) {
      return "the backups there aren't encrypted; say --no-encryption, or choose another place";
    }
    return (key.isEmpty() ? "the backups there are encrypted" : "the key is wrong")
        + "; give --key-file with the key that the target was made with";
  }

  /** Makes a repository in a store that has none. */
  public static Repository create(ObjectStore store, String key, Retry retry) {
    String id = UUID.randomUUID().toString();
    ObjectCodec codec = new ObjectCodec(id, BackupKey.parse(key));
    Repository made = new Repository(store, id, codec, retry, new KnownVolumes());
    // Listing first also finds a missing bucket, which some stores would create with the marker.
    RepositoryListing contents = made.contents();
    if (contents.warning().isPresent()) {
      throw TargetException.refused(contents.warning().orElseThrow());
    }
    if (!contents.backups().isEmpty()) {
      throw TargetException.refused(
          "there are backups, but " + MARKER + " is missing; put it back, or choose another place");
    }
    made.put(MARKER, Json.stored(FORMAT, new Marker(id, codec.keyCheck())));
    return made;
  }

  private static Optional<Marker> marker(Optional<byte[]> bytes) {
    if (bytes.isEmpty()) {
      return Optional.empty();
    }
    try {
      Marker marker = Json.readStored(bytes.get(), FORMAT, Marker.class);
      if (marker.id() == null
          || !marker.id().matches("[0-9a-f-]{36}")
          || marker.keyCheck() == null) {
        throw new IOException("a field is missing");
      }
      return Optional.of(marker);
    } catch (IOException e) {
      throw TargetException.refused("the target's " + MARKER + " can't be read: " + e.getMessage());
    }
  }

  /** Identifies the repository wherever it is copied or mounted. */
  public String id() {
    return id;
  }

  /** The same repository, with another way to run its requests. */
  public Repository using(Retry other) {
    return new Repository(store, id, codec, other, known);
  }

  /** The same repository, with what was learned while it was open before. */
  public Repository knowing(KnownVolumes earlier) {
    return new Repository(store, id, codec, retry, earlier);
  }

  public KnownVolumes knownVolumes() {
    return known;
  }

  public boolean isPresent() {
    return intact(store, retry, MARKER, store::get, its -> marker(retry.call(its)))
        .filter(marker -> marker.id().equals(id))
        .isPresent();
  }

  /** Throws if the repository is gone, as when its file system was unmounted. */
  public void requirePresent() {
    if (!isPresent()) {
      throw TargetException.refused("the target's " + MARKER + " is gone; is it still mounted?");
    }
  }

  /** The id of the one cluster that may write; empty if none has claimed the repository. */
  public String writer() {
    return retry
        .call(() -> store.get(WRITER))
        .map(text -> new String(text, UTF_8).strip())
        .orElse("");
  }

  public void claim(String cluster) {
    put(WRITER, (cluster + "\n").getBytes(UTF_8));
  }

  /** Throws unless a server can write here, and returns whether it may also delete. */
  public boolean requireWritable() {
    String name = "probe-" + UUID.randomUUID();
    put(name, new byte[1]);
    return tryDelete(name);
  }

  public Duration roundTrip() {
    return store.roundTrip();
  }

  /** See {@link ObjectStore#adviceOnVersions}. */
  public String adviceOnVersions() {
    return store.adviceOnVersions();
  }

  /** The store, if the repository has immutable backups, or once had. */
  public Optional<ImmutableStore> immutable() {
    return store instanceof ImmutableStore its ? Optional.of(its) : Optional.empty();
  }

  /** Until when a listed backup can't be deleted; the epoch if it has no lock. */
  public Instant lockedUntil(BackupName backup) {
    if (immutable().isEmpty()) {
      return Instant.EPOCH;
    }
    try {
      return intact(
              store,
              retry,
              backup.root(),
              store::getListed,
              its -> retry.call(its).map(stored -> decode(backup, stored, Lock.class)))
          .map(lock -> Instant.ofEpochMilli(lock.lockedUntilMillis()))
          .orElse(Instant.EPOCH);
    } catch (BackupDamageException e) {
      return Instant.EPOCH;
    }
  }

  /** Throws unless the repository is there, and this cluster is its writer. */
  public void requireWriter(String cluster) {
    requirePresent();
    if (!writer().equals(cluster)) {
      throw TargetException.refused(
          "another cluster has taken the target over; add it again with --read-only or --take-over");
    }
  }

  public String hash(byte[] content) {
    return HexFormat.of().formatHex(codec.hash(content));
  }

  public boolean has(ObjectId object) {
    return retry.call(() -> store.exists(object.name()));
  }

  /** Stores a piece or a page, and returns how many bytes were sent. */
  public int write(ObjectId object, byte[] content) {
    byte[] stored = codec.encode(object.name(), content);
    put(object.name(), stored);
    return stored.length;
  }

  /**
   * Locks a piece or a page of a new immutable backup, and throws unless the right bytes are among
   * what is locked. An object that wasn't sent through this instance is read for that.
   */
  public void lockSent(ObjectId object, Instant until) {
    String name = object.name();
    lockSent(
        name, until, stored -> hash(codec.decode(name, stored, PIECE_BYTES)).equals(object.hash()));
  }

  private void lockSent(String name, Instant until, Predicate<byte[]> isRight) {
    ImmutableStore locking = immutable().orElseThrow();
    Predicate<Version> isIntact =
        version -> {
          try {
            return locking.read(version).filter(isRight).isPresent();
          } catch (BackupDamageException e) {
            return false;
          }
        };
    Predicate<List<Version>> hasRightOne =
        versions ->
            versions.stream().anyMatch(version -> sent.mayContain(name, version.id()))
                || versions.stream().anyMatch(isIntact);
    run(() -> locking.lock(name, until, hasRightOne));
  }

  public byte[] readPiece(ObjectId piece) {
    return read(piece, PIECE_BYTES);
  }

  byte[] read(ObjectId object, int length) {
    return intact(store, retry, object.name(), store::get, its -> read(object, length, its));
  }

  /** Reads an object. If that fails among immutable backups, its oldest intact version counts. */
  private static <T> T intact(
      ObjectStore store,
      Retry retry,
      String name,
      Function<String, Optional<byte[]>> usual,
      Function<Supplier<Optional<byte[]>>, T> read) {
    try {
      return read.apply(() -> usual.apply(name));
    } catch (BackupDamageException | TargetException | WrongKeyException failure) {
      if (!(store instanceof ImmutableStore immutable) || isTransient(failure)) {
        throw failure;
      }
      for (Supplier<Optional<byte[]>> version : retry.call(() -> immutable.candidates(name))) {
        try {
          return read.apply(version);
        } catch (BackupDamageException | TargetException | WrongKeyException e) {
          if (isTransient(e)) {
            throw e;
          }
        }
      }
      throw failure;
    }
  }

  private static boolean isTransient(RuntimeException failure) {
    return failure instanceof TargetException its && its.isTransient();
  }

  private byte[] read(ObjectId object, int length, Supplier<Optional<byte[]>> version) {
    String name = object.name();
    byte[] stored =
        retry
            .call(version)
            .orElseThrow(
                () -> {
                  requirePresent();
                  return new BackupDamageException(name, "is missing");
                });
    byte[] content = codec.decode(name, stored, length);
    if (content.length != length || !hash(content).equals(object.hash())) {
      throw new BackupDamageException(name, "is damaged");
    }
    return content;
  }

  /**
   * Writes a backup's root.
   *
   * @param lockedUntil the time until which its tree is locked; the epoch if it isn't
   * @param attempt runs the write that it is given; called again for each repetition
   */
  public void write(BackupRoot root, Instant lockedUntil, Consumer<Runnable> attempt) {
    String name = root.name().root();
    ObjectNode fields = Json.MAPPER.valueToTree(root);
    Optional<ImmutableStore> locking = immutable().filter(any -> lockedUntil.toEpochMilli() > 0);
    locking.ifPresent(any -> fields.put("lockedUntilMillis", lockedUntil.toEpochMilli()));
    byte[] json = Json.stored(FORMAT, fields);
    if (HASH_BYTES + json.length > MAX_ROOT_BYTES) {
      throw new IllegalArgumentException("the volume's description is too long for a backup");
    }
    byte[] content =
        ByteBuffer.allocate(HASH_BYTES + json.length).put(codec.hash(json)).put(json).array();
    byte[] stored = codec.encode(name, content);
    run(() -> attempt.accept(() -> send(name, stored)));
    locking.ifPresent(any -> lockSent(name, lockedUntil, found -> Arrays.equals(found, stored)));
  }

  /** Reads a backup's root; empty if there is no such backup. */
  public Optional<BackupRoot> root(BackupName backup) {
    return root(backup, store::get);
  }

  /** As {@link #root}, for a backup that a list has just shown. It seldom costs a request. */
  public Optional<BackupRoot> listedRoot(BackupName backup) {
    return root(backup, store::getListed);
  }

  private Optional<BackupRoot> root(BackupName backup, Function<String, Optional<byte[]>> usual) {
    return intact(
        store,
        retry,
        backup.root(),
        usual,
        its -> retry.call(its).map(stored -> decode(backup, stored)));
  }

  private BackupRoot decode(BackupName backup, byte[] stored) {
    BackupRoot root = decode(backup, stored, BackupRoot.class);
    if (!root.name().equals(backup)) {
      throw new BackupDamageException(backup.root(), "belongs to another backup");
    }
    return root;
  }

  private <T> T decode(BackupName backup, byte[] stored, Class<T> type) {
    byte[] content = codec.decode(backup.root(), stored, MAX_ROOT_BYTES);
    byte[] json = Arrays.copyOfRange(content, Math.min(HASH_BYTES, content.length), content.length);
    if (!Arrays.equals(Arrays.copyOf(content, HASH_BYTES), codec.hash(json))) {
      throw new BackupDamageException(backup.root(), "is damaged");
    }
    try {
      return Json.readStored(json, FORMAT, type);
    } catch (IOException e) {
      throw new BackupDamageException(backup.root(), "can't be read: " + e.getMessage());
    }
  }

  public RepositoryListing contents() {
    RepositoryListing found = contents(BackupName.DIRECTORY);
    if (!found.backups().isEmpty()
        || !(store instanceof VersionedStore || immutable().isPresent())) {
      return found;
    }
    // Without the slash, the list shows an object that hides the whole folder.
    String folder = BackupName.DIRECTORY.replace("/", "");
    return immutable().filter(its -> retry.call(() -> its.hasUnlisted(folder))).isPresent()
        ? new RepositoryListing(List.of(), List.of(folder))
        : contents(folder);
  }

  /** The names of one volume's backups, by id. */
  public List<BackupName> backupsOf(String volume) {
    return contents(BackupName.DIRECTORY + volume + "/").backups();
  }

  private RepositoryListing contents(String prefix) {
    List<BackupName> names = new ArrayList<>();
    List<String> folders = new ArrayList<>();
    list(
        prefix,
        name -> {
          BackupName.ofRoot(name).ifPresent(names::add);
          if (BackupName.isFolder(name)) {
            folders.add(name);
          }
        });
    names.sort(Comparator.comparing(BackupName::root));
    folders.removeIf(folder -> names.stream().anyMatch(name -> name.root().startsWith(folder)));
    return new RepositoryListing(names, folders);
  }

  /** Passes on each object's name that begins with a prefix. */
  public void list(String prefix, Consumer<String> each) {
    String next = "";
    do {
      String from = next;
      ObjectStore.Listing part = retry.call(() -> store.list(prefix, from));
      part.names().forEach(each);
      next = part.next();
    } while (!next.isEmpty());
  }

  public void delete(String name) {
    run(() -> store.delete(name));
  }

  /** Returns false if a lock or the credentials forbid the deletion. */
  public boolean tryDelete(String name) {
    return retry.call(() -> store.tryDelete(name));
  }

  private void put(String name, byte[] stored) {
    run(() -> send(name, stored));
  }

  private void send(String name, byte[] stored) {
    if (store instanceof ImmutableStore immutable) {
      sent.add(name, immutable.putVersion(name, stored));
    } else {
      store.put(name, stored);
    }
  }

  /** Runs requests to the store, and repeats them as all others are. */
  public void run(Runnable request) {
    retry.call(
        () -> {
          request.run();
          return true;
        });
  }
}
