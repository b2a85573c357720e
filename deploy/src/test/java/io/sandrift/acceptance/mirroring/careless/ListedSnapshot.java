package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;

/** A snapshot as its site lists it. */
record ListedSnapshot(JsonNode json) {

  /** As VOLUME:NAME, in the form that commands take. */
  String fullName() {
    return json.path("reservedName").asText(json.path("name").asText());
  }

  String volume() {
    return fullName().substring(0, fullName().indexOf(':'));
  }

  /** For a recovery point's snapshot, this is the point's name. */
  String name() {
    return fullName().substring(fullName().indexOf(':') + 1);
  }

  /** Differs between any two snapshots of a site, even if one has replaced the other. */
  String identity() {
    return fullName() + json.path("lineage") + json.path("number") + json.path("taken");
  }
}
