package io.sandrift.server.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.mirroring.MirrorViews;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.mirroring.MirrorView;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Starts mirroring, and connects it to the server's volumes, metrics and alerts. */
final class NodeMirroring {

  private NodeMirroring() {}

  static Mirroring start(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      ReplicaAdmission admission,
      CloseableStack parts)
      throws SetupException {
    Site site =
        new Site(
            storage.self(),
            cluster.membership(),
            volumes.catalog(),
            volumes.mirror(),
            new VolumeTransitions(storage.zookeeper(), volumes.upkeep().clock()),
            volumes.upkeep().snapshots(),
            volumes.internalDisks(cluster),
            volumes.standbys(storage, cluster),
            volumes.access().lists(),
            volumes.access().imports(),
            volumes.upkeep().trash(),
            spec -> withDefaults(spec, settings, admission),
            volumes.data().space(),
            volumes.upkeep().clock(),
            storage.runtime());
    Mirroring mirroring =
        parts.add(
            new Mirroring(
                site, storage.zookeeper(), ClusterSecret.find(settings, storage.zookeeper())));
    try {
      mirroring.start();
    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    measure(volumes.data().load().measurements(), mirroring);
    return mirroring;
  }

  /** A standby volume gets what a new volume of its size would get here. */
  private static VolumeSpec withDefaults(
      VolumeSpec spec, NodeSettings settings, ReplicaAdmission admission) {
    ObjectNode properties =
        VolumeProperties.write(spec)
            .put(
                CacheMode.FIELD,
                CacheMode.of(settings.get(ServerSettings.VOLUME_CACHE_MODE)).word())
            .put("locality", settings.get(ServerSettings.VOLUME_LOCALITY))
            .put(
                "partitions",
                FixedProperties.partitionsFor(
                    spec.live().sizeBytes(), FixedProperties.USUAL_PARTITION_BYTES));
    try {
      return admission.admit(VolumeProperties.read(spec.name(), properties), false);
    } catch (Problem refusal) {
      throw new MirrorException(
          MirrorException.Reason.REFUSED,
          "standby volume '%s' can't be created: %s".formatted(spec.name(), refusal.getMessage()),
          refusal);
    }
  }

  private static void measure(Measurements metrics, Mirroring mirroring) {
    MirrorViews views = mirroring.views();
    metrics.register(
        ServerMetrics.MIRROR_LAG,
        () ->
            views.all().stream()
                .map(MirrorView::lagSeconds)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .max()
                .orElse(0));
    metrics.register(
        ServerMetrics.MIRRORS_BEHIND, () -> inState(views.all(), MirrorView.State.BEHIND).size());
    metrics.register(
        ServerMetrics.MIRRORS_SPLIT, () -> inState(views.all(), MirrorView.State.SPLIT).size());
    metrics.register(ServerMetrics.MIRROR_RECEIVED, mirroring.pairs()::receivedBytes);
    metrics.register(ServerMetrics.MIRROR_SENT, mirroring.link()::sentBytes);
    metrics.register(ServerMetrics.MIRROR_COPIED, mirroring::copiedBytes);
  }

  static List<Finding> findings(MirrorViews views) {
    List<MirrorView> all = views.all();
    return Stream.concat(
            finding(
                AlertType.MIRROR_BEHIND,
                "mirrors have fallen behind",
                inState(all, MirrorView.State.BEHIND)),
            finding(
                AlertType.MIRROR_SPLIT,
                "mirrors have a split brain",
                inState(all, MirrorView.State.SPLIT)))
        .toList();
  }

  private static List<MirrorView> inState(List<MirrorView> mirrors, MirrorView.State state) {
    return mirrors.stream().filter(mirror -> mirror.state() == state).toList();
  }

  private static Stream<Finding> finding(AlertType type, String words, List<MirrorView> mirrors) {
    return mirrors.stream()
        .limit(1)
        .map(
            first ->
                new Finding(
                    type,
                    "%s: %s (%s); see 'sandrift mirror status'"
                        .formatted(
                            words,
                            Words.listed(mirrors.stream().map(MirrorView::name).toList()),
                            first.advice()),
                    mirrors.stream().flatMap(mirror -> mirror.volumes().stream()).toList()));
  }
}
