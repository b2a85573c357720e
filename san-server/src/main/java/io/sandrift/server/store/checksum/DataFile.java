package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * The data part of a {@link ChecksummedFile}, without the checksums. It tracks the spans that a
 * failed sync may have left with older bytes, and refuses to read those. Safe for all threads.
 */
final class DataFile {

  private final Path path;
  private final ExtentFile file;
  private final ChecksummedFileOpener disk;
  private final UnsyncedSpans unsynced = new UnsyncedSpans();

  /** Held during a sync, and until the store knows of its failure: Linux reports that only once. */
  private final Object syncing = new Object();

  private final ChecksummedFile.FailedRanges failedRanges;

  DataFile(
      Path path,
      ExtentFile file,
      ChecksummedFileOpener disk,
      ChecksummedFile.FailedRanges failedRanges) {
    this.failedRanges = failedRanges;
    this.path = path;
    this.file = file;
    this.disk = disk;
  }

  Path path() {
    return path;
  }

  /** For calls that need none of the checks here. */
  ExtentFile raw() {
    return file;
  }

  void read(ByteBuffer destination, long position, ReadSource source) throws IOException {
    int length = destination.remaining();
    if (source == ReadSource.DISK) {
      file.readFromDisk(destination, position);
    } else {
      file.read(destination, position);
    }
    if (mayBeOutdated(position, length)) {
      throw outdated();
    }
  }

  boolean mayBeOutdated(long position, long length) {
    return disk.hasSyncFailed()
        && IntStream.rangeClosed(
                ChecksummedFile.spanAt(position), ChecksummedFile.spanAt(position + length - 1))
            .anyMatch(unsynced::contains);
  }

  static IOException outdated() {
    return new IOException(
        "a failed sync may have left older data there; check the disk, then restart the server");
  }

  /** To be called after a change that isn't durable. */
  void noteUnsynced(long position) {
    unsynced.add(ChecksummedFile.spanAt(position));
  }

  /** Whether its span has changed since the last sync began. Takes no lock. */
  boolean isChanged(long position) {
    return unsynced.isChanged(ChecksummedFile.spanAt(position));
  }

  boolean isUnsynced(long position) {
    return unsynced.contains(ChecksummedFile.spanAt(position));
  }

  /**
   * Finds out whether a call has failed because the disk refused a span's earlier changes. Only a
   * sync tells that, so the caller must not hold the span's lock, which an event loop may want.
   */
  void checkForFailedWriteback(long position, IOException failure) {
    if (isUnsynced(position) && !disk.hasSyncFailed() && !DiskSpace.isOutOfSpace(failure)) {
      try {
        sync();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
  }

  /** Whether a span has no data. */
  boolean isSpanAHole(int span) throws IOException {
    return file.isKnownHole((long) span * ChecksummedFile.SPAN_BYTES, ChecksummedFile.SPAN_BYTES);
  }

  /** Drops a span's clean pages from the cache. A span is as large as the largest folio. */
  void dropCached(long position) {
    file.advise(
        position - position % ChecksummedFile.SPAN_BYTES, ChecksummedFile.SPAN_BYTES, false);
  }

  void sync() throws IOException {
    synchronized (syncing) {
      BitSet spans = unsynced.beginSync();
      try {
        file.sync();
      } catch (IOException e) {
        throw failed(e);
      }
      if (!disk.hasSyncFailed()) {
        unsynced.synced(spans);
      }
    }
  }

  /**
   * Takes the same lock, since the file may sync all of itself instead. Flushes already sync a file
   * one at a time, so this waits only for the rare sync of a reader or a trim.
   */
  void sync(long position, long length) throws IOException {
    synchronized (syncing) {
      try {
        file.sync(position, length);
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }

  /** Needs no lock, since it leaves a failure for the next sync to see as well. */
  void awaitWriteback(long position, long length) throws IOException {
    try {
      file.awaitWriteback(position, length);
    } catch (IOException e) {
      failedRanges.failed(unsynced.all());
      throw e;
    }
  }

  private IOException failed(IOException failure) {
    disk.noteFailedSync(failure);
    failedRanges.failed(unsynced.all());
    return failure;
  }
}
