package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A standby's record, with a clock and the snapshots that its points would have. */
final class ModelStandby {

  private static final String ID = "0123abcd";

  Instant now = Instant.parse("2027-01-02T12:00:00Z");
  Mirror mirror;
  final Set<String> protectedNames = new HashSet<>();

  private final Map<String, VolumeId> keys = new HashMap<>();
  private final Map<String, Set<VolumeId>> snapshots = new HashMap<>();
  private final Map<String, String> renamed = new HashMap<>();
  private List<Appearance> appearances = List.of();

  ModelStandby(Duration interval) {
    mirror =
        Mirror.create(
            ID,
            "shop",
            "east",
            new MirrorSettings(interval.toSeconds(), ""),
            SiteRole.following(SiteRole.FIRST),
            now);
  }

  VolumeId key(String volume) {
    return keys.computeIfAbsent(volume, any -> VolumeId.random());
  }

  /** From the next point on, the source has another name. */
  void rename(String volume, String name) {
    renamed.put(volume, name);
  }

  /** A new point arrives after this time, and its name is returned. */
  String receive(Duration after, String... volumes) {
    return receive(after, false, volumes);
  }

  String receive(Duration after, boolean isRewound, String... volumes) {
    now = now.plus(after);
    List<RecoveryPoint.Part> parts =
        Stream.of(volumes).map(volume -> new RecoveryPoint.Part(key(volume), 0)).toList();
    RecoveryPoint point = new RecoveryPoint(Names.newPoint(ID, now), now, parts);
    for (VolumeId key : point.keys()) {
      Mirror seen = mirror;
      if (seen.volume(key).isEmpty()) {
        mirror = seen.change(draft -> draft.addInactive(MirroredVolume.of(key, key), seen));
      }
    }
    snapshots.put(point.name(), new HashSet<>(point.keys()));
    arrive(
        point,
        isRewound,
        Stream.of(volumes)
            .map(
                volume ->
                    new Appearance(
                        key(volume),
                        new VolumeName(renamed.getOrDefault(volume, volume)),
                        Map.of(),
                        protectedNames.contains(volume)))
            .toList());
    return point.name();
  }

  /** A round finds that nothing has changed. */
  void idle(Duration after) {
    now = now.plus(after);
    arrive(mirror.newestPoint().orElseThrow().currentAt(now), false, appearances);
  }

  private void arrive(RecoveryPoint point, boolean isRewound, List<Appearance> present) {
    Set<VolumeId> protectedKeys =
        protectedNames.stream().map(this::key).collect(Collectors.toSet());
    mirror =
        new Arrival(
                point, isRewound, Map.of(), present, appearances, protectedKeys, contents(), now)
            .applyTo(mirror);
    appearances = present;
  }

  /** One point arrives each hour. */
  void receiveHourly(int hours, String... volumes) {
    for (int hour = 0; hour < hours; hour++) {
      receive(Duration.ofHours(1), volumes);
    }
  }

  void keepFor(Duration time) {
    mirror = mirror.change(draft -> draft.retention = draft.retention.keeping(time.toSeconds()));
  }

  void deleteSnapshot(String point, String volume) {
    snapshots.get(point).remove(key(volume));
  }

  PointContents contents() {
    return new PointContents(snapshots);
  }

  List<String> kept() {
    return mirror.kept().stream().map(KeptPoint::name).toList();
  }

  boolean hasExpired(String volume) {
    return DepartureRules.hasExpired(mirror, mirror.volume(key(volume)).orElseThrow())
        && kept().stream().noneMatch(point -> contents().of(point).contains(key(volume)));
  }
}
