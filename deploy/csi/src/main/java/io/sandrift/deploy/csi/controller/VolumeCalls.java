package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.CsiNames;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.deploy.csi.wire.VolumeUse;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.lineage.ReplicaChange;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the CSI calls that create, list, expand, modify and delete volumes. */
final class VolumeCalls {

  private static final Logger LOG = LoggerFactory.getLogger(VolumeCalls.class);

  private final ClusterApiClient cluster;
  private final SnapshotCalls snapshots;
  private final AttachmentCalls attachments;
  private final String prefix;

  VolumeCalls(
      ClusterApiClient cluster,
      SnapshotCalls snapshots,
      AttachmentCalls attachments,
      String prefix) {
    this.cluster = cluster;
    this.snapshots = snapshots;
    this.attachments = attachments;
    this.prefix = prefix;
  }

  String idOf(Csi.CreateVolumeRequest request) {
    return CsiNames.fitted(prefix, CsiException.require(request.getName(), "name"));
  }

  Csi.CreateVolumeResponse create(Csi.CreateVolumeRequest request) {
    String id = idOf(request);
    boolean isXfs =
        uses(request.getVolumeCapabilitiesList()).stream()
            .anyMatch(use -> use.fileSystem().equals("xfs"));
    ObjectNode body = ClassParameters.properties(request.getParametersMap(), VolumeProperties.ALL);
    body.setAll(
        ClassParameters.properties(request.getAttributesMap(), VolumeProperties.CHANGEABLE));
    body.put("name", id)
        .put("open", false)
        .set("labels", ClassParameters.labels(request.getParametersMap()));
    Csi.VolumeContentSource source = request.getVolumeContentSource();
    String from =
        source.hasSnapshot()
            ? source.getSnapshot().getSnapshotId()
            : source.getVolume().getVolumeId();
    JsonNode existing =
        ClusterApiClient.ifFound(() -> cluster.get(ClusterApiClient.volume(id))).orElse(null);
    if (existing == null) {
      if (!body.has(CacheMode.FIELD)) {
        // Write-back caching is safe, because Linux hosts send flushes.
        body.put(CacheMode.FIELD, CacheMode.WRITE_BACK.word());
      }
      long least = isXfs ? VolumeSizing.MIN_XFS_BYTES : 0;
      if (request.hasVolumeContentSource()) {
        JsonNode origin =
            source.hasSnapshot()
                ? snapshots.find(from)
                : cluster.get(ClusterApiClient.volume(from));
        body.set("from", origin.path("name"));
        least = size(origin);
      } else {
        requireFreeSpace();
      }
      body.put("sizeBytes", VolumeSizing.choose(request.getCapacityRange(), least));
    } else if (VolumeSizing.fits(request.getCapacityRange(), size(existing))
        && CsiNames.beforeDeletion(existing.path("from").asText())
            .equals(CsiNames.beforeDeletion(from))) {
      // The server compares the other properties.
      body.put("sizeBytes", size(existing));
      if (!from.isEmpty()) {
        body.set("from", existing.path("from"));
      }
    } else {
      throw CsiException.exists("volume '" + id + "' exists with another size or source");
    }
    Csi.Volume.Builder volume = volume(logWarnings(cluster.post("/v1/volumes", body)));
    return Csi.CreateVolumeResponse.newBuilder()
        .setVolume(from.isEmpty() ? volume : volume.setContentSource(source))
        .build();
  }

  /**
   * Deletes a volume; the server refuses if it is attached or in use. If it has only scheduled
   * snapshots, they are deleted with it, because Kubernetes would never delete them.
   */
  Csi.Empty delete(Csi.VolumeRequest request) {
    ClusterApiClient.ifFound(
        () ->
            cluster.delete(
                ClusterApiClient.volume(request.getVolumeId())
                    + (snapshots.areAllDisposable(request.getVolumeId())
                        ? "?withSnapshots=true"
                        : "?keepSnapshots=true")));
    return IdentityService.EMPTY;
  }

  Csi.ExpandVolumeResponse expand(Csi.ExpandVolumeRequest request) {
    String path = ClusterApiClient.volume(request.getVolumeId());
    if (!request.hasCapacityRange()) {
      throw CsiException.invalid("the request has no capacity range");
    }
    JsonNode volume = cluster.get(path);
    if (size(volume) < request.getCapacityRange().getRequiredBytes()) {
      volume =
          cluster.put(
              path + "/size",
              Json.MAPPER
                  .createObjectNode()
                  .put("sizeBytes", VolumeSizing.choose(request.getCapacityRange(), 0)));
      logWarnings(volume);
    }
    return Csi.ExpandVolumeResponse.newBuilder()
        .setCapacityBytes(size(volume))
        .setNodeExpansionRequired(true)
        .build();
  }

  /** CSI has no field for a warning, such as that of partitions that outgrow the disks. */
  private static JsonNode logWarnings(JsonNode volume) {
    for (JsonNode warning : volume.path("warnings")) {
      LOG.warn("volume '{}': {}", volume.path("name").asText(), warning.asText());
    }
    return volume;
  }

