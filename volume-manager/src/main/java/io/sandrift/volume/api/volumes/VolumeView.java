package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A volume, with its properties, its usage and its redundancy.
 *
 * @param allocatedBytes what all copies take; 0 if that is counted with a relative
 * @param compressed null if no copy has compressed data, or that is counted with a relative
 * @param target its iSCSI name
 * @param localShare the fraction of its I/O that is served without forwarding
 * @param deleted only in the trash
 * @param from what it was made from, by the name that this had then
 * @param missing why the usage of some servers isn't counted
 * @param dataBytes what one copy takes
 * @param servers how many partitions each server leads
 * @param redundancy null while the answering server has no partition map of it
 * @param places only in the answer to a request for this one volume
 */
@AnswerOf({
  "POST /v1/volumes",
  "GET /v1/volumes/{name}",
  "PATCH /v1/volumes/{name}",
  "PUT /v1/volumes/{name}/properties",
  "PUT /v1/volumes/{name}/size",
  "PUT /v1/volumes/{name}/labels",
  "PUT /v1/volumes/{name}/name",
  "PUT /v1/volumes/{name}/protection",
  "DELETE /v1/volumes/{name}/protection",
  "POST /v1/trash/{volume}/restore"
})
public record VolumeView(
    String name,
    String id,
    @JsonUnwrapped PropertiesView properties,
    Map<String, String> labels,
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
    List<String> urls,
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
   * @param branch changes with each rollback
   * @param origin only for a linked clone
   * @param countedAt the relative with which its space is counted; null if that is the volume
   *     itself
   */
  public record Family(
      String lineage,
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
   * @param importMark only while an import or a mirror keeps it closed to hosts
   * @param copy only while an independent clone is being copied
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
