package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A simulated host for {@code demo --two-sites}, logged in to two volumes. Like a database, it
 * writes each order to the log first, and then to the data volume. So two volumes that are from
 * different moments can be told from a consistent pair. Used by one thread.
 */
final class ShopHost implements AutoCloseable {

  static final long VOLUME_BYTES = 64 << 20;

  /** The data volume ends with this much that never changes, and that a failback must not send. */
  static final int CATALOG_BYTES = 32 << 20;

  private static final int ORDER_BYTES = 4096;
  private static final int MAX_ORDERS = (int) ((VOLUME_BYTES - CATALOG_BYTES) / ORDER_BYTES);
  private static final int CHUNK_BYTES = 1 << 20;

  private final BlockDevice data;
  private final BlockDevice log;

  ShopHost(BlockDevice data, BlockDevice log) {
    this.data = data;
    this.log = log;
  }

  void writeCatalog() throws IOException {
    for (long at = VOLUME_BYTES - CATALOG_BYTES; at < VOLUME_BYTES; at += CHUNK_BYTES) {
      data.write(at, ByteBuffer.wrap(content(at, CHUNK_BYTES)));
    }
    data.flush();
  }

  /**
   * Stores a new order durably.
   *
   * @param orders the seeds of the contents of all orders so far, which gets the new one's
   */
  void takeOrder(List<Long> orders) throws IOException {
    if (orders.size() == MAX_ORDERS) {
      throw new IOException("the volumes have no space for another order");
    }
    long seed = ThreadLocalRandom.current().nextLong();
    for (BlockDevice device : List.of(log, data)) {
      device.write((long) orders.size() * ORDER_BYTES, ByteBuffer.wrap(content(seed, ORDER_BYTES)));
      device.flush();
    }
    orders.add(seed);
  }

  /**
   * Reads both volumes whole, and returns how many of these orders they hold.
   *
   * @throws IOException unless they are as they were at one moment
   */
  int verify(List<Long> orders) throws IOException {
    int logged = count(log, orders);
    int stored = count(data, orders);
    if (logged != stored && logged != stored + 1) {
      throw new IOException(
          "the log has %d orders, but the data volume has %d".formatted(logged, stored));
    }
    for (long at = VOLUME_BYTES - CATALOG_BYTES; at < VOLUME_BYTES; at += CHUNK_BYTES) {
      if (!Arrays.equals(read(data, at, CHUNK_BYTES), content(at, CHUNK_BYTES))) {
        throw new IOException("the catalog is wrong at byte " + at);
      }
    }
    return stored;
  }

  /** The number of orders at the start of a volume, after which it must have only zeros. */
  private static int count(BlockDevice device, List<Long> orders) throws IOException {
    byte[] zeros = new byte[ORDER_BYTES];
    byte[] chunk = new byte[0];
    int found = 0;
    for (int number = 0; number < MAX_ORDERS; number++) {
      int offset = number * ORDER_BYTES % CHUNK_BYTES;
      if (offset == 0) {
        chunk = read(device, (long) number * ORDER_BYTES, CHUNK_BYTES);
      }
      byte[] block = Arrays.copyOfRange(chunk, offset, offset + ORDER_BYTES);
      if (found == number
          && number < orders.size()
          && Arrays.equals(block, content(orders.get(number), ORDER_BYTES))) {
        found++;
      } else if (!Arrays.equals(block, zeros)) {
        throw new IOException("the block of order " + (number + 1) + " is wrong");
      }
    }
    return found;
  }

  private static byte[] read(BlockDevice device, long offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    device.read(offset, ByteBuffer.wrap(bytes));
    return bytes;
  }

  private static byte[] content(long seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void close() {
    data.close();
    log.close();
  }
}
