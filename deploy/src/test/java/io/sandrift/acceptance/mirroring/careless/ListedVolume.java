package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;

/** A volume as its site lists it. */
record ListedVolume(Site site, JsonNode json) {

  String name() {
    return json.path("name").asText();
  }

  String id() {
    return json.path("id").asText();
  }

  String target() {
    return json.path("target").asText();
  }

  /** False for a standby, and during an import. */
  boolean isOpen() {
    return !json.has("import");
  }

  boolean isMultipath() {
    return json.path("multipath").asBoolean();
  }

  boolean isProtected() {
    return json.path("protected").asBoolean();
  }

  /**
   * @param label as KEY=VALUE
   */
  boolean hasLabel(String label) {
    String key = label.substring(0, label.indexOf('='));
    return label.equals(key + "=" + json.path("labels").path(key).asText());
  }

  JsonNode accessList() throws Exception {
    return site.call("GET", "volumes/" + name() + "/access", null)
        .orElseGet(Json.MAPPER::createObjectNode);
  }

  @Override
  public String toString() {
    return name() + " at " + site;
  }
}
