package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.ClassLimitsView;
import io.sandrift.volume.api.volumes.LimitsView;
import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.api.volumes.TrafficView;
import io.sandrift.volume.api.volumes.VolumeLimitsView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.cli.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Formats the IOPS and bandwidth limits of volumes and service classes, and a volume's current I/O,
 * as tables.
 */
final class LimitViews {

  private LimitViews() {}

  static TextTable ofVolume(VolumeLimitsView volume) {
    TextTable pairs = TextTable.ofPairs().row("Volume", volume.volume());
    for (VolumeProperty property : VolumeProperties.LIMITS) {
      pairs.row(
          property.title(),
          inForce(property, volume.limits(), volume.own(), volume.serviceClass()));
    }
    VolumeLimitsView.Temporary temporary = volume.temporary();
    if (temporary != null) {
      pairs.row(
          "Temporary limit",
          "%d IOPS, so that %s gets its minimum"
              .formatted(
                  temporary.maxIops(),
                  Objects.requireNonNullElse(temporary.protects(), "another volume")));
    }
    return addUse(pairs, volume.use());
  }

  /** Adds a volume's use and the limits that are set, if the server reports them. */
  static void addTo(TextTable pairs, VolumeView volume) {
    LimitsView limits = volume.features().limits();
    if (limits == null) {
      return;
    }
    PropertiesView own = volume.properties();
    for (VolumeProperty property : VolumeProperties.LIMITS) {
      if (isSet(property, limits)) {
        pairs.row(property.title(), inForce(property, limits, own.ownLimits(), own.serviceClass()));
      }
    }
    addUse(pairs, Objects.requireNonNullElse(volume.features().use(), TrafficView.NONE));
  }

  private static String inForce(
      VolumeProperty property, LimitsView limits, LimitsView own, String serviceClass) {
    boolean isInherited = isSet(property, limits) && !isSet(property, own);
    return limits.shown(property) + (isInherited ? " (from class " + serviceClass + ")" : "");
  }

  private static TextTable addUse(TextTable pairs, TrafficView use) {
    double waiting = use.limitedShare();
    return pairs.row(
        "I/O now",
        use(use) + (waiting > 0 ? ", " + percent(waiting) + " of it waiting for the limit" : ""));
  }

  static TextTable ofClasses(List<ClassLimitsView> classes) {
    TextTable table =
        TextTable.headed(cells("CLASS", property -> property.title().toUpperCase(Locale.ROOT)));
    for (ClassLimitsView each : classes) {
      table.row(cells(each.serviceClass(), each.limits()::shown));
    }
    return table;
  }

  static String use(TrafficView use) {
    return String.format(
        Locale.ROOT,
        "%d IOPS, %s/s, latency %.2f ms",
        use.iops(),
        new ByteSize(use.bytesPerSecond()),
        use.latencyMicros() / 1000.0);
  }

  static String percent(double share) {
    return Math.round(100 * share) + " %";
  }

  private static String[] cells(String first, Function<VolumeProperty, String> cell) {
    return Stream.concat(Stream.of(first), VolumeProperties.LIMITS.stream().map(cell))
        .toArray(String[]::new);
  }

  private static boolean isSet(VolumeProperty property, LimitsView limits) {
    return !limits.shown(property).equals(property.byDefault());
  }
}
