package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.catalog.VolumeProperty;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the parameters of storage classes and attribute classes. Their names are the API's fields.
 */
final class ClassParameters {

  /** The sidecars add parameters with this prefix. */
  private static final String RESERVED = "csi.storage.k8s.io/";

  private static final Map<String, String> LABELS =
      Map.of(
          RESERVED + "pvc/name",
          "claim",
          RESERVED + "pvc/namespace",
          "namespace",
          RESERVED + "volumesnapshot/name",
          "snapshot",
          RESERVED + "volumesnapshot/namespace",
          "namespace",
          RESERVED + "volumegroupsnapshot/namespace",
          "namespace");

  private ClassParameters() {}

  static String label(String name) {
    return IdentityService.DRIVER + "/" + name;
  }

  /**
   * @param allowed the properties that may be given
   * @throws CsiException if a parameter is unknown, or its value can't be read
   */
  static PropertyValues properties(Map<String, String> parameters, List<VolumeProperty> allowed) {
    Map<String, VolumeProperty> known = new TreeMap<>();
    allowed.forEach(property -> known.put(property.field(), property));
    known.remove("sizeBytes");
    ObjectNode properties = Json.MAPPER.createObjectNode();
    parameters.forEach(
        (name, text) -> {
          if (!name.startsWith(RESERVED)) {
            VolumeProperty property = known.get(name);
            if (property == null) {
              throw CsiException.invalid(
                  "parameter '"
                      + name
                      + "' is unknown here; "
                      + (known.isEmpty()
                          ? "this class takes none"
                          : "the class may have " + String.join(", ", known.keySet())));
            }
            properties.set(name, value(property, text.strip()));
          }
        });
    return PropertyValues.of(allowed, properties);
  }

  /** The labels that tell an administrator whose volume or snapshot it is. */
  static ObjectNode labels(Map<String, String> parameters) {
    ObjectNode labels = Json.MAPPER.createObjectNode();
    LABELS.forEach(
        (parameter, name) -> {
          if (parameters.containsKey(parameter)) {
            labels.put(label(name), parameters.get(parameter));
          }
        });
    return labels;
  }

  private static JsonNode value(VolumeProperty property, String text) {
    if (property.isSwitch() && !text.matches("(?i)true|false")) {
      throw CsiException.invalid(
          "parameter " + property.field() + " is '" + text + "', and neither true nor false");
    }
    try {
      return property.parse(text);
    } catch (IllegalArgumentException e) {
      throw CsiException.invalid("parameter " + property.field() + ": " + e.getMessage());
    }
  }
}
