package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.CsiNames;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotRequest;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.AdminClient;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements the CSI calls that create, list and delete snapshots and group snapshots. A snapshot
 * id is {@code VOLUME:NAME}.
 */
final class SnapshotCalls {

  private static final String ALL = "/v1/snapshots?sizes=false";

  /** These labels find a name again, whichever volume it was used for. */
  private static final String NAME = ClassParameters.label("name");

  private static final String GROUP = ClassParameters.label("group");

  private final ClusterApiClient cluster;

  SnapshotCalls(ClusterApiClient cluster) {
    this.cluster = cluster;
  }

  Csi.SnapshotEntry create(Csi.CreateSnapshotRequest request) {
    String volume = CsiException.require(request.getSourceVolumeId(), "source volume id");
    return entry(take(NAME, request.getName(), List.of(volume), request.getParametersMap()).get(0));
  }

  Csi.SnapshotEntry get(Csi.SnapshotRequest request) {
    return entry(read(request.getSnapshotId()));
  }

  Csi.Empty delete(Csi.SnapshotRequest request) {
    delete(request.getSnapshotId());
    return IdentityService.EMPTY;
  }

  Csi.ListSnapshotsResponse list(Csi.ListSnapshotsRequest request) {
    Csi.ListSnapshotsResponse.Builder list = Csi.ListSnapshotsResponse.newBuilder();
    String volume = request.getSourceVolumeId();
    if (!request.getSnapshotId().isEmpty()) {
      ClusterApiClient.ifFound(() -> read(request.getSnapshotId()))
          .filter(found -> volume.isEmpty() || volume.equals(found.getSourceVolumeId()))
          .ifPresent(found -> list.addEntries(entry(found)));
    } else if (volume.isEmpty() || CsiNames.isValid(volume)) {
      // The API's filter would leave out the snapshots of an earlier volume of that name.
      list.setNextToken(
          ListPaging.read(
              ALL,
              request.getMaxEntries(),
              request.getStartingToken(),
              path -> {
                SnapshotList page = cluster.get(path, SnapshotList.class);
                for (SnapshotView each : page.snapshots()) {
                  Csi.Snapshot found = snapshot(each);
                  if (volume.isEmpty() || volume.equals(found.getSourceVolumeId())) {
                    list.addEntries(entry(found));
                  }
                }
                return page.next();
              }));
    }
    return list.build();
  }

  Csi.GroupResponse createGroup(Csi.CreateGroupRequest request) {
    if (request.getSourceVolumeIdsList().isEmpty()) {
      throw CsiException.invalid("the request has no source volume ids");
    }
    return group(
        take(
            GROUP,
            request.getName(),
            request.getSourceVolumeIdsList(),
            request.getParametersMap()));
  }

  Csi.GroupResponse getGroup(Csi.GroupRequest request) {
    List<Csi.Snapshot> members = members(request);
    if (members.isEmpty()) {
      throw CsiException.notFound(
          "there is no group snapshot '" + request.getGroupSnapshotId() + "'");
    }
    return group(members);
  }

  Csi.Empty deleteGroup(Csi.GroupRequest request) {
    members(request).forEach(member -> delete(member.getSnapshotId()));
    return IdentityService.EMPTY;
  }

  /** A deletion that was interrupted has left fewer members than the caller names, never others. */
  private List<Csi.Snapshot> members(Csi.GroupRequest request) {
    String id = CsiException.require(request.getGroupSnapshotId(), "group snapshot id");
    List<Csi.Snapshot> members = CsiNames.isValid(id) ? labelled(GROUP, id) : List.of();
    if (request.getSnapshotIdsCount() > 0
        && !request.getSnapshotIdsList().containsAll(ids(members))) {
      throw CsiException.invalid("group snapshot '" + id + "' has other members: " + ids(members));
    }
    return members;
  }

