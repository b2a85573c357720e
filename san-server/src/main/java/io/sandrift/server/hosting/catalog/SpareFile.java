package io.sandrift.server.hosting.catalog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that only holds space for its neighbours. Nothing is freed before the catalog is saved, so
 * a disk that is completely full could otherwise never be emptied.
 */
final class SpareFile {
  private static final Logger LOG = LoggerFactory.getLogger(SpareFile.class);

  /** The spare is made only if the disk has this many times its size. */
  private static final int LEAST_FREE = 4;

  /** A write that can be repeated. */
  interface Write {
    void run() throws IOException;
  }

  private final Path path;

  SpareFile(Path neighbour) {
    this.path = neighbour.resolveSibling("spare");
  }

  /** Runs a write. If that fails, gives the space up and runs it once more. */
  void backUp(Write write) throws IOException {
    try {
      write.run();
    } catch (IOException e) {
      if (!Files.deleteIfExists(path)) {
        throw e;
      }
      write.run();
    }
  }

  /** Holds at least that much space, if the disk can spare it. */
  void hold(int bytes) {
    if (path.toFile().length() < bytes
        && path.resolveSibling(".").toFile().getUsableSpace() >= (long) LEAST_FREE * bytes) {
      // A file system that compresses would store zeros in no space.
      byte[] noise = new byte[bytes];
      ThreadLocalRandom.current().nextBytes(noise);
      try {
        Files.write(path, noise);
      } catch (IOException e) {
        LOG.debug("{} is written later: {}", path, e.toString());
      }
    }
  }
}
