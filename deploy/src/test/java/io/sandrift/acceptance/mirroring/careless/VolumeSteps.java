package io.sandrift.acceptance.mirroring.careless;

import java.util.List;

/** What the administrator and the hosts do to volumes, at either site. */
final class VolumeSteps {
  static final String SMALL = "--size 1MiB --partitions 1";

  private final TwoSites sites;
  private final Console console;
  private final Dice dice;

  VolumeSteps(TwoSites sites, Console console, Dice dice) {
    this.sites = sites;
    this.console = console;
    this.dice = dice;
  }

  List<Step> all() {
    String chap = "--user " + Hosts.CHAP_USER;
    return List.of(
        onVolume(14, Command.WRITE + " %s"),
        new Step(4, () -> create(dice.active().site(), dice.volumeName(), anyLabel())),
        onVolume(
            4,
            "volume delete %s --yes --force",
            "volume delete %s --yes --force --now",
            "volume delete %s --yes --keep-snapshots"),
        new Step(2, this::deleteAndCreateAgain),
        new Step(2, this::undelete),
        new Step(1, () -> console.run(dice.site(), "trash empty --yes")),
        new Step(3, () -> runOnVolume("volume rename %s " + dice.volumeName())),
        new Step(1, this::swapNames),
        onVolume(1, "volume resize %s --size +1MiB"),
        onVolume(
            5, "volume label %s tier=gold", "volume label %s tier=silver", "volume label %s tier-"),
        onVolume(3, "volume protect %s", "volume protect %s", "volume unprotect %s"),
        onVolume(2, "volume set %s --multipath", "volume set %s --no-multipath"),
        onVolume(1, "volume limit %s --max-iops 5000", "volume limit %s --clear"),
        onVolume(
            5,
            "access open %s",
            "access close %s",
            "access close %s",
            "access allow %s --initiator " + Hosts.APPLICATION,
            "access forget %s --initiator " + Hosts.APPLICATION,
            "access deny %s --initiator " + Hosts.OUTSIDER,
            "access chap %s " + chap + " --secret-file " + sites.hosts.secretFile(),
            "access chap %s " + chap + " --remove"),
        onVolume(2, "attachment create %s host1", "attachment delete %s host1"),
        onVolume(2, "snapshot create %s:monday", "snapshot create %s:friday"),
        onSnapshot(2, "snapshot rollback %s --yes", "snapshot rollback %s --yes --no-keep"),
        onSnapshot(2, "snapshot delete %s --yes", "snapshot delete %s --yes --force"),
        onSnapshot(1, "snapshot publish %s"),
        new Step(2, this::cloneSnapshot),
        onVolume(2, Command.BEGIN_IMPORT + " %s", "volume import %s --give-up"));
  }

  private Step onVolume(int weight, String... formats) {
    return new Step(weight, () -> runOnVolume(dice.oneOf(formats)));
  }

  private void runOnVolume(String format) throws Exception {
    MirrorStatus mirror = dice.active();
    console.run(mirror.site(), format.replace("%s", dice.volumeOf(mirror)));
  }

  private Step onSnapshot(int weight, String... formats) {
    return new Step(
        weight,
        () -> {
          Site site = dice.site();
          console.run(site, dice.oneOf(formats).replace("%s", dice.snapshotAt(site)));
        });
  }

  private String anyLabel() {
    return dice.maybe(70, "--label " + dice.any(Dice.LABELS));
  }

  /** Creates a volume with data, either for all hosts or for one. */
  void create(Site site, String name, String options) throws Exception {
    boolean isOpen = dice.chance(65);
    String line = "volume create %s %s %s %s";
    if (console.run(site, line.formatted(name, SMALL, options, isOpen ? "--open" : ""))) {
      if (!isOpen) {
        console.run(site, "access allow " + name + " --initiator " + Hosts.APPLICATION);
      }
      console.run(site, Command.WRITE + " " + name);
    }
  }

  private void deleteAndCreateAgain() throws Exception {
    MirrorStatus mirror = dice.active();
    String name = dice.volumeOf(mirror);
    console.run(mirror.site(), "volume delete " + name + " --yes --force");
    if (dice.chance(50)) {
      console.syncAll();
    }
    create(mirror.site(), name, mirror.label().isEmpty() ? "" : "--label " + mirror.label());
    if (mirror.label().isEmpty()) {
      console.run(mirror.site(), "mirror set " + mirror.name() + " --add " + name);
    }
  }

  private void undelete() throws Exception {
    Site site = dice.site();
    String name =
        dice.anyName(site.trash().stream().map(its -> its.path("name").asText()).toList());
    console.run(site, "volume restore " + name + dice.maybe(30, " --as " + dice.volumeName()));
  }

  private void swapNames() throws Exception {
    MirrorStatus mirror = dice.active();
    String one = dice.volumeOf(mirror);
    String other = dice.volumeAt(mirror.site());
    if (!one.equals(other) && console.run(mirror.site(), "volume rename " + one + " swapped")) {
      console.run(mirror.site(), "volume rename " + other + " " + one);
      console.run(mirror.site(), "volume rename swapped " + other);
    }
  }

  private void cloneSnapshot() throws Exception {
    Site site = dice.site();
    console.run(
        site,
        "volume create %s --from %s %s"
            .formatted(dice.volumeName(), dice.snapshotAt(site), anyLabel()));
  }
}
