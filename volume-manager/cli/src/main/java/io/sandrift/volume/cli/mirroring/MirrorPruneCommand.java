package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.text.Words;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code sandrift mirror prune}, which deletes a mirror's older recovery points. */
@Command(
    name = "prune",
    description = {
      "Delete a mirror's oldest recovery point at this site, to free space.",
      "",
      "Older points are what protects you if the source is overwritten, so check its data first. The newest point always stays, and a held one unless --through names it."
    },
    footer = {
      "  sandrift mirror prune shop",
      "  sandrift mirror prune shop --through mirror-20270104-090012-5f0c1e9a7b3d2c41 --yes"
    })
final class MirrorPruneCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Option(
      names = "--through",
      paramLabel = "POINT",
      description =
          "Delete this point, and all before it; 'sandrift mirror status MIRROR' lists them.")
  private String through = "";

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    MirrorView before = api.get(mirror.name()).value();
    consent.require(
        () ->
            through.isEmpty()
                ? "Delete the oldest recovery point of mirror '%s' here?".formatted(before.name())
                : "Delete recovery point %s of mirror '%s' here, and all before it?"
                    .formatted(through, before.name()));
    Answer<MirrorView> answer = api.prune(before.name(), through.strip());
    MirrorView after = answer.value();
    List<String> left = MirrorWords.pointNames(after);
    // The newest may have been replaced meanwhile.
    long deleted =
        MirrorWords.pointNames(before).stream()
            .limit(Math.max(0, before.points().size() - 1))
            .filter(name -> !left.contains(name))
            .count();
    shared.printResult(
        answer,
        "Deleted %s of mirror '%s'. The space is freed in the background."
            .formatted(Words.counted(deleted, "recovery point"), after.name()),
        after.points().stream()
            .findFirst()
            .map(
                point -> "The oldest is now that of %s.".formatted(MirrorWords.time(point.taken())))
            .orElse(""));
  }
}
