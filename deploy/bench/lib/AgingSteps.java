import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetLocation;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * The steps of the benchmark "aging" that need Java. It answers each line of standard input with
 * one line:
 *
 * <pre>
 *   write URL FIRST COUNT   writes a block of 4 KiB in each of COUNT MiBs, from MiB FIRST on
 *   backups URL COUNT       stores the backups of so many empty volumes, which no cluster has
 *   catalog HOST:PORT       the number of znodes, and the bytes of their paths and data
 * </pre>
 */
public final class AgingSteps {
  private static final int BLOCK = 4096;
  private static final int MIB = 1 << 20;
  private static final int DEPTH = 32;

  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private final SplittableRandom random = new SplittableRandom(0);

  private record Size(long znodes, long bytes) {}

  public static void main(String[] arguments) {
    AgingSteps steps = new AgingSteps();
    for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
      try {
        System.out.println(steps.run(input.nextLine().split(" ")));
      } catch (Exception e) {
        System.out.println("failed: " + e.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  private String run(String[] words) throws Exception {
    switch (words[0]) {
      case "write" -> write(words[1], Long.parseLong(words[2]), Integer.parseInt(words[3]));
      case "backups" -> storeBackups(words[1], Integer.parseInt(words[2]));
      case "catalog" -> {
        try (CuratorFramework zookeeper =
            CuratorFrameworkFactory.newClient(words[1], new RetryNTimes(3, 1000))) {
          zookeeper.start();
          Size size = sizeOf(zookeeper, "/sandrift");
          return size.znodes() + " " + size.bytes();
        }
      }
      default -> throw new IllegalArgumentException("there is no step " + words[0]);
    }
    return "done";
  }

  private void write(String url, long first, int count) throws IOException {
    try (BlockDevice disk = initiator.open(DeviceUrl.parse(url))) {
      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        byte[] block = new byte[BLOCK];
        random.nextBytes(block);
        writes.add(disk.writeAsync((first + i) * MIB, ByteBuffer.wrap(block)));
        if (i >= DEPTH) {
          writes.get(i - DEPTH).join();
        }
      }
      writes.forEach(CompletableFuture::join);
      disk.flush();
    }
  }

  private static void storeBackups(String url, int count) {
    Repository target =
        Repository.find(new TargetLocation(url, "", "", "").open("", ""), "", Repository.Retry.NEVER)
            .orElseThrow();
    IntStream.range(0, count)
        .parallel()
        .forEach(any -> target.write(backupOfNewVolume(), Instant.EPOCH, Runnable::run));
  }

  private static BackupRoot backupOfNewVolume() {
    String id = UUID.randomUUID().toString();
    Instant now = Instant.now();
    return new BackupRoot(
        new BackupName(id, BackupName.newId(now)),
        "pvc-" + id,
        id,
        1,
        0,
        now.toEpochMilli(),
        true,
        MIB,
        JsonNodeFactory.instance.objectNode().put("sizeBytes", MIB),
        BackupRoot.Access.CLOSED,
        null,
        null);
  }

  private static Size sizeOf(CuratorFramework zookeeper, String path) throws Exception {
    Stat stat = new Stat();
    List<String> children;
    try {
      children = zookeeper.getChildren().storingStatIn(stat).forPath(path);
    } catch (KeeperException.NoNodeException deletedMeanwhile) {
      return new Size(0, 0);
    }
    Size total = new Size(1, path.length() + stat.getDataLength());
    for (String child : children) {
      Size size = sizeOf(zookeeper, path + "/" + child);
      total = new Size(total.znodes() + size.znodes(), total.bytes() + size.bytes());
    }
    return total;
  }
}
