package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What one site says about a mirror. */
record MirrorStatus(Site site, JsonNode json) {

  String name() {
    return json.path("name").asText();
  }

  boolean isOk() {
    return json.path("state").asText().equals("ok");
  }

  boolean isActive() {
    return json.path("role").asText().equals("active");
  }

  boolean isStandby() {
    return json.path("role").asText().equals("standby");
  }

  String cause() {
    return json.path("cause").asText();
  }

  String advice() {
    return json.path("advice").asText();
  }

  /** Empty if the volumes were named. */
  String label() {
    return json.path("label").asText();
  }

  Duration interval() {
    return Duration.ofSeconds(json.path("intervalSeconds").asLong());
  }

  Duration keepTime() {
    return Duration.ofSeconds(json.path("keepSeconds").asLong(Duration.ofDays(1).toSeconds()));
  }

  Optional<Instant> syncedAt() {
    return Optional.ofNullable(json.path("syncedAt").textValue()).map(Instant::parse);
  }

  List<String> volumes() {
    List<String> names = new ArrayList<>();
    json.path("volumes").forEach(name -> names.add(name.asText()));
    return names;
  }

  /** The names of the recovery points, oldest first. */
  List<String> points() {
    return json.path("points").findValuesAsText("name");
  }

  @Override
  public String toString() {
    return "%s at %s is %s, %s %s, with %s and %d points: %s"
        .formatted(
            name(),
            site,
            json.path("role").asText(),
            json.path("state").asText(),
            cause(),
            volumes(),
            points().size(),
            advice());
  }
}
