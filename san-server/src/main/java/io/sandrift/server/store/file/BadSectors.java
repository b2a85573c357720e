package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Retries a failed read or write, and distinguishes a bad sector from a disk that fails as a whole.
 * Only a bad sector is a reason to declare data lost, since the failure of a whole disk may be
 * temporary. So may a bad sector, for which a start therefore waits a while. Safe for all threads.
 */
public final class BadSectors {
  private static final int ATTEMPTS = 3;
  private static final int PAGE_BYTES = 4096;

  /** A read or write that can be repeated. */
  public interface Access {
    void run() throws IOException;
  }

  private final FileLayer layer;

  /** A scratch file on the same disk, used to test whether the disk works. */
  private final Path probe;

  /** Guarded by this. */
  private @Nullable Long firstWaitNanos;

  private BadSectors(FileLayer layer, Path probe) {
    this.layer = layer;
    this.probe = probe;
  }

  /** For the disk of one of a store's files. */
  public static BadSectors beside(FileLayer layer, Path file) {
    return new BadSectors(layer, file.resolveSibling("probe"));
  }

  /**
   * Makes an access. Returns false if it fails each time, while another page can be written and
   * read.
   *
   * @throws IOException if the disk is full, or fails that too
   */
  public boolean attempt(Access access) throws IOException {
    for (int i = 0; i < ATTEMPTS; i++) {
      try {
        access.run();
        return true;
      } catch (IOException e) {
        if (DiskSpace.isOutOfSpace(e)) {
          throw e;
        }
        requireWorkingDisk();
      }
    }
    return false;
  }

  /**
   * As {@link #attempt}, for a start whose data are lost if the access fails. It keeps trying until
   * a timeout, which all such calls of this object share.
   */
  public boolean attemptUntilTimeout(Access access) throws IOException {
    while (!attempt(access)) {
      if (!layer.awaitBadSectors(waited())) {
        return false;
      }
    }
    return true;
  }

  private synchronized Duration waited() {
    long now = System.nanoTime();
    firstWaitNanos = firstWaitNanos == null ? now : firstWaitNanos;
    return Duration.ofNanos(now - firstWaitNanos);
  }

  /**
   * Reads a file of one sector. If that is bad, the file is emptied, so that it can be written
   * anew, and the buffer gets zeros.
   */
  public ByteBuffer readOrEmpty(FileLayer.ExtentFile file, ByteBuffer sector) throws IOException {
    if (!attempt(() -> file.readBesideBadSectors(sector.clear(), 0))) {
      file.truncate(0);
      file.sync();
      file.read(sector.clear(), 0);
    }
    return sector;
  }

  private void requireWorkingDisk() throws IOException {
    try (FileLayer.ExtentFile file = layer.open(probe)) {
      // Not zeros, which a file system may turn into a hole.
      ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES).put(0, (byte) 1);
      file.writeDurably(page, PAGE_BYTES);
      file.readFromDisk(page.clear(), PAGE_BYTES);
    }
  }
}
