package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.RequestWindow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's latest list of a bucket's objects, which saves backups a request for each of their
 * pieces. A list covers all volumes, so the backups that were due when it began share it. It is
 * made once their lookups would cost more than it does. Safe for all threads; blocks.
 */
final class BucketListing {
  private static final Logger log = LoggerFactory.getLogger(BucketListing.class);

  /** Providers list 1,000 objects for the price of about 10 lookups. */
  private static final int LISTED_PER_LOOKUP = 100;

  /** So few lookups aren't worth a list. */
  private static final int MIN_LOOKUPS = 100;

  /** The names of one object in {@link #SLICES} begin with this. */
  private static final String SLICE = ObjectId.DIRECTORY + "00/000";

  private static final int SLICES = 4096;

  /** A bucket with more objects is listed by folder, several at a time. */
  private static final int MAX_IN_ONE_LIST = 100_000;

  private static final List<String> FOLDERS =
      IntStream.range(0, 256).mapToObj(n -> ObjectId.DIRECTORY + "%02x/".formatted(n)).toList();

  private static final long PAUSE_NANOS = 50_000_000;

  private final Path directory;
  private final InstantSource clock;

  /** Held while a list is made, which the other backups wait for. Guards the next three fields. */
  private final Lock listing = new ReentrantLock();

  private Instant listedAt = Instant.MIN;
  private Instant countedSince = Instant.MIN;
  private long lookups;

  /** Guarded by this. */
  private @Nullable ObjectIdFile listed;

  /**
   * @param directory for the list's temporary file
   */
  BucketListing(Path directory, InstantSource clock) {
    this.directory = directory;
    this.clock = clock;
  }

  /**
   * Tells which objects the bucket has listed since a backup became due. The backup must look up
   * its other pieces one by one.
   *
   * @param check throws to end the wait for another backup's list
   */
  Predicate<ObjectId> seenSince(
      Instant due, PieceCounts pieces, Repository repository, Executor threads, Runnable check) {
    while (!listing.tryLock()) {
      check.run();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    try {
      boolean isCurrent = isBetweenDueAndNow(listedAt, due);
      if (!isBetweenDueAndNow(countedSince, due)) {
        countedSince = clock.instant();
        lookups = 0;
      }
      lookups += isCurrent ? pieces.added() : pieces.held();
      return listIfCheaper(repository, threads) || isCurrent ? this::contains : any -> false;
    } finally {
      listing.unlock();
    }
  }

  /** A time in the future is from a clock that was ahead. */
  private boolean isBetweenDueAndNow(Instant time, Instant due) {
    return !time.isBefore(due) && !time.isAfter(clock.instant());
  }

  private boolean listIfCheaper(Repository repository, Executor threads) {
    if (lookups < MIN_LOOKUPS) {
      return false;
    }
    LongAdder objects = new LongAdder();
    repository.list(SLICE, name -> objects.add(SLICES));
    if (objects.sum() > LISTED_PER_LOOKUP * lookups) {
      return false;
    }
    Instant began = clock.instant();
    try {
      List<String> prefixes =
          objects.sum() > MAX_IN_ONE_LIST ? FOLDERS : List.of(ObjectId.DIRECTORY);
      replace(list(repository, prefixes, threads));
    } catch (IOException | UncheckedIOException e) {
      log.warn(
          "A backup looks up each piece, as its bucket's list can't be stored: {}", e.toString());
      return false;
    }
    listedAt = began;
    lookups = 0;
    return true;
  }

  private ObjectIdFile list(Repository repository, List<String> prefixes, Executor threads)
      throws IOException {
    ObjectIdFile file = new ObjectIdFile(directory);
    try (RequestWindow window = new RequestWindow(threads)) {
      prefixes.forEach(prefix -> window.submit(() -> keys(repository, prefix), file::append));
      window.drain();
      return file;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static long[] keys(Repository repository, String prefix) {
    LongStream.Builder keys = LongStream.builder();
    repository.list(
        prefix,
        name ->
            ObjectId.ofName(name)
                .filter(object -> object.name().equals(name))
                .ifPresent(object -> keys.add(ObjectIdFile.key(object))));
    return keys.build().sorted().toArray();
  }

  /** A backup that is using the previous list continues with the newer one. */
  private synchronized void replace(ObjectIdFile newer) throws IOException {
    ObjectIdFile older = listed;
    listed = newer;
    if (older != null) {
      older.close();
    }
  }

  private synchronized boolean contains(ObjectId object) {
    try {
      return listed != null && listed.contains(object);
    } catch (IOException e) {
      // The backup asks the bucket instead.
      return false;
    }
  }
}
