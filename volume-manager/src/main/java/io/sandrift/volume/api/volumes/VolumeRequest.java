package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyFields;
import io.sandrift.volume.api.PropertyValues;
import org.jspecify.annotations.Nullable;

/** Creates a volume, which needs {@code sizeBytes}, or a clone, which needs {@code from}. */
public record VolumeRequest(
    String name,
    @PropertyFields(PropertyFields.Choice.ALL) PropertyValues properties,
    JsonNode labels,
    @Nullable Boolean open,
    @Nullable String from,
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
