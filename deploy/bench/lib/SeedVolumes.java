import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.ledger.ReplicaMetadataStore;
import io.sandrift.server.node.setup.LocalZooKeeper;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * Adds empty volumes to a stopped cluster, much faster than the admin API can. Arguments: the total
 * number of volumes, their replicas, and the servers' data directories; the first has ZooKeeper.
 */
public final class SeedVolumes {

  private static final int PARTITIONS = 64;
  private static final int UNIT_BYTES = 1 << 20;
  private static final int OPERATIONS_AT_ONCE = 900;
  private static final int RECORDS_AT_ONCE = 8000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final int replicas;
  private final List<Path> directories;
  private final List<JsonNode> servers = new ArrayList<>();
  private final List<VolumeId> added = new ArrayList<>();

  private SeedVolumes(int replicas, List<Path> directories) throws Exception {
    this.replicas = replicas;
    this.directories = directories;
    for (Path directory : directories) {
      servers.add(JSON.readTree(directory.resolve("server.json").toFile()));
    }
  }

  public static void main(String[] arguments) throws Exception {
    List<Path> directories = Stream.of(arguments).skip(2).map(Path::of).toList();
    SeedVolumes seed = new SeedVolumes(Integer.parseInt(arguments[1]), directories);
    seed.fillCatalog(Integer.parseInt(arguments[0]));
    for (int server = 0; server < directories.size(); server++) {
      seed.fillStore(server);
    }
    System.exit(0);
  }

  private void fillCatalog(int total) throws Exception {
    try (LocalZooKeeper server = LocalZooKeeper.start(directories.get(0));
        CuratorFramework zookeeper = server.ensemble().client(Duration.ofSeconds(60))) {
      zookeeper.start();
      Znodes.makeParent(zookeeper, ZooKeeperVolumeCatalog.VOLUMES);
      Znodes.makeParent(zookeeper, ZooKeeperVolumeCatalog.MAPS);
      List<CuratorOp> operations = new ArrayList<>();
      int existing = Znodes.children(zookeeper, ZooKeeperVolumeCatalog.VOLUMES).size();
      for (int number = existing + 1; number <= total; number++) {
        VolumeId id = VolumeId.randomOfSecondKind();
        String name = "vol-%05d".formatted(number);
        String path = ZooKeeperVolumeCatalog.VOLUMES + "/" + name;
        JsonNode pointer = JSON.createObjectNode().put("format", 2).put("map", id.toString());
        operations.add(create(zookeeper, path, volume(id, name)));
        operations.add(create(zookeeper, path + "/" + ZooKeeperVolumeCatalog.PARTITIONS, pointer));
        operations.add(create(zookeeper, ZooKeeperVolumeCatalog.mapPath(id), map(id)));
        added.add(id);
        if (operations.size() >= OPERATIONS_AT_ONCE || number == total) {
          Znodes.commit(zookeeper, operations);
          operations.clear();
        }
      }
    }
  }

  private static CuratorOp create(CuratorFramework zookeeper, String path, JsonNode content)
      throws Exception {
    return zookeeper.transactionOp().create().forPath(path, JSON.writeValueAsBytes(content));
  }

  private JsonNode volume(VolumeId id, String name) {
    return JSON.createObjectNode()
        .put("format", 1)
        .put("id", id.toString())
        .put("name", name)
        .put("sizeBytes", 10L << 30)
        .put("blockBytes", 512)
        .put("stripeUnitBytes", UNIT_BYTES)
        .put("partitions", PARTITIONS)
        .put("serviceClass", "default")
        .put("created", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString())
        .put("replicas", replicas);
  }

  private JsonNode map(VolumeId id) {
    ObjectNode map = JSON.createObjectNode().put("format", 2).put("volume", id.toString());
    ArrayNode names = map.put("firstVersion", 0).putArray("servers");
    servers.forEach(server -> names.add(server.get("id")));
    ArrayNode entries = map.putArray("entries");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      ArrayNode holders = JSON.createArrayNode();
      holders(id, partition).forEach(holders::add);
      entries.addArray().add(1).add(holders).add(holders);
    }
    return map;
  }

  private IntStream holders(VolumeId id, int partition) {
    long first = Long.rotateRight(id.value().getLeastSignificantBits(), partition) & 0xffff;
    return IntStream.range(0, replicas).map(copy -> (int) (first + copy) % servers.size());
  }

  /** A replica counts only if its server's ledger says that it was in sync. */
  private void fillStore(int server) throws Exception {
    Path directory = directories.get(server);
    Disk disk = Disk.open(Disk.FIRST, directory.resolve("store"), StoreOptions.DEFAULT);
    ExtentStore store = disk.store();
    ReplicaMetadataStore ledger = disk.ledger();
    ReplicaRecord inSync = new ReplicaRecord(1, 1, false);
    Semaphore saved = new Semaphore(0);
    List<VolumeId> unpacked = new ArrayList<>();
    int records = 0;
    for (VolumeId id : added) {
      store.replica(id, UNIT_BYTES);
      for (int partition = 0; replicas > 1 && partition < PARTITIONS; partition++) {
        if (holders(id, partition).anyMatch(holder -> holder == server)) {
          ledger.volume(id, PARTITIONS).partition(partition).save(inSync, saved::release);
          records++;
        }
      }
      if (records >= RECORDS_AT_ONCE) {
        saved.acquire(records);
        records = 0;
        unpacked.forEach(ledger::pack);
        unpacked.clear();
      }
      unpacked.add(id);
    }
    saved.acquire(records);
    disk.close();
  }
}