  /** Takes a consistent snapshot of all the volumes, unless an earlier call has done so. */
  private List<Csi.Snapshot> take(
      String label, String requested, List<String> volumes, Map<String, String> parameters) {
    String name = CsiNames.fitted("", CsiException.require(requested, "name"));
    ClassParameters.properties(parameters, List.of());
    Set<String> wanted = new TreeSet<>();
    volumes.forEach(volume -> wanted.add(volume + ":" + name));
    List<Csi.Snapshot> taken = labelled(label, name);
    if (taken.isEmpty()) {
      wanted.forEach(ClusterApiClient::snapshot);
      cluster.post(
          "/v1/snapshots",
          new SnapshotRequest(
              List.copyOf(wanted), ClassParameters.labels(parameters).put(label, name)));
      return wanted.stream().map(this::read).toList();
    }
    if (!ids(taken).equals(wanted)) {
      throw CsiException.exists("the name '" + name + "' is taken by " + ids(taken));
    }
    return taken;
  }

  /**
   * Returns the API's view of a snapshot. Its name there differs from its id once another volume
   * has taken the name of its own, as after a restore from a backup.
   */
  SnapshotView find(String id) {
    String path = ClusterApiClient.snapshot(id);
    String name = id.substring(id.indexOf(':') + 1);
    return ClusterApiClient.ifFound(() -> cluster.get(path + "?sizes=false", SnapshotView.class))
        .or(
            () ->
                Stream.of(NAME, GROUP)
                    .flatMap(label -> views(label, name))
                    .filter(view -> idOf(view).equals(id))
                    .findFirst())
        .orElseThrow(() -> CsiException.notFound("there is no snapshot '" + id + "'"));
  }

  /** Whether a volume has snapshots, schedules took them all, and nobody has published one. */
  boolean areAllDisposable(String volume) {
    List<SnapshotView> all = filtered("volume", volume);
    return !all.isEmpty()
        && all.stream()
            .allMatch(view -> view.schedule() != null && !view.publication().published());
  }

  static String pathOf(SnapshotView view) {
    return "/v1/snapshots/" + view.name();
  }

  private List<Csi.Snapshot> labelled(String label, String value) {
    return views(label, value).map(SnapshotCalls::snapshot).toList();
  }

  private Stream<SnapshotView> views(String label, String value) {
    return filtered("label", label + "=" + value).stream();
  }

  private List<SnapshotView> filtered(String parameter, String value) {
    return cluster
        .list(ALL + AdminClient.parameter(parameter, value), "snapshots", SnapshotList.class)
        .snapshots();
  }

  private Csi.Snapshot read(String id) {
    return snapshot(find(id));
  }

  private void delete(String id) {
    ClusterApiClient.ifFound(() -> cluster.delete(pathOf(find(id))));
  }

  /** Only the names that the driver gave are unique among all volumes that have had one name. */
  private static String idOf(SnapshotView view) {
    return view.labels().containsKey(NAME) || view.labels().containsKey(GROUP)
        ? CsiNames.beforeDeletion(view.name())
        : view.name();
  }

  private static Set<String> ids(List<Csi.Snapshot> snapshots) {
    return snapshots.stream()
        .map(Csi.Snapshot::getSnapshotId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Csi.Snapshot snapshot(SnapshotView view) {
    Instant taken = view.taken();
    return Csi.Snapshot.newBuilder()
        .setSnapshotId(idOf(view))
        .setSourceVolumeId(CsiNames.beforeDeletion(view.volume()))
        .setSizeBytes(view.sizeBytes())
        .setCreationTime(
            Csi.Timestamp.newBuilder().setSeconds(taken.getEpochSecond()).setNanos(taken.getNano()))
        .setReadyToUse(true)
        .setGroupSnapshotId(view.labels().getOrDefault(GROUP, ""))
        .build();
  }

  private static Csi.SnapshotEntry entry(Csi.Snapshot snapshot) {
    return Csi.SnapshotEntry.newBuilder().setSnapshot(snapshot).build();
  }

  private static Csi.GroupResponse group(List<Csi.Snapshot> members) {
    Csi.Snapshot first = members.get(0);
    return Csi.GroupResponse.newBuilder()
        .setGroupSnapshot(
            Csi.GroupSnapshot.newBuilder()
                .setGroupSnapshotId(first.getGroupSnapshotId())
                .addAllSnapshots(members)
                .setCreationTime(first.getCreationTime())
                .setReadyToUse(true))
        .build();
  }
}
