package io.sandrift.server.hosting;

import io.sandrift.server.block.StripedDevice;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A fake {@link LunPresenter} that records the presented volumes for a test. As with real targets,
 * each name is presented only once.
 */
final class FakePresentation implements LunPresenter {

  private final Map<String, OpenLun> volumes = new ConcurrentHashMap<>();

  /** What initiators were told of changes. */
  final List<Volume> told = new CopyOnWriteArrayList<>();

  /** Those that were to be presented while a class was missing. */
  final List<VolumeId> failed = new CopyOnWriteArrayList<>();

  volatile boolean isClassMissing;

  /** The device behind a name. */
  StripedDevice device(Volume volume) {
    return disk(volume.name().value()).device();
  }

  /** Null unless {@code db}, or {@code db:monday}, is presented. */
  OpenLun disk(String name) {
    return volumes.get(name);
  }

  /** The ids of all that initiators find. */
  List<VolumeId> presented() {
    return volumes.values().stream().map(open -> open.disk().id()).toList();
  }

  @Override
  public void present(PublishedLun disk, Function<PublishedLun, CompletableFuture<?>> opener) {}

  @Override
  public CompletableFuture<?> closed(LunSpec disk) {
    volumes.remove(disk.name());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void opened(OpenLun opened) {
    require(opened.volume());
    volumes.put(opened.disk().name(), opened);
  }

  @Override
  public void changed(LunSpec before, LunSpec now) {
    require(now.volume());
    told.add(now.volume());
  }

  @Override
  public void rolledBack(OpenLun disk) {}

  private void require(Volume volume) {
    if (isClassMissing) {
      failed.add(volume.id());
      throw new NoClassDefFoundError("Disk");
    }
  }

  @Override
  public CompletableFuture<Void> withdraw(LunSpec disk) {
    volumes.remove(disk.name());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public List<String> urls(LunSpec disk) {
    return List.of("iscsi://127.0.0.1:3260/" + disk.targetName() + "/0");
  }
}
