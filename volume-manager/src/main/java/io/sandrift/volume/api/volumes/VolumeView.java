package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.Schema;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A volume, with its properties, its usage and its redundancy.
 *
 * @param allocatedBytes what it takes on all servers, all copies together, with snapshots and
 *     relatives
 * @param compressed the compressed data of all copies; absent if there are none, or if they are
 *     counted with a relative
 * @param target the target's iSCSI name. It differs from the volume's name after a rename, or if a
 *     renamed volume has that target
 * @param isProtected whether deletion and rollback are refused
 * @param online whether initiators can mount it at this server, and all its data can be reached
 * @param sessions sessions that have it mounted, at all servers
 * @param localShare of those sessions' requests, the share that found their bytes at their
 *     session's server, 0 to 1
 * @param deleted only for a deleted volume that was asked for by its reserved name
 * @param from the snapshot or volume that it was made from, by the name of that time
 * @param missing which servers gave no answer, so that the figures lack theirs
 * @param dataBytes what one copy takes; an estimate while copies are missing or being freed
 * @param servers how many partitions each server leads
 * @param redundancy how safe a volume's data are; left out until the volume is open at this server
 * @param places where the copies of its partitions lie; only when one volume is shown
 * @param warnings of space that is overcommitted or running out; only after a creation, or a change
 *     of size or replicas
 */
public record VolumeView(
    @Schema(ref = "VolumeName") String name,
    @Schema(format = "uuid") String id,
    @JsonUnwrapped PropertiesView properties,
    @Schema(ref = "Labels") Map<String, String> labels,
    long allocatedBytes,
    @Nullable Compressed compressed,
    Instant created,
    String target,
    @JsonProperty("protected") boolean isProtected,
    int lun,
    boolean online,
    int sessions,
    @Nullable Double localShare,
    @Nullable Instant deleted,
    @Nullable String from,
    @Nullable String missing,
    @Schema(example = "iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0") List<String> urls,
    @Nullable Long dataBytes,
    @Nullable Map<String, Integer> servers,
    @Nullable RedundancyView redundancy,
    @JsonUnwrapped Family family,
    @JsonUnwrapped Features features,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Place> places,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {

  /**
   * The compressed data of all copies.
   *
   * @param plainBytes what they would take without compression
   * @param storedBytes what they take; part of {@code allocatedBytes}
   */
  public record Compressed(long plainBytes, long storedBytes) {}

  /**
   * A volume's snapshots, and the volumes that it shares data with.
   *
   * @param lineage the same for a volume, its clones and theirs
   * @param snapshots how many it has
   * @param branch changes with each rollback; 0 for a volume that is no clone and was never rolled
   *     back
   * @param origin the snapshot that it was cloned from
   * @param countedAt the relative whose allocatedBytes and dataBytes include this volume; its own
   *     are 0, so that sums are right; null if that is the volume itself
   * @param relatives the other volumes of its lineage, if there are any. They share space,
   *     partitions and replicas
   */
  public record Family(
      @Schema(format = "uuid") String lineage,
      int snapshots,
      @Nullable Long branch,
      @Nullable Origin origin,
      @Nullable String countedAt,
      @Nullable RelativesView relatives) {}

  /**
   * The snapshot that a clone began with.
   *
   * @param name null if the snapshot is deleted
   */
  public record Origin(long number, @Nullable String name) {}

  /**
   * What QoS, mirroring, imports, cloning and recovery say about a volume.
   *
   * @param limits those in force, including the ones of its service class
   * @param mirror the mirror that it belongs to, or has left
   * @param importMark only while an import or a mirror keeps it closed to hosts
   * @param copy while an independent clone is being copied; it has no target until then
   * @param damaged whether it may have lost data
   */
  public record Features(
      @Nullable LimitsView limits,
      @Nullable TrafficView use,
      @Nullable Membership mirror,
      @JsonProperty("import") @Nullable ImportView importMark,
      @Nullable OperationView copy,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean damaged) {}

  /**
   * The mirror that a volume belongs to, or has left.
   *
   * @param pair the other site's name
   * @param departed whether the volume has left the mirror, and is still closed
   */
  public record Membership(String name, String pair, OpenEnum<MirrorRole> role, boolean departed) {}

  /**
   * The partition copies on one disk, or those of a server whose disks aren't known.
   *
   * @param aside how many of them the planner has taken out of the in-sync set
   * @param disk absent if the server doesn't tell
   * @param outsideClass whether the volume asks for another class of disk
   */
  public record Place(
      String server,
      int copies,
      long aside,
      @Nullable String disk,
      @Nullable Long usedBytes,
      @Nullable String diskClass,
      @Nullable Boolean outsideClass) {}

  public long sizeBytes() {
    return properties.sizeBytes();
  }
}
