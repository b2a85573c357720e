package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.mirroring.MirrorRole;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift mirror demote}, which closes a mirror's volumes at this site: before
 * a switch-over, or after the other site has taken over by force.
 */
@Command(
    name = "demote",
    description = {
      "Close a mirror's volumes to hosts here, so that the other site can take over without loss.",
      "",
      "Detach the hosts first. After a failover, this makes the old site a standby. Writes that the other site lacks then remain as snapshots named diverged-TIME."
    },
    footer = {"  sandrift mirror demote shop", "  sandrift mirror demote --all"})
final class MirrorDemoteCommand implements Runnable {

  @Mixin private MirrorSelection selection = new MirrorSelection();

  @Option(
      names = "--force",
      description =
          "Cut off hosts that still have the volumes. They lose what they haven't written.")
  private boolean isForced;

  @Mixin private Consent.Always consent = new Consent.Always();

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    List<MirrorView> before = selection.mirrors(shared, api, MirrorDemoteCommand::needsDemotion);
    confirm(before.stream().filter(MirrorDemoteCommand::hasWonSplitBrain).toList());
    Set<String> unchanged =
        before.stream()
            .filter(mirror -> mirror.role().is(MirrorRole.STANDBY))
            .map(MirrorView::name)
            .collect(Collectors.toSet());
    selection.change(
        shared,
        before.stream().map(MirrorView::name).toList(),
        name -> api.demote(name, isForced),
        mirror ->
            unchanged.contains(mirror.name())
                ? "Mirror '%s' is a standby here already, so nothing was changed."
                    .formatted(mirror.name())
                : outcome(mirror),
        (mirror, argument) -> unchanged.contains(mirror.name()) ? "" : nextStep(mirror, argument));
  }

  private static boolean hasWonSplitBrain(MirrorView mirror) {
    Long other = mirror.peerEpoch();
    return mirror.hasSplitBrain() && other != null && mirror.epoch() > other;
  }

  private void confirm(List<MirrorView> mirrors) {
    for (MirrorView mirror : mirrors) {
      shared.note(
          "Warning: this is %1$s, which took mirror '%2$s' over last, and probably runs its hosts. To end the split brain, demote %3$s instead. To keep the data of %3$s, first run 'sandrift mirror promote %2$s --force' there."
              .formatted(MirrorWords.site(mirror), mirror.name(), mirror.pair()));
    }
    if (!mirrors.isEmpty()) {
      consent.require(
          () -> "Close the volumes at %s anyway?".formatted(MirrorWords.site(mirrors.get(0))));
    }
  }

  private static boolean needsDemotion(MirrorView mirror) {
    return !mirror.role().is(MirrorRole.STANDBY) && !mirror.role().is(MirrorRole.DEMOTED);
  }

  private static String outcome(MirrorView mirror) {
    return mirror.role().is(MirrorRole.STANDBY)
        ? "Mirror '%s' is a standby here, and copies from %s."
            .formatted(mirror.name(), mirror.pair())
        : "Mirror '%s' is %s here, and closed to hosts: %s."
            .formatted(mirror.name(), mirror.role(), MirrorWords.volumes(mirror));
  }

  private static String nextStep(MirrorView mirror, String argument) {
    if (!mirror.role().is(MirrorRole.STANDBY) && mirror.hasPeerRole(MirrorRole.ACTIVE)) {
      return "Nothing is copied yet, since %s is active too; 'sandrift mirror status' says what to do."
          .formatted(mirror.pair());
    }
    return mirror.role().is(MirrorRole.STANDBY)
        ? "Any writes that %s never got remain as snapshots diverged-*; see 'sandrift snapshot list'."
            .formatted(mirror.pair())
        : "To switch over, run at %s: sandrift mirror promote %s"
            .formatted(mirror.pair(), argument);
  }
}
