package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.cli.TextTable;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Formats the IOPS and bandwidth limits of volumes and service classes, and a volume's current I/O,
 * as tables.
 */
final class LimitViews {

  private LimitViews() {}

  static TextTable ofVolume(JsonNode volume) {
    return addRows(
        TextTable.ofPairs().row("Volume", volume.path("volume").asText()),
        volume,
        volume.path("own"),
        property -> true);
  }

  /** Adds a volume's use and the limits that are set, if the server reports them. */
  static void addTo(TextTable pairs, JsonNode volume) {
    if (volume.has("limits")) {
      addRows(pairs, volume, volume, property -> isSet(property, volume.path("limits")));
    }
  }

  private static TextTable addRows(
      TextTable pairs, JsonNode volume, JsonNode own, Predicate<VolumeProperty> isShown) {
    JsonNode limits = volume.path("limits");
    for (VolumeProperty property : VolumeProperties.LIMITS.stream().filter(isShown).toList()) {
      boolean isInherited = isSet(property, limits) && !isSet(property, own);
      pairs.row(
          property.title(),
          shown(property, limits)
              + (isInherited ? " (from class " + volume.path("serviceClass").asText() + ")" : ""));
    }
    if (volume.has("temporary")) {
      pairs.row(
          "Temporary limit",
          "%d IOPS, so that %s gets its minimum"
              .formatted(
                  volume.at("/temporary/maxIops").asInt(),
                  volume.at("/temporary/protects").asText("another volume")));
    }
    JsonNode waiting = volume.at("/use/limitedShare");
    return pairs.row(
        "I/O now",
        use(volume.path("use"))
            + (waiting.asDouble() > 0
                ? ", " + percent(waiting) + " of it waiting for the limit"
                : ""));
  }

  static TextTable ofClasses(Iterable<JsonNode> classes) {
    TextTable table =
        TextTable.headed(cells("CLASS", property -> property.title().toUpperCase(Locale.ROOT)));
    for (JsonNode each : classes) {
      table.row(
          cells(
              each.path("serviceClass").asText(),
              property -> shown(property, each.path("limits"))));
    }
    return table;
  }

  static String use(JsonNode use) {
    return String.format(
        Locale.ROOT,
        "%d IOPS, %s/s, latency %.2f ms",
        use.path("iops").asLong(),
        new ByteSize(use.path("bytesPerSecond").asLong()),
        use.path("latencyMicros").asDouble() / 1000);
  }

  static String percent(JsonNode share) {
    return Math.round(100 * share.asDouble()) + " %";
  }

  private static String[] cells(String first, Function<VolumeProperty, String> cell) {
    return Stream.concat(Stream.of(first), VolumeProperties.LIMITS.stream().map(cell))
        .toArray(String[]::new);
  }

  private static boolean isSet(VolumeProperty property, JsonNode limits) {
    return !shown(property, limits).equals(property.byDefault());
  }

  private static String shown(VolumeProperty property, JsonNode limits) {
    return property.format(limits.path(property.field()));
  }
}
