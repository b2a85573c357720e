package io.sandrift.acceptance.mirroring.careless;

import java.util.List;

/** What the administrator does to mirrors and pairs, at either site. */
final class MirrorSteps {
  private final TwoSites sites;
  private final Console console;
  private final Dice dice;

  MirrorSteps(TwoSites sites, Console console, Dice dice) {
    this.sites = sites;
    this.console = console;
    this.dice = dice;
  }

  List<Step> all() {
    return List.of(
        new Step(3, this::create),
        atActive(3, "mirror set MIRROR --add ANY", "mirror set MIRROR --remove VOLUME"),
        atActive(1, "mirror set MIRROR --every 10s", "mirror set MIRROR --every 24h"),
        atStandby(2, "mirror set MIRROR --keep 1h", "mirror set MIRROR --keep 7d"),
        new Step(3, this::moveVolume),
        new Step(2, this::deleteAllVolumes),
        new Step(1, this::overwriteAndDelete),
        atActive(1, "mirror sync MIRROR --no-wait"),
        atStandby(1, "mirror test MIRROR", "mirror test MIRROR --point POINT"),
        atStandby(1, "mirror verify MIRROR --no-wait"),
        atStandby(1, "mirror adopt MIRROR --yes --no-wait"),
        atActive(2, "mirror demote MIRROR", "mirror demote MIRROR --force --yes"),
        new Step(3, this::switchOver),
        atStandby(
            3,
            "mirror promote MIRROR --no-wait",
            "mirror promote MIRROR --force --yes",
            "mirror promote MIRROR --force --yes --point POINT"),
        atStandby(2, "mirror release MIRROR", "mirror release MIRROR ANY"),
        atStandby(2, "mirror prune MIRROR --yes", "mirror prune MIRROR --through POINT --yes"),
        atActive(1, "mirror delete MIRROR --yes"),
        atStandby(
            1,
            "mirror delete MIRROR --yes",
            "mirror delete MIRROR --yes --force",
            "mirror delete MIRROR --yes --force --delete-points"),
        atStandby(
            1,
            "mirror limit PAIR --quota 3MiB",
            "mirror limit PAIR --rate 80Mbit/s",
            "mirror limit PAIR --quota none --rate none"),
        atStandby(1, "mirror unpair PAIR", "mirror unpair PAIR --force"),
        new Step(1, () -> console.pair(dice.site(), dice.chance(80))));
  }

  private Step atActive(int weight, String... lines) {
    return new Step(weight, () -> run(dice.active(), dice.oneOf(lines)));
  }

  private Step atStandby(int weight, String... lines) {
    return new Step(weight, () -> run(dice.standby(), dice.oneOf(lines)));
  }

  private boolean run(MirrorStatus mirror, String line) throws Exception {
    return console.run(
        mirror.site(),
        line.replace("MIRROR", mirror.name())
            .replace("PAIR", sites.other(mirror.site()).name())
            .replace("POINT", dice.anyName(mirror.points()))
            .replace("VOLUME", dice.volumeOf(mirror))
            .replace("ANY", dice.volumeAt(mirror.site())));
  }

  private void create() throws Exception {
    Site site = dice.site();
    String label = dice.chance(15) ? "tier=mistyped" : dice.any(Dice.LABELS);
    create(site, dice.mirrorName(), dice.chance(50) ? dice.volumeAt(site) : "--label " + label);
  }

  void create(Site site, String name, String selection) throws Exception {
    console.run(
        site,
        "mirror create %s %s --to %s --every %s --no-wait"
            .formatted(name, selection, sites.other(site), dice.oneOf("10s", "1h", "24h")));
  }

  private void moveVolume() throws Exception {
    MirrorStatus from = dice.active();
    MirrorStatus to = dice.mirror(each -> each.isActive() && !each.name().equals(from.name()));
    String volume = dice.volumeOf(from);
    run(
        from,
        from.label().isEmpty()
            ? "mirror set MIRROR --remove " + volume
            : "volume label " + volume + " tier-");
    if (dice.chance(50)) {
      console.syncAll();
    }
    run(
        to,
        to.label().isEmpty()
            ? "mirror set MIRROR --add " + volume
            : "volume label " + volume + " " + to.label());
  }

  /** An intruder deletes the volumes, all at once or one in each recovery point. */
  private void deleteAllVolumes() throws Exception {
    MirrorStatus mirror = dice.active();
    boolean isSlow = dice.chance(40);
    for (String volume : mirror.volumes()) {
      run(mirror, "volume unprotect " + volume);
      run(mirror, "volume delete " + volume + " --yes --force --now");
      if (isSlow) {
        console.syncAll();
      }
    }
  }

  /** Ransomware overwrites the volumes, lets the standby copy them, and ends the mirror. */
  private void overwriteAndDelete() throws Exception {
    MirrorStatus mirror = dice.active();
    for (String volume : mirror.volumes()) {
      run(mirror, Command.WRITE + " " + volume);
    }
    console.syncAll();
    run(mirror, "mirror delete MIRROR --yes");
  }

  private void switchOver() throws Exception {
    MirrorStatus mirror = dice.active();
    if (run(mirror, "mirror demote MIRROR --force")) {
      console.run(sites.other(mirror.site()), "mirror promote " + mirror.name() + " --no-wait");
    }
  }
}
