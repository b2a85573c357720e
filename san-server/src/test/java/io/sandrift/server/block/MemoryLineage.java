package io.sandrift.server.block;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * One server's part of a volume: its store in memory, its gates, and a client that has logged in
 * there.
 */
public final class MemoryLineage implements HostedLineage, AllOpenLineages {

  /** Where maps come from; empty when the volume has none any more. */
  private final Supplier<Optional<PartitionMap>> newest;

  private final MemoryReplica memory;
  private final LineageGates owned;
  private volatile NexusGate gate;
  private final Volume volume;
  private final Map<String, Long> closedLogins = new ConcurrentHashMap<>();
  private volatile PartitionMap map;

  public MemoryLineage(
      ServerId self, Volume volume, PartitionMap map, Supplier<Optional<PartitionMap>> newest) {
    this.volume = volume;
    this.map = map;
    this.newest = newest;
    this.memory = new MemoryReplica(volume.fixed().stripeUnitBytes());
    owned = new LineageGates(self, layout(), memory, map, NoRecords.of(map.volume()));
    gate = login(1);
  }

  /**
   * The client logs in, and writes with that login from now on.
   *
   * @param epoch grows with each of its logins, at whatever server
   */
  public NexusGate login(long epoch) {
    List<NexusGate> opened = new ArrayList<>();
    owned.open("n", epoch, 0, null, opened::add);
    gate = opened.get(0);
    return gate;
  }

  /** Writes a byte at the beginning of a unit, as a client does. */
  public IoStatus write(long unit, int value) {
    return submit(Operation.WRITE, unit, Unpooled.buffer().writeInt(value), 4);
  }

  private IoStatus submit(Operation operation, long unit, ByteBuf bytes, int length) {
    return begin(operation, unit, bytes, length).join();
  }

  private CompletableFuture<IoStatus> begin(
      Operation operation, long unit, ByteBuf bytes, int length) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    ProbeRequest request =
        new ProbeRequest(operation, unit, 0, bytes, length, () -> ended.complete(null));
    request.setEpoch(map.entry(layout().partitionOf(unit)).epoch());
    gate.submit(request);
    return ended.thenApply(nothing -> request.ends().get(0));
  }

  @Override
  public LineageSpec spec() {
    return LineageSpec.of(volume);
  }

  /** The test may change it. */
  @Override
  public Map<String, Long> closedLogins() {
    return closedLogins;
  }

  @Override
  public LineageGates gates() {
    return owned;
  }

  @Override
  public MemoryReplica extents() {
    return memory;
  }

  @Override
  public PartitionMap map() {
    return map;
  }

  @Override
  public CompletableFuture<PartitionMap> refresh() {
    try {
      Optional<PartitionMap> found = newest.get();
      found.ifPresent(owned::follow);
      map = found.orElse(map);
      return CompletableFuture.completedFuture(map);
    } catch (CatalogException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public Optional<HostedLineage> hosted(VolumeId id) {
    return Optional.of(this);
  }

  @Override
  public List<HostedLineage> allHosted() {
    return hosted(volume.id()).stream().toList();
  }

  /** The servers at which the trash was asked to give way. */
  public final Set<ServerId> askedForSpace = new HashSet<>();

  @Override
  public void askForSpace(Collection<ServerId> servers) {
    askedForSpace.addAll(servers);
  }
}
