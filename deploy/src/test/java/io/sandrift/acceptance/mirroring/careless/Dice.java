package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.load.json.Json;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Draws the sites, mirrors and volumes for the steps. Names are few, so that they often collide.
 */
final class Dice {
  static final List<String> LABELS = List.of("tier=gold", "tier=silver");

  private static final List<String> VOLUMES = List.of("db", "log", "a", "b", "c", "d", "e", "f");
  private static final List<String> MIRRORS = List.of("shop", "mail", "wiki");

  private final TwoSites sites;
  private final Random random;

  Dice(TwoSites sites, Random random) {
    this.sites = sites;
    this.random = random;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  String oneOf(String... all) {
    return any(List.of(all));
  }

  /** Returns the text, or an empty one. */
  String maybe(int percent, String text) {
    return chance(percent) ? text : "";
  }

  /** Returns a name that nothing has if the list is empty, since mistakes belong to the search. */
  String anyName(List<String> names) {
    int draw = random.nextInt(Integer.MAX_VALUE);
    return names.isEmpty() ? "missing" : names.get(draw % names.size());
  }

  Site site() {
    return any(sites.both());
  }

  String volumeName() {
    return any(VOLUMES);
  }

  String mirrorName() {
    return any(MIRRORS);
  }

  /** Usually a mirror at its active site, but sometimes at the wrong one. */
  MirrorStatus active() throws Exception {
    return mirror(MirrorStatus::isActive);
  }

  MirrorStatus standby() throws Exception {
    return mirror(mirror -> !mirror.isActive());
  }

  MirrorStatus mirror(Predicate<MirrorStatus> isUsual) throws Exception {
    List<MirrorStatus> all = sites.mirrors();
    List<MirrorStatus> usual = all.stream().filter(isUsual).toList();
    if (all.isEmpty()) {
      return new MirrorStatus(site(), Json.MAPPER.createObjectNode().put("name", mirrorName()));
    }
    return any(chance(80) && !usual.isEmpty() ? usual : all);
  }

  /** Usually one of the mirror's volumes, and otherwise any volume of its site. */
  String volumeOf(MirrorStatus mirror) throws Exception {
    return chance(75) && !mirror.volumes().isEmpty()
        ? anyName(mirror.volumes())
        : volumeAt(mirror.site());
  }

  String volumeAt(Site site) throws Exception {
    return anyName(
        site.volumes().stream()
            .map(ListedVolume::name)
            .filter(name -> !name.equals(Disasters.FILLER))
            .toList());
  }

  String snapshotAt(Site site) throws Exception {
    return anyName(site.snapshots().stream().map(ListedSnapshot::fullName).toList());
  }
}
