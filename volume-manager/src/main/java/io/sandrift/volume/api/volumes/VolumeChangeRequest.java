package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyFields;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.Schema;
import io.sandrift.volume.catalog.VolumeProperty;

/** Changes at least one property or label of a volume. What is left out stays. */
public record VolumeChangeRequest(
    @PropertyFields(PropertyFields.Choice.CHANGEABLE) PropertyValues properties,
    @Schema(ref = "LabelChanges") JsonNode labels)
    implements ApiRequest {

  public static VolumeChangeRequest of(PropertyValues properties) {
    return new VolumeChangeRequest(properties, MissingNode.getInstance());
  }

  public static VolumeChangeRequest of(VolumeProperty property, long value) {
    return of(PropertyValues.NONE.with(property, value));
  }
}
