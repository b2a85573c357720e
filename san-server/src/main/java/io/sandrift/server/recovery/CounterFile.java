package io.sandrift.server.recovery;

import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads and writes the file {@code counter.v1}, which holds the cluster's identity and this
 * server's counter. The server increments the counter both here and in ZooKeeper, so a lower value
 * shows which of the two was restored from a backup. The file has two slots, which are overwritten
 * in place, so a crash spoils one at most and a full disk doesn't matter. Written by one thread at
 * a time.
 */
final class CounterFile {
  private static final int SLOT_BYTES = 4096;
  private static final int CHECKED_BYTES = Long.BYTES + ClusterIdentity.BYTES + 2 * Long.BYTES;

  /**
   * @param confirmed the last value that ZooKeeper is known to have taken
   * @param sent the last value that it may have taken
   */
  record State(ClusterIdentity identity, long confirmed, long sent) {
    /** The state of a new disk, and of a disk whose file is damaged. */
    static final State NONE = new State(ClusterIdentity.NONE, 0, 0);
  }

  private final Path path;
  private volatile State state = State.NONE;
  private long writes;

  CounterFile(Path path) throws IOException {
    this.path = path;
    ByteBuffer bytes = ByteBuffer.wrap(Files.exists(path) ? Files.readAllBytes(path) : new byte[0]);
    for (int at = 0; at + SLOT_BYTES <= bytes.limit(); at += SLOT_BYTES) {
      boolean isValid =
          bytes.getInt(at + CHECKED_BYTES)
              == CatalogFile.checksum(bytes.array(), at, CHECKED_BYTES);
      if (isValid && bytes.getLong(at) > writes) {
        writes = bytes.position(at).getLong();
        state = new State(ClusterIdentity.decode(bytes), bytes.getLong(), bytes.getLong());
      }
    }
  }

  State state() {
    return state;
  }

  /**
   * @param isDurable false if a power cut may bring back the state before
   */
  void write(State next, boolean isDurable) throws IOException {
    ByteBuffer slot =
        ByteBuffer.allocate(SLOT_BYTES)
            .putLong(writes + 1)
            .put(next.identity().encode())
            .putLong(next.confirmed())
            .putLong(next.sent());
    slot.putInt(CatalogFile.checksum(slot.array(), 0, CHECKED_BYTES));
    CatalogFile.spareBeside(path).writeOrRelease(() -> put(slot.array(), isDurable));
    if (writes == 0) {
      DurableFiles.syncName(path);
    }
    writes++;
    state = next;
  }

  private void put(byte[] slot, boolean isDurable) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(writes % 2 * SLOT_BYTES);
      file.write(slot);
      if (isDurable) {
        file.getFD().sync();
      }
    }
  }
}
