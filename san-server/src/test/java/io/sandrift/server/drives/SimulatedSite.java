package io.sandrift.server.drives;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.drives.ExpectedData.Excuse;
import io.sandrift.server.hosting.HostingServer;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.space.ClusterSpace;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;

/**
 * The simulated cluster of one scenario: its machines, and their volume. This object is also the
 * lock of all their drives.
 */
final class SimulatedSite {

  static final int PARTITIONS = 2;

  final ScenarioLog story;
  final Path directory;
  final List<Machine> machines = new ArrayList<>();
  final boolean isWriteThrough;
  final BusyCompressor compressor;
  final CuratorFramework zookeeper;
  final Volume volume;
  final HostingServer.Cluster cluster;

  private final String address;
  private final Random random;
  private final PartitionMapFollower maps;

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private volatile boolean isInjectingFaults;
  private boolean wasExposed;
  private Machine withRottenData;
  private boolean hasRestartedAfterRot;
  private boolean hasDroppedWrite;

  /**
   * @param address of ZooKeeper, with an empty root
   */
  SimulatedSite(
      ScenarioLog story, String address, Path directory, Random random, BusyCompressor compressor) {
    this.compressor = compressor;
    this.story = story;
    this.address = address;
    this.random = new Random(random.nextLong());
    this.directory = directory;
    this.isWriteThrough = random.nextBoolean();
    int copies =
        Integer.getInteger(
            "sandrift.drives.copies", FaultMix.pick(random, List.of(1, 2, 2, 2, 2, 3)));
    Map<ServerId, Double> holders = new HashMap<>();
    // A server without a copy lets a session outlast the crash of all copies.
    int servers = copies == 1 || (copies == 2 && random.nextBoolean()) ? copies + 1 : copies;
    for (int i = 0; i < servers; i++) {
      ServerId id = new ServerId(String.valueOf((char) ('a' + i)));
      int drives = i < copies ? 1 + random.nextInt(2) : 1;
      machines.add(new Machine(id, this, drives, new Random(random.nextLong())));
      if (i < copies) {
        holders.put(id, 1.0);
      }
    }
    PlacementCandidates places =
        new PlacementCandidates(
            holders, false, Set.of(), FreeSpaceByClass.UNKNOWN, ClusterSpace.UNKNOWN);
    cluster = new HostingServer.Cluster(new ConcurrentHashMap<>(), places, random.nextBoolean());

    zookeeper = newClient();
    zookeeper.start();
    try (ZooKeeperVolumeCatalog catalog =
        new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC())) {
      volume =
          catalog
              .create(
                  VolumeProperties.read(
                      new VolumeName("db"),
                      JsonNodeFactory.instance
                          .objectNode()
                          .put("sizeBytes", Host.SIZE)
                          .put("stripeUnitBytes", Host.UNIT)
                          .put("partitions", PARTITIONS)
                          .put("replicas", copies)
                          .put("cacheMode", isWriteThrough ? "write-through" : "write-back")))
              .volume();
      LineageSpec spec = LineageSpec.of(volume);
      PartitionMaps all = new PartitionMaps(zookeeper);
      all.findOrPlace(spec, () -> places.place(spec, copies, Map.of()));
      maps = all.follower(volume.key(), all.find(volume.name()).orElseThrow(), this::noteMap);
    }
    story.tell("%d copies, write-through: %s, %s", copies, isWriteThrough, cluster);
    maps.start();
    machines.forEach(Machine::switchOn);
  }

  CuratorFramework newClient() {
    return CuratorFrameworkFactory.newClient(address, new RetryOneTime(50));
  }

  /** The machines with a copy. */
  List<Machine> holders() {
    return machines.subList(0, cluster.places().weights().size());
  }

  PartitionMap map() {
    return maps.refresh(maps.current()).join();
  }

  private synchronized void noteMap(PartitionMap map) {
    story.tell("in sync: %s", map.entries().stream().map(PartitionState::inSync).toList());
    noteExposure(map);
  }

  private void noteExposure(PartitionMap map) {
    for (PartitionState entry : map.entries()) {
      Set<ServerId> set = MissingDisk.without(entry.inSync());
      wasExposed |=
          machines.stream().noneMatch(its -> set.contains(its.id) && its.destroyedBlocks() == 0);
    }
  }

  /** How many blocks may be lost: none, as long as a sound drive has always had all writes. */
  synchronized int excusedBlocks() {
    return wasExposed ? destroyedBlocks() * compressor.blocksPerBlock() : 0;
  }

  /**
   * Whether a rotten block may be served. After a crash, a block that was written shortly before
   * may lack its checksum, or be believed against it; docs/explanations/checksums.md says so.
   */
  Excuse excuse() {
    noteMap(map());
    synchronized (this) {
      if (withRottenData == null || !(wasExposed || hasRestartedAfterRot)) {
        return Excuse.NONE;
      }
      return hasDroppedWrite ? Excuse.ANY_DATA : Excuse.GARBAGE;
    }
  }

  synchronized void noteStart(Machine machine) {
    hasRestartedAfterRot |= machine.equals(withRottenData);
  }

  int destroyedBlocks() {
    return machines.stream().mapToInt(Machine::destroyedBlocks).sum();
  }

  /** Carries a fault's consequences out. */
  synchronized void met(Machine machine, Fault fault, String where) {
    story.tell(fault, where);
    if ((fault == Fault.ROT || fault.leavesOtherData()) && where.contains("extents")) {
      hasDroppedWrite |= fault.leavesOtherData();
      withRottenData = machine;
    }
    noteExposure(maps.current());
    if (fault.endsTheProcess()) {
      (fault == Fault.BLACKOUT ? holders() : List.of(machine)).forEach(its -> its.end(fault));
    } else if (fault.destroys() && where.endsWith("write-log") && random.nextBoolean()) {
      met(machine, Fault.BLACKOUT, where); // only a start reads the log
    }
  }

  /** Whether faults are being made, and administrators take their time. */
  boolean isInjectingFaults() {
    return isInjectingFaults;
  }

  void setStormy(boolean stormy) {
    isInjectingFaults = stormy;
  }

  /** For a failure on another thread than the scenario's. */
  void fail(Throwable thrown) {
    failure.compareAndSet(null, thrown);
  }

  void requireNoFailure() {
    if (failure.get() != null) {
      throw new AssertionError(failure.get().getMessage(), failure.get());
    }
  }

  void close() throws InterruptedException {
    isInjectingFaults = false;
    for (Machine machine : machines) {
      machine.switchOff();
    }
    maps.close();
    zookeeper.close();
  }
}
