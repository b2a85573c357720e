package io.sandrift.server.node;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.mirroring.MirrorViews;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.site.HostAccess;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.util.Comparator;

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
            volumes.catalogCache(),
            new VolumeTransitions(storage.zookeeper(), volumes.upkeep().clock()),
            volumes.upkeep().snapshots(),
            volumes.internalDisks(cluster),
            volumes.standbys(storage, cluster),
            volumes.access().lists(),
            new HostAccess(
                volumes.access().lists(),
                volumes.access().authentication() instanceof Authentication.Chap,
                volumes.access()::prefixes),
            volumes.access().imports(),
            volumes.upkeep().trash(),
            spec -> withDefaults(spec, settings, admission),
            volumes.data().space(),
            volumes.upkeep().clock());
    Mirroring mirroring =
        parts.add(
            new Mirroring(
                site,
                storage.zookeeper(),
                ClusterSecret.find(settings, storage.zookeeper()),
                () ->
                    HostTokenMaker.allAdminUrls(
                        settings,
                        cluster.membership().members().stream()
                            // This server comes first, since a long list is cut, and the caller may
                            // be using it.
                            .sorted(
                                Comparator.comparing(
                                    member -> !member.id().equals(storage.self()))))));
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
            .put(CompressionMode.FIELD, settings.get(ServerSettings.VOLUME_COMPRESSION))
            .put(
                "partitions",
                FixedProperties.partitionsFor(
                    spec.live().sizeBytes(), FixedProperties.USUAL_PARTITION_BYTES));
    try {
      return admission.admit(
          VolumeProperties.read(spec.name(), properties), MissingNode.getInstance());
    } catch (Problem refusal) {
      throw new MirrorException(
          MirrorException.Reason.REFUSED,
          "standby volume '%s' can't be created: %s".formatted(spec.name(), refusal.getMessage()),
          refusal);
    }
  }

  private static void measure(Measurements metrics, Mirroring mirroring) {
    MirrorViews views = mirroring.views();
    metrics.register(ServerMetrics.MIRROR_LAG, views::longestLagSeconds);

    metrics.register(ServerMetrics.MIRRORS_BEHIND, () -> count(views, MirrorView.State.BEHIND));
    metrics.register(ServerMetrics.MIRRORS_SPLIT, () -> count(views, MirrorView.State.SPLIT));
    metrics.register(ServerMetrics.MIRROR_RECEIVED, mirroring.pairs()::receivedBytes);
    metrics.register(ServerMetrics.MIRROR_SENT, mirroring.link()::sentBytes);
    metrics.register(ServerMetrics.MIRROR_COPIED, mirroring::copiedBytes);
  }

  private static int count(MirrorViews views, MirrorView.State state) {
    return (int)
        views.summaries().stream().filter(mirror -> mirror.diagnosis().state() == state).count();
  }
}
