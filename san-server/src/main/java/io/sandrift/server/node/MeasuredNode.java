package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.PartitionActivity;
import io.sandrift.server.hosting.VolumeTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionCounters;
import io.sandrift.server.monitoring.metrics.MeasuredResource;
import io.sandrift.server.monitoring.metrics.MeasuredServer;
import io.sandrift.server.monitoring.metrics.MeasuredSession;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.server.store.StoreUsage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Shows the sampler this server's sessions, partitions and store. */
final class MeasuredNode implements MeasuredServer {

  private final ServerId self;
  private final Disks disks;
  private final TargetPortals portals;
  private final VolumeTargets targets;
  private final HostedLineages volumes;
  private final Qos qos;

  MeasuredNode(
      ServerId self,
      Disks disks,
      TargetPortals portals,
      VolumeTargets targets,
      HostedLineages volumes,
      Qos qos) {

    this.self = self;
    this.disks = disks;
    this.portals = portals;
    this.targets = targets;
    this.volumes = volumes;
    this.qos = qos;
  }

  @Override
  public List<MeasuredSession> sessions() {
    return portals.server().listSessions().stream()
        .filter(session -> !session.identity().isDiscovery())
        .map(this::session)
        .toList();
  }

  @Override
  public long sessionsVersion() {
    long version = 0;
    for (Session session : portals.server().listSessions()) {
      version += session.sinceMillis() + session.counters().commands();
    }
    return version;
  }

  @Override
  public List<MeasuredResource> resources() {
    List<MeasuredResource> resources = new ArrayList<>();
    for (HostedLineage volume : volumes.allHosted()) {
      for (PartitionActivity partition : volume.owned().activity()) {
        resources.add(
            new MeasuredResource(
                volume.spec().id() + "/" + partition.partition(),
                partition.operations(),
                partition.bytes(),
                partition.underWay()));
      }
    }
    return resources;
  }

  @Override
  public long guaranteedIops() {
    return qos.guaranteedIops();
  }

  @Override
  public StoreActivity storeActivity() {
    ExtentStore store = disks.first().store();
    store.checkFileSystem();
    StoreActivity activity = disks.activity();
    return store.health().isWorking() ? activity : activity.stalled();
  }

  @Override
  public StoreUsage storeUsage() {
    return disks.usage().less(volumes.trashBytes());
  }

  private MeasuredSession session(Session session) {
    SessionCounters counters = session.counters();
    String target = session.identity().targetName();
    Target presented = target == null ? null : portals.targets().find(target);
    return new MeasuredSession(
        session.identity().id(),
        session.identity().initiatorName(),
        presented == null ? "" : presented.service(),
        Instant.ofEpochMilli(session.sinceMillis()),
        counters.ended(),
        counters.bytesRead() + counters.bytesWritten(),
        counters.busyNanos(),
        counters.underWay(),
        target == null
            ? Map.of()
            : targets.operations(target, session.identity().nexusId().name(), self));
  }
}