  Csi.Empty modify(Csi.ModifyVolumeRequest request) {
    String path = ClusterApiClient.volume(request.getVolumeId());
    JsonNode volume = cluster.get(path);
    ObjectNode changes =
        ClassParameters.properties(request.getAttributesMap(), VolumeProperties.CHANGEABLE);
    ObjectNode after = volume.<ObjectNode>deepCopy().setAll(changes);
    ReplicaChange change =
        new ReplicaChange(
            volume.path("replicas").asInt(),
            volume.path("minInSync").asInt(),
            after.path("replicas").asInt(),
            after.path("minInSync").asInt());
    boolean movesRelatives =
        !volume.path("relatives").isEmpty()
            && !after
                .path("diskClass")
                .asText()
                .equalsIgnoreCase(volume.path("diskClass").asText());
    // A claim may change only its own volume, not the clones that share its replicas. Only the
    // server knows which volume is the oldest.
    if (movesRelatives
        || change.judge(volume.path("relatives")::isEmpty, () -> true)
            != ReplicaChange.Verdict.ALLOWED) {
      throw CsiException.invalid(
          "volume '"
              + request.getVolumeId()
              + "' shares its copies with "
              + volume.path("relatives")
              + "; change them all with 'sandrift volume set'");
    }
    if (!changes.isEmpty()) {
      cluster.put(path + "/properties", changes);
    }
    return IdentityService.EMPTY;
  }

  Csi.ValidateResponse validate(Csi.ValidateRequest request) {
    CsiException.require(request.getVolumeId(), "volume id");
    requireSome(request.getVolumeCapabilitiesList());
    cluster.get(ClusterApiClient.volume(request.getVolumeId()));
    try {
      uses(request.getVolumeCapabilitiesList());
    } catch (CsiException unsupported) {
      return Csi.ValidateResponse.newBuilder().setMessage(unsupported.getMessage()).build();
    }
    return Csi.ValidateResponse.newBuilder()
        .setConfirmed(
            Csi.Confirmed.newBuilder()
                .addAllVolumeCapabilities(request.getVolumeCapabilitiesList()))
        .build();
  }

  Csi.VolumeEntry get(Csi.VolumeRequest request) {
    return entry(cluster.get(ClusterApiClient.volume(request.getVolumeId())));
  }

  Csi.ListVolumesResponse list(Csi.ListVolumesRequest request) {
    Csi.ListVolumesResponse.Builder list = Csi.ListVolumesResponse.newBuilder();
    String next =
        ListPaging.read(
            cluster,
            "/v1/volumes?sort=name",
            "volumes",
            request.getMaxEntries(),
            request.getStartingToken(),
            volume -> list.addEntries(entry(volume)));
    return list.setNextToken(next).build();
  }

  Csi.GetCapacityResponse capacity(Csi.GetCapacityRequest request) {
    JsonNode asked = ClassParameters.properties(request.getParametersMap(), VolumeProperties.ALL);
    int replicas =
        (asked.has("replicas") ? asked : cluster.get("/v1/volume-defaults"))
            .path("replicas")
            .asInt();
    String diskClass = asked.path("diskClass").asText().toLowerCase(Locale.ROOT);
    JsonNode space = diskClass.isEmpty() ? cluster.get("/v1/quota") : freeSpaceByClass();
    long all = space.path("freeBytes").asLong();
    JsonNode byClass = space.path("freeBytesByClass");
    long inClass = byClass.isEmpty() ? all : byClass.path(diskClass).asLong();
    long free = Math.min(all, inClass) / Math.max(1, replicas);
    long quota = space.path("quotaBytes").asLong();
    return Csi.GetCapacityResponse.newBuilder()
        .setAvailableCapacity(
            quota == 0
                ? free
                : Math.min(free, Math.max(0, quota - space.path("usedBytes").asLong())))
        .build();
  }

  /** Servers of 0.3 refuse the parameter, and know only the whole cluster's free space. */
  private JsonNode freeSpaceByClass() {
    try {
      return cluster.get("/v1/quota?classes=true");
    } catch (CsiException refusal) {
      if (refusal.code() != Status.Code.INVALID_ARGUMENT) {
        throw refusal;
      }
      return cluster.get("/v1/quota");
    }
  }

  /**
   * Refuses a new volume in a full cluster, where it could be created but not written. Clones are
   * exempt, since they can still be read.
   */
  private void requireFreeSpace() {
    if (cluster.get("/v1/quota").path("full").asBoolean()) {
      throw new CsiException(
          Status.Code.RESOURCE_EXHAUSTED,
          "the Sandrift cluster is full; delete claims or snapshots, or add space (see 'sandrift cluster capacity'). The claim is then bound by itself");
    }
  }

  private Csi.VolumeEntry entry(JsonNode volume) {
    return Csi.VolumeEntry.newBuilder()
        .setVolume(volume(volume))
        .setStatus(
            Csi.VolumeStatus.newBuilder()
                .addAllPublishedNodeIds(
                    attachments.hostsOf(volume.path("name").asText()).stream()
                        .map(IdentityService::nodeId)
                        .toList()))
        .build();
  }

  private static List<VolumeUse> uses(List<Csi.VolumeCapability> capabilities) {
    requireSome(capabilities);
    return capabilities.stream().map(VolumeUse::of).toList();
  }

  private static void requireSome(List<Csi.VolumeCapability> capabilities) {
    if (capabilities.isEmpty()) {
      throw CsiException.invalid("the request has no volume capabilities");
    }
  }

  private static Csi.Volume.Builder volume(JsonNode volume) {
    return Csi.Volume.newBuilder()
        .setVolumeId(volume.path("name").asText())
        .setCapacityBytes(size(volume));
  }

  private static long size(JsonNode volume) {
    return volume.path("sizeBytes").asLong();
  }
}
