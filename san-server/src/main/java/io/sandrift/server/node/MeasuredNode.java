package io.sandrift.server.node;

import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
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
import io.sandrift.server.monitoring.waits.ConnectionCounts;
import io.sandrift.server.monitoring.waits.Probes;
import io.sandrift.server.monitoring.waits.ServerProbes;
import io.sandrift.server.net.OwnLink;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.server.store.space.StoreUsage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Supplies the load sampler with the activity of this server's sessions, partitions and disks. */
final class MeasuredNode implements MeasuredServer {

  private final ServerId self;
  private final Disks disks;
  private final ClusterStage cluster;
  private final TargetPortals portals;
  private final VolumeTargets targets;
  private final HostedLineages volumes;
  private final Qos qos;
  private final Probes probes;
  private final NodeLoad load;

  /** A session lists the shares of this many servers. Those of the others are small. */
  private static final int LISTED_HOLDERS = 8;

  /** On a very slow link, a command's data are in flight for several samples. */
  private static final int ACTIVE_SAMPLES = 20;

  /** A session's command count, and for how many samples it hasn't changed. */
  private record Commands(long count, int idleSamples) {}

  /** A link of unknown speed may seem idle for a moment while its sessions move. */
  private static final int CALM_SAMPLES = 30;

  /** The samples since a link was last busy. Confined to {@code load-monitor}. */
  private int calmSamples = CALM_SAMPLES;

  /** At the last sample. Confined to {@code load-monitor}. */
  private Map<Session, Commands> lastCommands = Map.of();

  MeasuredNode(
      ServerId self,
      Disks disks,
      ClusterStage cluster,
      VolumeTargets targets,
      HostedLineages volumes,
      Qos qos,
      NodeLoad load) {
    this.load = load;
    this.cluster = cluster;
    this.portals = cluster.portals();
    this.probes =
        new ServerProbes(
            portals.server().eventLoops(),
            cluster.peers().links(),
            disks.first().store().times(),
            this::isCongested);
    this.self = self;
    this.disks = disks;

    this.targets = targets;
    this.volumes = volumes;
    this.qos = qos;
  }

  @Override
  public List<MeasuredSession> sessions() {
    List<MeasuredSession> measured = new ArrayList<>();
    Map<Session, Commands> commands = new HashMap<>();
    boolean isAnyLinkBusy =
        load.get().alive().stream()
            .map(MeasuredNode::linkOf)
            .anyMatch(its -> its != null && its.isBusy());
    calmSamples = isAnyLinkBusy ? 0 : Math.min(CALM_SAMPLES, calmSamples + 1);
    for (Session session : portals.server().listSessions()) {
      if (!session.identity().isDiscovery()) {
        long count = session.counters().commands();
        Commands last = lastCommands.getOrDefault(session, new Commands(0, ACTIVE_SAMPLES));
        int idle = count == last.count() ? Math.min(ACTIVE_SAMPLES, last.idleSamples() + 1) : 0;
        commands.put(session, new Commands(count, idle));
        measured.add(session(session, idle < ACTIVE_SAMPLES, calmSamples < CALM_SAMPLES));
      }
    }
    lastCommands = commands;
    return measured;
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
      String prefix = volume.spec().id() + "/";
      for (PartitionActivity partition : volume.gates().activity()) {
        resources.add(
            new MeasuredResource(
                prefix + partition.partition(),
                partition.operations(),
                partition.bytes(),
                partition.inFlight()));
      }
    }
    return resources;
  }

  @Override
  public Probes probes() {
    return probes;
  }

  @Override
  public Optional<OwnLink> link() {
    return load.ownLink();
  }

  /**
   * Of two servers of unknown speed that wait for each other, the one that carries more is full.
   */
  private boolean isCongested(ServerId peer) {
    SystemLoad all = load.get();
    Link its = linkOf(all.find(peer));
    Link own = linkOf(all.find(self));
    return its != null
        && its.isFull()
        && (its.isSpeedSet() || own == null || own.traffic().busier() < its.traffic().busier());
  }

  private static @Nullable Link linkOf(@Nullable ServerLoad server) {
    return server == null ? null : server.link();
  }

  @Override
  public List<Sample> otherServers() {
    return load.get().alive().stream()
        .filter(server -> !server.server().equals(self))
        .map(ServerLoad::sample)
        .filter(Objects::nonNull)
        .toList();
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

  private MeasuredSession session(Session session, boolean isActive, boolean needsData) {
    SessionCounters counters = session.counters();
    String target = session.identity().targetName();
    Target presented = target == null ? null : portals.targets().find(target);
    Optional<ServerId> beside = isActive ? cluster.colocatedServer(session) : Optional.empty();
    return new MeasuredSession(
        session.identity().id(),
        session.identity().initiatorName(),
        presented == null ? "" : presented.service(),
        Instant.ofEpochMilli(session.sinceMillis()),
        counters.ended(),
        counters.bytesRead(),
        counters.bytesWritten(),
        counters.busyNanos(),
        counters.inFlight(),
        target == null
            ? Map.of()
            : targets.operations(target, session.identity().nexusId().name(), self),
        ConnectionCounts.of(session, isActive),
        target != null && isActive
            ? beside.or(() -> targets.homeServerOf(target, volumes)).orElse(null)
            : null,
        beside.isPresent(),
        isActive && presented != null && !presented.multipath()
            ? cluster.zones().ofHost(session.clientAddress().getHostAddress())
            : "",
        target != null && isActive && needsData ? dataOf(target) : null);
  }

  /** A moving partition has an extra copy for some seconds, which is about to be dropped. */
  private static DataSpread spreadOf(HostedLineage lineage) {
    int copies = lineage.spec().replicas();
    return DataSpread.of(
        lineage.map().entries().stream()
            .map(
                entry ->
                    entry.inSync().size() > copies
                        ? entry.replicas().subList(0, copies)
                        : entry.inSync())
            .toList());
  }

  private MeasuredSession.@Nullable Data dataOf(String target) {
    return targets
        .lineageOf(target)
        .flatMap(volumes::hosted)
        .map(
            lineage ->
                new MeasuredSession.Data(
                    spreadOf(lineage).shortened(self, LISTED_HOLDERS), load.following(lineage)))
        .orElse(null);
  }
}
