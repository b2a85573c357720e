package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Files in memory that fill up, fail, and lose or tear what was not synced. */
final class ForgetfulFiles implements LedgerFiles {

  private static final int SECTOR_BYTES = 512;

  private final Map<String, MemoryFile> files = new TreeMap<>();
  private int stepsLeft = Integer.MAX_VALUE;
  private int syncs;
  private CompletableFuture<Boolean> death = new CompletableFuture<>();

  volatile boolean isFull;

  /** Whether every write needs space, so that a mapping could fault. */
  volatile boolean isCopyOnWrite;

  volatile boolean areSyncsFailing;
  volatile Runnable beforeSync = () -> {};

  @Override
  public synchronized MemoryFile open(String name) {
    return files.computeIfAbsent(
        name, key -> new MemoryFile(name.equals("pieces") ? 1 << 20 : 1 << 16));
  }

  @Override
  public void close() {}

  synchronized int syncs() {
    return syncs;
  }

  /** After so many writes and syncs no more arrive, as if the process had ended there. */
  synchronized CompletableFuture<Boolean> dieAfter(int steps) {
    stepsLeft = steps;
    death = new CompletableFuture<>();
    return death;
  }

  synchronized void cutPower(Random random) {
    files.values().forEach(file -> file.cutPower(random));
  }

  private synchronized void step() throws IOException {
    if (stepsLeft == 0) {
      death.complete(false);
      throw new IOException("the process has ended");
    }
    stepsLeft--;
  }

  private synchronized void countSync() {
    syncs++;
  }

  final class MemoryFile implements File {

    private final byte[] cache;
    private final byte[] disk;
    private final BitSet dirtySectors = new BitSet();
    private int size;
    private int syncedSize;

    MemoryFile(int capacityBytes) {
      cache = new byte[capacityBytes];
      disk = new byte[capacityBytes];
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public byte[] read(long position, int lengthBytes) {
      return Arrays.copyOfRange(
          cache, (int) Math.min(size, position), (int) Math.min(size, position + lengthBytes));
    }

    @Override
    public void write(long position, byte[] bytes) throws IOException {
      step();
      int end = (int) position + bytes.length;
      if (isFull && end > size) {
        throw new IOException("No space left on device");
      }
      System.arraycopy(bytes, 0, cache, (int) position, bytes.length);
      dirtySectors.set((int) position / SECTOR_BYTES, (end - 1) / SECTOR_BYTES + 1);
      size = Math.max(size, end);
    }

    @Override
    public void sync() throws IOException {
      beforeSync.run();
      step();
      if (areSyncsFailing) {
        dirtySectors.clear(); // as Linux does
        throw new IOException("Input/output error");
      }
      dirtySectors.stream().forEach(this::writeBack);
      dirtySectors.clear();
      syncedSize = size;
      countSync();
    }

    @Override
    public boolean isWrittenInPlace() {
      return !isCopyOnWrite;
    }

    @Override
    public ByteBuffer map(long position, int lengthBytes) {
      assertThat(isCopyOnWrite).as("a mapping that a full disk would fault").isFalse();
      assertThat(position + lengthBytes).as("the end of a mapping").isLessThanOrEqualTo(size);
      return ByteBuffer.wrap(cache).slice((int) position, lengthBytes);
    }

    @Override
    public void syncMapped() throws IOException {
      dirtySectors.set(0, size / SECTOR_BYTES);
      sync();
    }

    private void writeBack(int sector) {
      System.arraycopy(cache, sector * SECTOR_BYTES, disk, sector * SECTOR_BYTES, SECTOR_BYTES);
    }

    /** Each unsynced sector arrives, is ruined, or stays as it was. */
    private void cutPower(Random random) {
      for (int sector : dirtySectors.stream().toArray()) {
        switch (random.nextInt(3)) {
          case 0 -> writeBack(sector);
          case 1 -> Arrays.fill(disk, sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES, (byte) 7);
          default -> {}
        }
      }
      dirtySectors.clear();
      size = syncedSize;
      System.arraycopy(disk, 0, cache, 0, disk.length);
    }
  }
}
