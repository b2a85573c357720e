package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds the rows to a volume's table that show on which servers, disks and disk classes its replicas
 * are.
 */
final class PlacementViews {
  private PlacementViews() {}

  static void addTo(TextTable pairs, JsonNode volume) {
    List<JsonNode> all = new ArrayList<>();
    volume.path("places").forEach(all::add);
    Map<String, List<JsonNode>> byClass = new TreeMap<>(DiskClass.FASTEST_FIRST);
    for (JsonNode place : all) {
      byClass
          .computeIfAbsent(place.path("diskClass").asText(), any -> new ArrayList<>())
          .add(place);
    }
    long copies = sum(all, "copies");
    byClass.forEach(
        (name, its) -> {
          String share = "%d of %d partition copies".formatted(sum(its, "copies"), copies);
          if (name.isEmpty()) {
            pairs.row("On unknown disks", share + ", at " + names(its));
          } else {
            pairs.row(
                "On " + name,
                "%s, %s, at %s".formatted(share, new ByteSize(sum(its, "usedBytes")), names(its)));
          }
        });
    List<JsonNode> strays =
        all.stream().filter(its -> its.path("outsideClass").asBoolean()).toList();
    if (!strays.isEmpty()) {
      pairs.row(
          "Outside its class",
          "%d of %d partition copies; in the mode 'full', the planner moves them once %s has free space"
              .formatted(sum(strays, "copies"), copies, volume.path("diskClass").asText()));
    }
    List<JsonNode> aside = all.stream().filter(its -> its.path("aside").asLong() > 0).toList();
    if (!aside.isEmpty()) {
      pairs.row(
          "Set aside",
          "%d of %d partition copies, at %s; 'sandrift balance status' says why"
              .formatted(sum(aside, "aside"), copies, names(aside)));
    }
  }

  private static long sum(List<JsonNode> places, String field) {
    return places.stream().mapToLong(place -> place.path(field).asLong()).sum();
  }

  private static String names(List<JsonNode> places) {
    return Words.listed(
        places.stream()
            .map(
                place ->
                    place.path("server").asText()
                        + (place.has("disk") ? ":" + place.path("disk").asText() : ""))
            .toList());
  }
}
