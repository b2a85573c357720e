import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes data that can't be compressed. The arguments are a number of seconds, the writes a second
 * (0 for as many as possible), and the volumes' URLs. It makes durable random writes of 4 KiB at
 * depth 8, to each volume in turn, and prints their number. With 0 seconds, it fills the volumes.
 */
public final class RandomWrites {
  private static final int DEPTH = 8;
  private static final int BLOCK = 4096;
  private static final int MIB = 1 << 20;

  private final SplittableRandom random = new SplittableRandom();
  private final Semaphore slots = new Semaphore(DEPTH);

  public static void main(String[] arguments) throws IOException {
    Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
    List<BlockDevice> disks = new ArrayList<>();
    for (String url : List.of(arguments).subList(2, arguments.length)) {
      disks.add(initiator.open(DeviceUrl.parse(url)));
    }
    long seconds = Long.parseLong(arguments[0]);
    RandomWrites load = new RandomWrites();
    if (seconds == 0) {
      disks.forEach(load::fill);
    }
    long writes = load.scatter(disks, seconds, Long.parseLong(arguments[1]));
    load.slots.acquireUninterruptibly(DEPTH);
    for (BlockDevice disk : disks) {
      disk.close();
    }
    System.out.println(writes);
    System.exit(0);
  }

  private void fill(BlockDevice disk) {
    for (long offset = 0; offset < disk.sizeBytes(); offset += MIB) {
      write(disk, offset, MIB);
    }
  }

  private long scatter(List<BlockDevice> disks, long seconds, long rate) {
    long began = System.nanoTime();
    long writes = 0;
    for (; System.nanoTime() - began < seconds * 1_000_000_000; writes++) {
      if (rate > 0) {
        LockSupport.parkNanos(began + writes * 1_000_000_000 / rate - System.nanoTime());
      }
      BlockDevice disk = disks.get((int) (writes % disks.size()));
      write(disk, random.nextLong(disk.sizeBytes() / BLOCK) * BLOCK, BLOCK);
    }
    return writes;
  }

  private void write(BlockDevice disk, long offset, int length) {
    byte[] data = new byte[length];
    random.nextBytes(data);
    slots.acquireUninterruptibly();
    disk.writeDurablyAsync(offset, ByteBuffer.wrap(data))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                failure.printStackTrace();
                System.exit(1);
              }
              slots.release();
            });
  }
}
