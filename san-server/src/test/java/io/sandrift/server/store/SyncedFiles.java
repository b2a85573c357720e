package io.sandrift.server.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FileOperationInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;

/** Watches what RocksDB writes to its files, and how much of it each sync has made durable. */
final class SyncedFiles extends AbstractEventListener {

  static {
    RocksDB.loadLibrary(); // before there is any listener
  }

  private static final int PAGE = 4096;

  private record Write(long endedNanos, long length) {}

  private final Map<String, List<Write>> writes = new HashMap<>();
  private final Map<String, Long> synced = new HashMap<>();

  SyncedFiles() {
    super(
        EnabledEventCallback.SHOULD_BE_NOTIFIED_ON_FILE_IO,
        EnabledEventCallback.ON_FILE_WRITE_FINISH,
        EnabledEventCallback.ON_FILE_SYNC_FINISH);
  }

  @Override
  public boolean shouldBeNotifiedOnFileIO() {
    return true;
  }

  @Override
  public synchronized void onFileWriteFinish(FileOperationInfo info) {
    // RocksDB reads two clocks for a start and a duration. If its thread is preempted between them,
    // their sum lies after the beginning of the next sync.
    long now = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    writes
        .computeIfAbsent(nameOf(info), missing -> new ArrayList<>())
        .add(new Write(now, info.getLength()));
    synced.putIfAbsent(nameOf(info), 0L);
  }

  @Override
  public synchronized void onFileSyncFinish(FileOperationInfo info) {
    if (info.getStatus().getCode() == Status.Code.Ok) {
      // RocksDB only ever appends.
      long length =
          writes.getOrDefault(nameOf(info), List.of()).stream()
              .filter(write -> write.endedNanos <= info.getStartTimestamp())
              .mapToLong(Write::length)
              .sum();
      synced.merge(nameOf(info), length, Math::max);
    }
  }

  private static String nameOf(FileOperationInfo info) {
    return String.valueOf(Path.of(info.getPath()).getFileName());
  }

  /** How much of each file that was written to is durable. */
  synchronized Map<String, Long> lengths() {
    return new HashMap<>(synced);
  }

  /** Takes from the files in a directory what was not synced, but for random pages. */
  static void cutPower(Path directory, Map<String, Long> synced, Random random) throws IOException {
    for (Map.Entry<String, Long> entry : synced.entrySet()) {
      Path path = directory.resolve(entry.getKey());
      if (!path.toFile().exists()) {
        continue;
      }
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        long durable = entry.getValue();
        long lost = file.size() - durable;
        if (lost <= 0) {
          continue;
        }
        file.truncate(durable + (long) (random.nextDouble() * (lost + 1)));
        for (long page = durable; page < file.size(); page += PAGE - page % PAGE) {
          if (random.nextInt(4) == 0) {
            long length = Math.min(PAGE - page % PAGE, file.size() - page);
            file.write(ByteBuffer.allocate((int) length), page);
          }
        }
      }
    }
  }
}
