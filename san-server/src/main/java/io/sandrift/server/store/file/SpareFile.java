package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file that reserves disk space for metadata, and is deleted when the disk runs full.
 * Freeing data begins with writing metadata, so a completely full disk could otherwise never be
 * emptied.
 */
public final class SpareFile {
  private static final Logger LOG = LoggerFactory.getLogger(SpareFile.class);

  /** The spare is made only if the disk has this many times its size. */
  private static final int MIN_FREE_FACTOR = 4;

  /** A write that can be repeated. */
  public interface Write {
    void run() throws IOException;
  }

  private final Path path;

  public SpareFile(Path path) {
    this.path = path;
  }

  /** Runs a write. If that fails, releases the space and runs it once more. */
  public void writeOrRelease(Write write) throws IOException {
    try {
      write.run();
    } catch (IOException e) {
      if (!release()) {
        throw e;
      }
      write.run();
    }
  }

  /** Releases the space, and returns whether any was held. */
  public boolean release() throws IOException {
    return Files.deleteIfExists(path);
  }

  /** Holds at least that much space, if the disk can spare it. */
  public void hold(long bytes) {
    long missing = bytes - path.toFile().length();
    if (missing > 0
        && path.resolveSibling(".").toFile().getUsableSpace() >= MIN_FREE_FACTOR * bytes) {
      // A file system that compresses would store zeros in no space.
      byte[] noise = new byte[Math.toIntExact(missing)];
      ThreadLocalRandom.current().nextBytes(noise);
      try {
        Files.write(path, noise, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException e) {
        LOG.debug("{} is written later: {}", path, e.toString());
      }
    }
  }
}
