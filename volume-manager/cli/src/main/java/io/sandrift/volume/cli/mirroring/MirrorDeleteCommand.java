package io.sandrift.volume.cli.mirroring;

import io.sandrift.load.json.Json;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.stream.Stream;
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
      "No volume is erased. The standby's volumes open as ordinary ones, with the data of their last recovery point. Its recovery points remain as ordinary snapshots."
    },
    footer = {"  sandrift mirror delete shop", "  sandrift mirror delete shop --force --yes"})
final class MirrorDeleteCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Option(names = "--force", description = "At a standby: also if the other site can't be reached.")
  private boolean isForced;

  @Option(
      names = "--delete-points",
      description = "Delete the recovery points, instead of keeping them as snapshots.")
  private boolean deletesPoints;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    MirrorView before = api.get(mirror.name()).value();
    consent.require(
        () ->
            "Stop mirroring %s, and delete mirror '%s'%s here?"
                .formatted(
                    volumes(before),
                    before.name(),
                    deletesPoints ? " with its recovery points" : ""));
    api.delete(before.name(), isForced, deletesPoints);
    shared.printResult(
        Json.MAPPER.createObjectNode().put("deleted", before.name()),
        "Deleted mirror '%s' here. Its volumes stay: %s.".formatted(before.name(), volumes(before)),
        before.role().is(MirrorRole.STANDBY)
            ? "They no longer follow %s%s."
                .formatted(
                    before.pair(),
                    deletesPoints
                        ? "; 'sandrift volume delete' frees their space"
                        : ". The recovery points remain as snapshots; 'sandrift snapshot list' shows them")
            : "To open the copies at %s, run there: sandrift mirror delete %s"
                .formatted(before.pair(), before.name()));
  }

  private static String volumes(MirrorView mirror) {
    List<String> all =
        Stream.concat(
                mirror.volumes().stream(),
                mirror.departed().stream().map(MirrorView.Departed::name))
            .toList();
    return all.isEmpty() ? "no volumes" : Words.listed(all);
  }
}
