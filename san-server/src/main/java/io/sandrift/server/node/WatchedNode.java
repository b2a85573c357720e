package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.monitoring.diagnosis.PlannerFacts;
import io.sandrift.server.monitoring.diagnosis.ProfiledServer;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.server.store.health.RequestLatencies;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Gives the diagnosis of slow volumes access to this server's sessions, store and volumes. */
record WatchedNode(StorageStage storage, ClusterStage cluster, VolumeStage volumes)
    implements ProfiledServer {

  @Override
  public ServerId self() {
    return storage.self();
  }

  @Override
  public List<Session> sessions() {
    return cluster.portals().server().listSessions().stream()
        .filter(session -> !session.identity().isDiscovery())
        .toList();
  }

  @Override
  public Map<ServerId, Long> requestsByOwner(Session session) {
    SessionIdentity identity = session.identity();
    return volumes
        .access()
        .targets()
        .operations(
            Objects.requireNonNull(identity.targetName()), identity.nexusId().name(), self());
  }

  @Override
  public boolean isOnThisMachine(Session session) {
    return session.clientAddress().isLoopbackAddress()
        || cluster.colocatedServer(session).equals(Optional.of(self()));
  }

  @Override
  public Reads readsOf(VolumeId lineage) {
    return volumes
        .data()
        .online()
        .hosted(lineage)
        .map(open -> open.reads().sum())
        .orElse(new Reads(0, 0, 0, 0));
  }

  @Override
  public long bytesFrom(Predicate<ServerId> servers, VolumeId lineage) {
    return volumes
        .data()
        .online()
        .hosted(lineage)
        .map(open -> open.reads().forwardedBytes(servers))
        .orElse(0L);
  }

  @Override
  public Zones zones() {
    return cluster.zones();
  }

  @Override
  public Locality localityOf(VolumeId lineage) {
    return volumes
        .data()
        .online()
        .known()
        .find(lineage)
        .map(known -> known.spec().locality())
        .orElse(Locality.STRIPED);
  }

  @Override
  public RequestLatencies diskTimes() {
    return storage.store().times();
  }

  @Override
  public Optional<Volume> volume(VolumeName name) {
    return volumes.catalogCache().volume(name);
  }

  @Override
  public String nameOf(VolumeId id, long viewNumber) {
    Lineage lineage = volumes.catalogCache().lineage(id);
    Optional<VolumeId> present =
        lineage.branches().stream()
            .filter(branch -> branch.number() == viewNumber)
            .findAny()
            .map(Branch::volume);
    return lineage
        .point(viewNumber)
        .map(point -> nameOf(point.volume()) + ":" + point.name())
        .orElseGet(() -> nameOf(present.orElse(id)));
  }

  private String nameOf(VolumeId id) {
    return volumes
        .catalogCache()
        .volume(id)
        .map(volume -> volume.name().value())
        .orElse(id.toString());
  }

  @Override
  public List<PartitionState> partitionsOf(VolumeId lineage) {
    return volumes.catalogCache().map(lineage).map(map -> map.unpack().entries()).orElse(List.of());
  }

  @Override
  public Optional<Sample> sample() {
    return Optional.ofNullable(volumes.data().load().get().find(self())).map(ServerLoad::sample);
  }

  @Override
  public String volumeOf(Session session) {
    return volumes.access().qos().nameOf(Qos.volumeOf(session));
  }

  @Override
  public PlannerFacts plannerFacts(Volume volume) {
    List<ServerId> holders =
        volumes.catalogCache().map(volume.lineage()).map(PackedMap::servers).orElse(List.of());
    return new PlannerFacts(
        volumes.data().balance().state().slow().stream()
            .filter(slow -> holders.contains(slow.part().server()))
            .toList(),
        volumes.access().qos().loweredFor(volume.name().value()));
  }
}
