package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyFields;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Creates a volume, which needs {@code sizeBytes}, or a clone, which needs {@code from}.
 *
 * @param open whether everybody may mount it; else whom its access list lets in. Left out, the
 *     setting access.open decides
 * @param from makes it a clone of this snapshot, or of this volume as it is now, with that size and
 *     those properties unless told otherwise. A repeat succeeds even if the origin is deleted. If
 *     the origin isn't open to everybody, the clone is closed, and only an admin may ask for open
 * @param independent with from: the servers copy the data, so the clone shares nothing, and may
 *     have other replicas, partitions and stripe units
 * @param acceptLoss with from: needed if that is damaged
 */
public record VolumeRequest(
    @Schema(ref = "VolumeName") String name,
    @PropertyFields(PropertyFields.Choice.ALL) PropertyValues properties,
    @Schema(ref = "Labels") JsonNode labels,
    @Nullable Boolean open,
    @Schema(example = "db:monday") @Nullable String from,
    boolean independent,
    boolean acceptLoss)
    implements ApiRequest {

  /** An empty volume without labels. */
  public static VolumeRequest of(String name, PropertyValues properties) {
    return new VolumeRequest(name, properties, MissingNode.getInstance(), null, null, false, false);
  }

  /** A copy of the properties and labels, in the form that the catalog reads. */
  public ObjectNode spec() {
    return properties.json(labels);
  }
}
