package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.grpc.Status;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.CsiNames;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.deploy.csi.wire.VolumeUse;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.api.volumes.QuotaView;
import io.sandrift.volume.api.volumes.RelativesView;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeDefaultsView;
import io.sandrift.volume.api.volumes.VolumeList;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.lineage.ReplicaChange;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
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
    PropertyValues properties =
        ClassParameters.properties(request.getParametersMap(), VolumeProperties.ALL)
            .with(
                ClassParameters.properties(
                    request.getAttributesMap(), VolumeProperties.CHANGEABLE));
    Csi.VolumeContentSource source = request.getVolumeContentSource();
    String from =
        source.hasSnapshot()
            ? source.getSnapshot().getSnapshotId()
            : source.getVolume().getVolumeId();
    VolumeView existing = ClusterApiClient.ifFound(() -> find(id)).orElse(null);
    String originName = null;
    long sizeBytes;
    if (existing == null) {
      if (!properties.has(VolumeProperties.CACHE_MODE)) {
        // Write-back caching is safe, because Linux hosts send flushes.
        properties =
            properties.with(
                VolumeProperties.CACHE_MODE, TextNode.valueOf(CacheMode.WRITE_BACK.word()));
      }
      long least = isXfs ? VolumeSizing.MIN_XFS_BYTES : 0;
      if (source.hasSnapshot()) {
        SnapshotView origin = snapshots.find(from);
        originName = origin.name();
        least = origin.sizeBytes();
      } else if (request.hasVolumeContentSource()) {
        VolumeView origin = find(from);
        originName = origin.name();
        least = origin.sizeBytes();
      } else {
        requireFreeSpace();
      }
      sizeBytes = VolumeSizing.choose(request.getCapacityRange(), least);
    } else if (VolumeSizing.fits(request.getCapacityRange(), existing.sizeBytes())
        && CsiNames.beforeDeletion(Objects.requireNonNullElse(existing.from(), ""))
            .equals(CsiNames.beforeDeletion(from))) {
      // The server compares the other properties.
      sizeBytes = existing.sizeBytes();
      if (!from.isEmpty()) {
        originName = existing.from();
      }
    } else {
      throw CsiException.exists("volume '" + id + "' exists with another size or source");
    }
    VolumeRequest body =
        new VolumeRequest(
            id,
            properties.with(VolumeProperties.SIZE, sizeBytes),
            ClassParameters.labels(request.getParametersMap()),
            /* open= */ false,
            originName,
            /* independent= */ false,
            /* acceptLoss= */ false);
    Csi.Volume.Builder volume =
        volume(logWarnings(cluster.post("/v1/volumes", body, VolumeView.class)));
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
    VolumeView volume = cluster.get(path, VolumeView.class);
    if (volume.sizeBytes() < request.getCapacityRange().getRequiredBytes()) {
      volume =
          cluster.put(
              path + "/properties",
              VolumeChangeRequest.of(
                  VolumeProperties.SIZE, VolumeSizing.choose(request.getCapacityRange(), 0)),
              VolumeView.class);
      logWarnings(volume);
    }
    return Csi.ExpandVolumeResponse.newBuilder()
        .setCapacityBytes(volume.sizeBytes())
        .setNodeExpansionRequired(true)
        .build();
  }

  /** CSI has no field for a warning, such as that of partitions that outgrow the disks. */
  private static VolumeView logWarnings(VolumeView volume) {
    for (String warning : volume.warnings()) {
      LOG.warn("volume '{}': {}", volume.name(), warning);
    }
    return volume;
  }

  private static boolean differs(JsonNode asked, @Nullable String present) {
    return !asked.isMissingNode() && !asked.asText().equalsIgnoreCase(present);
  }

  Csi.Empty modify(Csi.ModifyVolumeRequest request) {
    String path = ClusterApiClient.volume(request.getVolumeId());
    VolumeView volume = cluster.get(path, VolumeView.class);
    PropertyValues changes =
        ClassParameters.properties(request.getAttributesMap(), VolumeProperties.CHANGEABLE);
    PropertiesView before = volume.properties();
    RelativesView relatives = volume.family().relatives();
    ReplicaChange change =
        new ReplicaChange(
            before.replicas(),
            before.minInSync(),
            changes.get(VolumeProperties.REPLICAS).asInt(before.replicas()),
            changes.get(VolumeProperties.MIN_IN_SYNC).asInt(before.minInSync()));
    boolean changesShared =
        differs(changes.get(VolumeProperties.DISK_CLASS), before.diskClass())
            || differs(changes.get(VolumeProperties.COMPRESSION), before.compression());
    // A claim may change only its own volume, not the clones that share its replicas. Only the
    // server knows which volume is the oldest.
    if (relatives != null
        && (changesShared
            || change.judge(() -> false, () -> true) != ReplicaChange.Verdict.ALLOWED)) {
      throw CsiException.invalid(
          "volume '"
              + request.getVolumeId()
              + "' shares its copies with "
              + AnswerJson.write(relatives)
              + "; change them all with 'sandrift volume set'");
    }
    if (!changes.isEmpty()) {
      cluster.put(path + "/properties", VolumeChangeRequest.of(changes));
    }
    return IdentityService.EMPTY;
  }

  Csi.ValidateResponse validate(Csi.ValidateRequest request) {
    CsiException.require(request.getVolumeId(), "volume id");
    requireSome(request.getVolumeCapabilitiesList());
    find(request.getVolumeId());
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
    return entry(find(request.getVolumeId()));
  }

  Csi.ListVolumesResponse list(Csi.ListVolumesRequest request) {
    Csi.ListVolumesResponse.Builder list = Csi.ListVolumesResponse.newBuilder();
    String next =
        ListPaging.read(
            "/v1/volumes?sort=name",
            request.getMaxEntries(),
            request.getStartingToken(),
            path -> {
              VolumeList page = cluster.get(path, VolumeList.class);
              page.volumes().forEach(volume -> list.addEntries(entry(volume)));
              return page.next();
            });
    return list.setNextToken(next).build();
  }

  Csi.GetCapacityResponse capacity(Csi.GetCapacityRequest request) {
    PropertyValues asked =
        ClassParameters.properties(request.getParametersMap(), VolumeProperties.ALL);
    int replicas =
        asked.has(VolumeProperties.REPLICAS)
            ? asked.get(VolumeProperties.REPLICAS).asInt()
            : cluster.get("/v1/volume-defaults", VolumeDefaultsView.class).replicas();
    String diskClass = asked.get(VolumeProperties.DISK_CLASS).asText().toLowerCase(Locale.ROOT);
    QuotaView space =
        cluster.get(diskClass.isEmpty() ? "/v1/quota" : "/v1/quota?classes=true", QuotaView.class);
    Map<String, Long> byClass = space.freeBytesByClass();
    long inClass =
        byClass == null || byClass.isEmpty()
            ? space.freeBytes()
            : byClass.getOrDefault(diskClass, 0L);
    long free = Math.min(space.freeBytes(), inClass) / Math.max(1, replicas);
    QuotaView.Bound bound = space.bound();
    if (bound != null && bound.quotaBytes() != 0) {
      free = Math.min(free, Math.max(0, bound.quotaBytes() - bound.usedBytes()));
    }
    return Csi.GetCapacityResponse.newBuilder().setAvailableCapacity(free).build();
  }

  /**
   * Refuses a new volume in a full cluster, where it could be created but not written. Clones are
   * exempt, since they can still be read.
   */
  private void requireFreeSpace() {
    if (cluster.get("/v1/quota", QuotaView.class).full()) {
      throw new CsiException(
          Status.Code.RESOURCE_EXHAUSTED,
          "the Sandrift cluster is full; delete claims or snapshots, or add space (see 'sandrift cluster capacity'). The claim is then bound by itself");
    }
  }

  private Csi.VolumeEntry entry(VolumeView volume) {
    return Csi.VolumeEntry.newBuilder()
        .setVolume(volume(volume))
        .setStatus(
            Csi.VolumeStatus.newBuilder()
                .addAllPublishedNodeIds(
                    attachments.hostsOf(volume.name()).stream()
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

  private static Csi.Volume.Builder volume(VolumeView volume) {
    return Csi.Volume.newBuilder().setVolumeId(volume.name()).setCapacityBytes(volume.sizeBytes());
  }

  private VolumeView find(String id) {
    return cluster.get(ClusterApiClient.volume(id), VolumeView.class);
  }
}
