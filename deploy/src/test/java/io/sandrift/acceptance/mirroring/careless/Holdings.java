package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds out which stamps one site can give to a host. It reads each snapshot once, by a clone. */
final class Holdings {
  private final Site site;
  private final Hosts hosts;
  private final Map<String, Integer> stampsOfSnapshots = new HashMap<>();

  /** By volume id. Nothing in the trash can be read, so this stands in until it is restored. */
  private final Map<String, Set<Integer>> lastSeen = new HashMap<>();

  private int clones;

  Holdings(Site site, Hosts hosts) {
    this.site = site;
    this.hosts = hosts;
  }

  /** Returns nothing if the snapshot is gone, or if the site is too full for a clone. */
  Optional<Integer> read(ListedSnapshot snapshot) throws Exception {
    if (!stampsOfSnapshots.containsKey(snapshot.identity())) {
      String name = "reader-" + ++clones;
      Optional<JsonNode> clone =
          site.call("POST", "volumes", Map.of("name", name, "from", snapshot.fullName()));
      if (clone.isPresent()) {
        hosts
            .read(new ListedVolume(site, clone.get()))
            .ifPresent(stamp -> stampsOfSnapshots.put(snapshot.identity(), stamp));
        site.call("DELETE", "volumes/" + name + "?force=true&now=true", null);
      }
    }
    return Optional.ofNullable(stampsOfSnapshots.get(snapshot.identity()));
  }

  /** Returns a recovery point's stamps by volume id, or nothing if one can't be read. */
  Optional<Map<String, Integer>> readPoint(String point) throws Exception {
    Map<String, String> ids = new HashMap<>();
    site.volumes().forEach(volume -> ids.put(volume.name(), volume.id()));
    Map<String, Integer> stamps = new HashMap<>();
    for (ListedSnapshot snapshot : site.snapshots()) {
      if (snapshot.name().equals(point)) {
        Optional<Integer> stamp = read(snapshot);
        String id = ids.get(snapshot.volume());
        if (stamp.isEmpty() || id == null) {
          return Optional.empty();
        }
        stamps.put(id, stamp.get());
        lastSeen.computeIfAbsent(id, any -> new HashSet<>()).add(stamp.get());
      }
    }
    return Optional.of(stamps);
  }

  /** Whether a snapshot, an open volume or the trash has one of these stamps. */
  boolean hasAnyOf(Set<Integer> stamps, List<ListedSnapshot> snapshots) throws Exception {
    if (snapshots.stream()
        .map(snapshot -> stampsOfSnapshots.getOrDefault(snapshot.identity(), -1))
        .anyMatch(stamps::contains)) {
      return true;
    }
    for (ListedSnapshot snapshot : snapshots) {
      if (read(snapshot).filter(stamps::contains).isPresent()) {
        return true;
      }
    }
    for (ListedVolume volume : site.volumes()) {
      if (hosts.read(volume).filter(stamps::contains).isPresent()) {
        return true;
      }
    }
    return site.trash().stream()
        .map(volume -> lastSeen.getOrDefault(volume.path("id").asText(), Set.of()))
        .anyMatch(seen -> !Collections.disjoint(seen, stamps));
  }

  boolean hasReadAll(List<ListedSnapshot> snapshots) {
    return snapshots.stream()
        .map(ListedSnapshot::identity)
        .allMatch(stampsOfSnapshots::containsKey);
  }

  /** From now on, only what is read again counts. */
  void forget() {
    stampsOfSnapshots.clear();
    lastSeen.clear();
  }
}
