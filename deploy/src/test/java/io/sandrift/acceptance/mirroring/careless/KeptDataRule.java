package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.mirroring.RunJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Rule 1, for one site: data that it held as a standby are in an open volume, a snapshot or the
 * trash for the promised time, unless its own administrator has explicitly deleted them.
 */
final class KeptDataRule implements Console.Observer {
  /** A volume may be between two states, such as closed and open. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Site site;
  private final TwoSites sites;
  private final RunJournal journal;
  private final Violations violations;
  private final Holdings holdings;
  private final Promises promises;
  private final Set<Promise> counted = new HashSet<>();

  KeptDataRule(Site site, TwoSites sites, RunJournal journal, Violations violations) {
    this.site = site;
    this.sites = sites;
    this.journal = journal;
    this.violations = violations;
    holdings = new Holdings(site, sites.hosts);
    promises = new Promises(site, holdings);
  }

  void check() throws Exception {
    if (!Deadline.isMet(TIMEOUT, () -> broken().isEmpty())) {
      for (Promise promise : broken()) {
        violations.add(
            "rule 1, " + promise.kind().description,
            "%s no longer has it at %s: %s".formatted(site, sites.now(), promise));
        promises.abandon(promise);
      }
    }
  }

  /** A full site may refuse to clone snapshots, and is judged once it has free space again. */
  private List<Promise> broken() throws Exception {
    List<Promise> all = promises.update(sites.now());
    List<ListedSnapshot> snapshots = site.snapshots();
    List<Promise> broken = new ArrayList<>();
    for (Promise promise : all) {
      if (promise.kind() != Promise.Kind.NEWEST_POINT && counted.add(promise)) {
        journal.note(site + " promises " + promise);
      }
      if (!holdings.hasAnyOf(promise.stamps(), snapshots)) {
        broken.add(promise);
      }
    }
    boolean isFull = site.volume(Disasters.FILLER).isPresent();
    return isFull && !holdings.hasReadAll(snapshots) ? List.of() : broken;
  }

  /** Restores the trash, and reads everything again. */
  void checkByReading() throws Exception {
    int restored = 0;
    for (JsonNode volume : site.trash()) {
      String path = "trash/" + volume.path("id").asText() + "/restore";
      site.call("POST", path, Map.of("as", "restored-" + ++restored));
    }
    holdings.forget();
    check();
  }

  @Override
  public Console.Effect before(Command command) throws Exception {
    if (command.site() != site) {
      return Console.Effect.NONE;
    }
    promises.update(sites.now());
    Predicate<Promise> isWaived = waivedBy(command);
    return () -> {
      promises.update(sites.now());
      promises.waive(isWaived);
    };
  }

  private Predicate<Promise> waivedBy(Command command) throws Exception {
    if (command.replacesData() || command.is("volume delete")) {
      String id = command.volume().map(ListedVolume::id).orElse("");
      boolean erasesSnapshots = command.is("volume delete") && !command.has("--keep-snapshots");
      return promise ->
          promise.volumeId().equals(id) && (erasesSnapshots || promise.kind().isVolumesContent());
    }
    if (command.is("trash empty")) {
      List<String> ids =
          site.trash().stream()
              .filter(
                  volume -> List.of("", volume.path("name").asText()).contains(command.subject()))
              .map(volume -> volume.path("id").asText())
              .toList();
      return promise -> ids.contains(promise.volumeId());
    }
    if (command.is("snapshot delete")) {
      return inSnapshots(snapshot -> snapshot.fullName().equals(command.subject()));
    }
    if (command.is("mirror prune") || command.has("--delete-points")) {
      List<String> points = deletedPoints(command);
      return inSnapshots(snapshot -> points.contains(snapshot.name()));
    }
    return promise -> false;
  }

  private List<String> deletedPoints(Command command) throws Exception {
    List<String> points =
        site.status(command.subject()).map(MirrorStatus::points).orElse(List.of());
    return command.is("mirror prune") && !points.isEmpty()
        ? points.subList(0, command.value("--through").map(points::indexOf).orElse(0) + 1)
        : points;
  }

  /** A snapshot that can't be read may have any of the promised data. */
  private Predicate<Promise> inSnapshots(Predicate<ListedSnapshot> which) throws Exception {
    Set<Integer> stamps = new HashSet<>();
    for (ListedSnapshot snapshot : site.snapshots().stream().filter(which).toList()) {
      Optional<Integer> stamp = holdings.read(snapshot);
      if (stamp.isEmpty()) {
        return promise -> true;
      }
      stamps.add(stamp.get());
    }
    return promise -> !Collections.disjoint(promise.stamps(), stamps);
  }

  /** Notes that a site has returned to an image, which lacks the stamps of this range. */
  void noteRestore(Site restored, int firstLost, int lastLost) {
    if (restored == site) {
      promises.waiveAll();
      holdings.forget();
    } else {
      promises.noteLossAtSource(stamp -> stamp >= firstLost && stamp <= lastLost);
    }
  }
}
