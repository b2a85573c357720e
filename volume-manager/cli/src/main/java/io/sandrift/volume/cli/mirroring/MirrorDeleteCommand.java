package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code sandrift mirror delete}, which ends a mirror at this site. */
@Command(
    name = "delete",
    aliases = "rm",
    description = {
      "Stop mirroring. Run this at the active site first, and then at the standby.",
      "",
      "No volume is erased. The standby's volumes open as ordinary ones, with the data of their last recovery point."
    },
    footer = {"  sandrift mirror delete shop", "  sandrift mirror delete shop --force --yes"})
final class MirrorDeleteCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Option(names = "--force", description = "At a standby: also if the other site can't be reached.")
  private boolean isForced;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    MirrorView before = api.get(mirror.name());
    consent.require(
        () ->
            "Stop mirroring %s, and delete the recovery points of mirror '%s' here?"
                .formatted(MirrorWords.volumes(before), before.name()));
    api.delete(before.name(), isForced);
    shared.printResult(
        Map.of("deleted", before.name()),
        "Deleted mirror '%s' here. Its volumes stay: %s."
            .formatted(before.name(), MirrorWords.volumes(before)),
        before.role() == MirrorRole.STANDBY
            ? "They no longer follow %s; 'sandrift volume delete' frees their space."
                .formatted(before.pair())
            : "To open the copies at %s, run there: sandrift mirror delete %s"
                .formatted(before.pair(), before.name()));
  }
}
