package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.AllOpenLineages;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** A catalog in memory, all of whose volumes are served at once. */
public final class FakeVolumes implements TransactionalCatalog, ServedVolumes, AllOpenLineages {

  private final Map<VolumeName, Volume> volumes = new ConcurrentSkipListMap<>();

  /** What {@link #served} says of every volume. */
  volatile int sessions;

  /** If set, every call of the catalog throws it. */
  volatile RuntimeException failure;

  volatile Error error;

  @Override
  public Creation create(VolumeSpec spec) {
    check();
    Volume made = new Volume(VolumeId.random(), spec, Instant.parse("2026-11-21T00:00:00Z"), 0);
    Volume before = volumes.putIfAbsent(spec.name(), made);
    return before == null ? new Creation(made, true) : new Creation(before, false);
  }

  @Override
  public Creation create(VolumeSpec spec, CompanionZnodes records) {
    return create(spec);
  }

  @Override
  public Optional<Volume> find(VolumeName name) {
    check();
    return Optional.ofNullable(volumes.get(name));
  }

  @Override
  public List<Volume> list() {
    check();
    return new ArrayList<>(volumes.values());
  }

  @Override
  public Optional<Volume> change(VolumeName name, JsonNode changes) {
    check();
    return Optional.ofNullable(
        volumes.computeIfPresent(name, (same, volume) -> volume.changed(changes)));
  }

  @Override
  public Optional<Volume> changeIfUnchanged(Volume seen, JsonNode changes) {
    return find(seen.name()).filter(seen::equals).flatMap(same -> change(seen.name(), changes));
  }

  @Override
  public Optional<Volume> delete(VolumeName name) {
    check();
    return Optional.ofNullable(volumes.remove(name));
  }

  @Override
  public boolean isDeleted(VolumeId id) {
    return false;
  }

  @Override
  public void watch(VolumeListener listener) {}

  @Override
  public Served served(VolumeId id) {
    return new Served(
        true, List.of("iscsi://127.0.0.1:3260/target/0"), 4096, sessions, Requests.NONE);
  }

  @Override
  public Served served(SnapshotName name) {
    return Served.NOT;
  }

  @Override
  public boolean awaitPublished(SnapshotName name, boolean isPublished, Duration timeout) {
    return !isPublished;
  }

  @Override
  public boolean awaitOnline(Volume volume, Duration timeout) {
    return true;
  }

  @Override
  public boolean awaitGone(VolumeId id, Duration timeout) {
    return true;
  }

  @Override
  public Optional<HostedLineage> hosted(VolumeId id) {
    return allHosted().stream().filter(each -> each.spec().id().equals(id)).findAny();
  }

  @Override
  public List<HostedLineage> allHosted() {
    return volumes.values().stream().<HostedLineage>map(Mapped::new).toList();
  }

  /** A volume with a map, and without bytes. */
  private record Mapped(Volume volume) implements HostedLineage {
    @Override
    public LineageSpec spec() {
      return LineageSpec.of(volume);
    }

    @Override
    public PartitionMap map() {
      return new PartitionMap(
          volume.id(),
          0,
          Collections.nCopies(
              volume.fixed().partitions(), PartitionState.first(List.of(new ServerId("alpha")))));
    }

    @Override
    public CompletableFuture<PartitionMap> refresh() {
      return CompletableFuture.completedFuture(map());
    }

    @Override
    public LineageGates gates() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ExtentUsage extents() {
      throw new UnsupportedOperationException();
    }
  }

  private void check() {
    if (error != null) {
      throw error;
    }
    if (failure != null) {
      throw failure;
    }
  }
}
