package io.sandrift.volume.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeProperty;
import java.util.List;

/**
 * The properties of a volume that a request names, unchecked. {@link VolumeProperties} declares and
 * checks them, so a new property needs no change of any request. Immutable.
 */
public final class PropertyValues {

  public static final PropertyValues NONE =
      new PropertyValues(JsonNodeFactory.instance.objectNode());

  private final ObjectNode values;

  private PropertyValues(ObjectNode values) {
    this.values = values;
  }

  /** Takes these properties from an object that may have other fields too. */
  public static PropertyValues of(List<VolumeProperty> properties, ObjectNode object) {
    return new PropertyValues(
        object.deepCopy().retain(properties.stream().map(VolumeProperty::field).toList()));
  }

  /** Whether the property is named, and isn't null. */
  public boolean has(VolumeProperty property) {
    return values.hasNonNull(property.field());
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  /** A missing node if the property isn't named. */
  public JsonNode get(VolumeProperty property) {
    return values.path(property.field());
  }

  public PropertyValues with(VolumeProperty property, JsonNode value) {
    return new PropertyValues(json().set(property.field(), value));
  }

  public PropertyValues with(VolumeProperty property, long value) {
    return with(property, LongNode.valueOf(value));
  }

  /** These values, overridden by others. */
  public PropertyValues with(PropertyValues others) {
    return new PropertyValues(json().setAll(others.values));
  }

  /** A copy, in the form that {@link VolumeProperties} reads. */
  public ObjectNode json() {
    return values.deepCopy();
  }

  /** As {@link #json()}, with labels unless those are a missing node. */
  public ObjectNode json(JsonNode labels) {
    return labels.isMissingNode() ? json() : json().set(Labels.FIELD, labels);
  }
}
