package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.mirroring.RunJournal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What happens to the sites themselves: time passes, the link fails, disks fill, images return. */
final class Disasters {
  /** The volume that takes a site's free space. */
  static final String FILLER = "filler";

  private static final List<Integer> HOURS = List.of(1, 1, 2, 25, 25, 50, 8 * 24);

  private final TwoSites sites;
  private final Console console;
  private final Dice dice;
  private final RunJournal journal;
  private final Intentions intentions;
  private final List<KeptDataRule> keptData;
  private final Map<Site, Integer> lastStampInImage = new HashMap<>();

  Disasters(
      TwoSites sites,
      Console console,
      Dice dice,
      RunJournal journal,
      Intentions intentions,
      List<KeptDataRule> keptData) {
    this.sites = sites;
    this.console = console;
    this.dice = dice;
    this.journal = journal;
    this.intentions = intentions;
    this.keptData = keptData;
  }

  List<Step> all() {
    return List.of(
        new Step(7, () -> letPass(Duration.ofHours(dice.any(HOURS)))),
        new Step(2, this::cutLink),
        new Step(2, () -> fill(dice.standby().site())),
        new Step(2, () -> takeImage(dice.site())),
        new Step(2, () -> restoreImage(dice.active().site())),
        new Step(2, this::loseCopiedWrites));
  }

  /** Draws the settings that decide who may log in, for the site's next start. */
  void drawSettings(Site site) {
    String isOpen = Boolean.toString(dice.chance(30));
    boolean hasChap = dice.chance(15);
    site.set("SANDRIFT_ACCESS_OPEN", isOpen);
    site.set("SANDRIFT_CHAP_USER", hasChap ? Hosts.CHAP_USER : "");
    site.set("SANDRIFT_CHAP_SECRET_FILE", hasChap ? sites.hosts.secretFile().toString() : "");
    journal.note("%s gets access.open %s, and chap.user %s".formatted(site, isOpen, hasChap));
  }

  void letPass(Duration time) throws Exception {
    boolean wasCut = sites.cutSince().isPresent();
    // No point may arrive unseen, or it would count for the wrong hour.
    sites.cutLink();
    for (KeptDataRule rule : keptData) {
      rule.check();
    }
    if (dice.chance(20)) {
      drawSettings(dice.site());
    }
    journal.countFault("TIME", time.toHours() + " hours pass");
    sites.letPass(time);
    if (!wasCut) {
      sites.repairLink();
    }
  }

  private void cutLink() {
    journal.countFault("LINK_CUT", "both ways");
    sites.cutLink();
  }

  void maybeRepairLink() {
    if (dice.chance(25) && sites.cutSince().isPresent()) {
      journal.note("the link is repaired");
      sites.repairLink();
    }
  }

  private void fill(Site site) throws Exception {
    console.run(
        site,
        "volume create %s --size %dMiB --partitions 1".formatted(FILLER, 2 * Site.CAPACITY_MIB));
    Optional<ListedVolume> filler = site.volume(FILLER);
    if (filler.isPresent()) {
      int freeMib = dice.any(List.of(0, 3, 6));
      sites.hosts.fill(filler.get(), freeMib);
      journal.countFault("FULL_DISK", site + " keeps " + freeMib + " MiB");
    }
  }

  /** Returns whether the site had one. */
  static boolean deleteFiller(Site site, Console console) throws Exception {
    return site.volume(FILLER).isPresent()
        && console.run(site, "volume delete " + FILLER + " --yes --force --now");
  }

  void takeImage(Site site) throws Exception {
    site.takeImage();
    lastStampInImage.put(site, sites.hosts.lastStamp());
    journal.note("an image of " + site + " is taken");
  }

  /** Leaves the standby with writes that the source no longer has. */
  private void loseCopiedWrites() throws Exception {
    MirrorStatus mirror = dice.active();
    if (dice.chance(50)) {
      takeImage(mirror.site());
    }
    do {
      console.run(mirror.site(), Command.WRITE + " " + dice.volumeOf(mirror));
      console.syncAll();
    } while (dice.chance(50));
    restoreImage(mirror.site());
  }

  private void restoreImage(Site site) throws Exception {
    for (KeptDataRule rule : keptData) {
      rule.check();
      rule.noteRestore(site, lastStampInImage.get(site) + 1, sites.hosts.lastStamp());
    }
    Console.Effect restored = intentions.beforeRestore(site);
    journal.countFault("OLD_IMAGE", site.name());
    site.restoreImage();
    sites.awaitVolumes(site);
    restored.apply();
  }
}
