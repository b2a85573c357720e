package io.sandrift.server.snapshot;

import io.sandrift.server.hosted.HostedVolume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background pass: frees what no volume and no snapshot shows any more. One round at a time.
 */
final class Collector implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

  private final HostedLineages lineages;
  private final Consumer<Lineage> guard;
  private final BooleanSupplier goOn;
  private Map<VolumeId, PassTimes> times = Map.of();

  Collector(HostedLineages lineages, Consumer<Lineage> guard, BooleanSupplier goOn) {
    this.guard = guard;
    this.lineages = lineages;
    this.goOn = goOn;
  }

  @Override
  public void run() {
    Map<VolumeId, PassTimes> kept = new HashMap<>();
    for (HostedVolume volume : lineages.volumes().allHosted()) {
      Lineage lineage = volume.owned().lineageGate().lineage();
      if (lineage.number() > 0 && goOn.getAsBoolean()) {
        PassTimes its = Objects.requireNonNullElseGet(times.get(lineage.id()), PassTimes::new);
        kept.put(lineage.id(), its);
        if (its.isDue(lineage, volume.map().version(), System.nanoTime())) {
          its.passed(pass(volume, lineage), System.nanoTime());
        }
      }
    }
    times = kept;
  }

  private boolean pass(HostedVolume volume, Lineage lineage) {
    try {
      guard.accept(lineage);
      return lineages
          .extents(lineage.id())
          .collect(lineage.views().values(), lineage.number(), goOn);
    } catch (RuntimeException e) {
      LOG.warn(
          "The space of deleted snapshots of volume '{}' will be freed later: {}",
          volume.volume().name(),
          e.toString());
      return false;
    }
  }
}
