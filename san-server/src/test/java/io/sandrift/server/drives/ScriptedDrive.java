package io.sandrift.server.drives;

import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A simulated drive that fails exactly where a test says so. Like a {@link Drive}, it consists of
 * {@link DriveFile}s.
 */
public final class ScriptedDrive implements FileLayer {
  private static final int SECTOR_BYTES = 512;

  public volatile boolean isFull;

  public volatile boolean areSyncsFailing;
  public volatile Runnable beforeSync = () -> {};

  // Guarded by this.
  private final Map<Path, Handle> files = new TreeMap<>();
  private int stepsLeft = Integer.MAX_VALUE;
  private int syncs;
  private CompletableFuture<Boolean> death = new CompletableFuture<>();

  @Override
  public synchronized ExtentFile open(Path path) {
    return files.computeIfAbsent(path, missing -> new Handle(new DriveFile(path.toString())));
  }

  @Override
  public synchronized long length(Path path) {
    return files.containsKey(path) ? files.get(path).size() : -1;
  }

  @Override
  public long usableBytes(Path directory) {
    return isFull ? 0 : Long.MAX_VALUE;
  }

  public synchronized int syncs() {
    return syncs;
  }

  /** After so many writes and syncs no more arrive, as if the process had ended there. */
  public synchronized CompletableFuture<Boolean> dieAfter(int steps) {
    stepsLeft = steps;
    death = new CompletableFuture<>();
    return death;
  }

  /** Each unsynced sector arrives, is ruined, or stays as it was. */
  public synchronized void cutPower(Random random) throws IOException {
    byte[] ruin = new byte[SECTOR_BYTES];
    Arrays.fill(ruin, (byte) 7);
    for (Map.Entry<Path, Handle> each : files.entrySet()) {
      DriveFile next = each.getValue().file.copy();
      for (int sector : each.getValue().unsynced.stream().toArray()) {
        if (random.nextBoolean()) {
          next.write(ByteBuffer.wrap(ruin), (long) sector * SECTOR_BYTES);
        }
      }
      next.cutPower(random, 2 / 3.0);
      each.setValue(new Handle(next));
    }
  }

  private void step() throws IOException {
    if (stepsLeft == 0) {
      death.complete(false);
      throw new IOException("the process has ended");
    }
    stepsLeft--;
  }

  private final class Handle implements ExtentFile {
    private final DriveFile file;
    private final BitSet unsynced = new BitSet();

    Handle(DriveFile file) {
      this.file = file;
    }

    @Override
    public void read(ByteBuffer destination, long position) throws IOException {
      synchronized (ScriptedDrive.this) {
        file.read(destination, position);
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      synchronized (ScriptedDrive.this) {
        step();
        int end = (int) position + source.remaining();
        if (isFull && end > file.size()) {
          throw new IOException("No space left on device");
        }
        file.write(source, position);
        unsynced.set((int) position / SECTOR_BYTES, (end - 1) / SECTOR_BYTES + 1);
      }
    }

    @Override
    public void sync() throws IOException {
      beforeSync.run();
      synchronized (ScriptedDrive.this) {
        step();
        boolean fails = areSyncsFailing;
        file.sync(0, Long.MAX_VALUE, () -> !fails);
        unsynced.clear();
        if (fails) {
          throw new IOException("Input/output error");
        }
        syncs++;
      }
    }

    @Override
    public long size() {
      synchronized (ScriptedDrive.this) {
        return file.size();
      }
    }

    @Override
    public boolean punch(long position, long length) {
      return false;
    }

    @Override
    public boolean isSolid(long position, long length) {
      return false;
    }

    @Override
    public void truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
