package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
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

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    selection.change(
        shared,
        selection.names(shared, api, MirrorDemoteCommand::needsDemotion),
        name -> api.demote(name, isForced),
        MirrorDemoteCommand::outcome,
        MirrorDemoteCommand::nextStep);
  }

  private static boolean needsDemotion(MirrorView mirror) {
    return mirror.role() != MirrorRole.STANDBY && mirror.role() != MirrorRole.DEMOTED;
  }

  private static String outcome(MirrorView mirror) {
    return mirror.role() == MirrorRole.STANDBY
        ? "Mirror '%s' is a standby here, and copies from %s."
            .formatted(mirror.name(), mirror.pair())
        : "Mirror '%s' is %s here, and closed to hosts: %s."
            .formatted(mirror.name(), mirror.role(), MirrorWords.volumes(mirror));
  }

  private static String nextStep(MirrorView mirror, String argument) {
    return mirror.role() == MirrorRole.STANDBY || mirror.peerRole() == MirrorRole.ACTIVE
        ? "Writes that %s never got remain as snapshots diverged-*; see 'sandrift snapshot list'."
            .formatted(mirror.pair())
        : "To switch over, run at %s: sandrift mirror promote %s"
            .formatted(mirror.pair(), argument);
  }
}
