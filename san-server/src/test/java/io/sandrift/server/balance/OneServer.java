package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.OneDisk;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A test fixture: one server, named a, with a real store as its only disk and the lineages that a
 * test gives it.
 */
final class OneServer implements HostedLineages, KnownLineages, AutoCloseable {
  static final ServerId A = new ServerId("a");
  static final ServerId B = new ServerId("b");
  static final DiskOrServer HERE = new DiskOrServer(A, Disk.FIRST, DiskList.DATA_DIRECTORY);
  static final DiskOrServer THERE = new DiskOrServer(B, 1, "d1");
  static final int UNIT = 64 << 10;

  final Disks disks;
  final Disk disk;
  private final Map<VolumeId, Open> lineages = Collections.synchronizedMap(new HashMap<>());

  private record Open(LineageSpec spec, PartitionMap map) implements HostedLineage {
    @Override
    public LineageGates gates() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ExtentUsage extents() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<PartitionMap> refresh() {
      return CompletableFuture.completedFuture(map);
    }
  }

  OneServer(Path directory) throws Exception {
    disks = OneDisk.of(A, Disk.open(Disk.FIRST, directory, new StoreOptions(0, 0, 2)));
    disk = disks.first();
  }

  /** Adds a lineage that a leads, with a second copy at b. */
  VolumeId add(String name, int partitions, String diskClass, boolean isInTrash) {
    return add(name, partitions, diskClass, isInTrash, Locality.STRIPED);
  }

  VolumeId add(
      String name, int partitions, String diskClass, boolean isInTrash, Locality locality) {
    VolumeId id = VolumeId.random();
    VolumeName named = new VolumeName(name);
    lineages.put(
        id,
        new Open(
            new LineageSpec(
                id, named, named, isInTrash, 1L << 30, UNIT, partitions, 2, 1, diskClass, locality),
            new PartitionMap(
                id, 0, Collections.nCopies(partitions, PartitionState.first(List.of(A, B))))));
    return id;
  }

  VolumeId add(String name, int partitions) {
    return add(name, partitions, "", false);
  }

  void place(VolumeId id, int partition, List<ServerId> replicas, List<ServerId> inSync) {
    lineages.compute(
        id, (same, was) -> new Open(was.spec, was.map.moved(partition, replicas, inSync)));
  }

  void delete(VolumeId id) {
    lineages.remove(id);
  }

  /** Writes a whole unit into the page cache. */
  void write(VolumeId id, long unit) throws Exception {
    byte[] ones = new byte[UNIT];
    Arrays.fill(ones, (byte) 1);
    ByteBuf buffer = Unpooled.directBuffer(UNIT).writeBytes(ones);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    disk.store()
        .replica(id, UNIT)
        .submit(
            new BlockRequest(
                BlockRequest.Operation.WRITE,
                unit,
                0,
                buffer,
                0,
                UNIT,
                (request, status) -> ended.complete(status)));
    assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(IoStatus.OK);
    buffer.release();
  }

  static ReplicaMove shift(
      VolumeId id, int partition, DiskOrServer from, DiskOrServer to, ReplicaMove.Goal goal) {
    return new ReplicaMove(
        new CopyLoad(
            id, new VolumeName("db"), partition, UNIT, 0, 0, List.of(A, B), true, "", UNIT),
        from,
        to,
        goal);
  }

  @Override
  public Optional<HostedLineage> hosted(VolumeId id) {
    return Optional.ofNullable(lineages.get(id));
  }

  @Override
  public List<HostedLineage> allHosted() {
    return List.copyOf(lineages.values());
  }

  @Override
  public KnownLineages known() {
    return this;
  }

  @Override
  public CompletableFuture<HostedLineage> open(VolumeId id) {
    return CompletableFuture.completedFuture(lineages.get(id));
  }

  @Override
  public Optional<KnownLineage> find(VolumeId id) {
    return hosted(id)
        .map(
            its ->
                new KnownLineage(
                    its.spec(), PackedMap.of(its.map()), lineage(id), Optional.empty()));
  }

  @Override
  public boolean contains(VolumeId id) {
    return lineages.containsKey(id);
  }

  @Override
  public Lineage lineage(VolumeId id) {
    return Lineage.plain(id);
  }

  @Override
  public List<VolumeId> ids() {
    return List.copyOf(lineages.keySet());
  }

  @Override
  public Set<ServerId> holders() {
    return Set.of(A, B);
  }

  @Override
  public void watch(Consumer<VolumeId> listener) {}

  @Override
  public void catchUp() {}

  @Override
  public void close() {
    disk.stop();
    disk.close();
  }
}
