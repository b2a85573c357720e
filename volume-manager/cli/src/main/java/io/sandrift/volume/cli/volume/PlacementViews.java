package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.api.volumes.VolumeView.Place;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Adds the rows to a volume's table that show on which servers, disks and disk classes its replicas
 * are.
 */
final class PlacementViews {
  private PlacementViews() {}

  static void addTo(TextTable pairs, VolumeView volume) {
    List<Place> all = volume.places();
    Map<String, List<Place>> byClass = new TreeMap<>(DiskClass.FASTEST_FIRST);
    for (Place place : all) {
      byClass
          .computeIfAbsent(
              Objects.requireNonNullElse(place.diskClass(), ""), any -> new ArrayList<>())
          .add(place);
    }
    long copies = sum(all, Place::copies);
    byClass.forEach(
        (name, its) -> {
          String share = "%d of %d partition copies".formatted(sum(its, Place::copies), copies);
          if (name.isEmpty()) {
            pairs.row("On unknown disks", share + ", at " + names(its));
          } else {
            pairs.row(
                "On " + name,
                "%s, %s, at %s"
                    .formatted(
                        share,
                        new ByteSize(
                            sum(its, place -> Objects.requireNonNullElse(place.usedBytes(), 0L))),
                        names(its)));
          }
        });
    List<Place> strays =
        all.stream().filter(its -> Boolean.TRUE.equals(its.outsideClass())).toList();
    if (!strays.isEmpty()) {
      pairs.row(
          "Outside its class",
          "%d of %d partition copies; in the mode 'full', the planner moves them once %s has free space"
              .formatted(sum(strays, Place::copies), copies, volume.properties().diskClass()));
    }
    List<Place> aside = all.stream().filter(its -> its.aside() > 0).toList();
    if (!aside.isEmpty()) {
      pairs.row(
          "Set aside",
          "%d of %d partition copies, at %s; 'sandrift balance status' says why"
              .formatted(sum(aside, Place::aside), copies, names(aside)));
    }
  }

  private static long sum(List<Place> places, ToLongFunction<Place> field) {
    return places.stream().mapToLong(field).sum();
  }

  private static String names(List<Place> places) {
    return Words.listed(
        places.stream()
            .map(place -> place.server() + (place.disk() == null ? "" : ":" + place.disk()))
            .toList());
  }
}
