package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift mirror release}, which hands what a site holds of a mirror over to
 * the administrator.
 */
@Command(
    name = "release",
    description = {
      "Open volumes that have left a mirror as ordinary volumes. This erases nothing.",
      "",
      "A standby holds the volumes that have left if they were protected, or were most of the mirror. It also holds its last recovery point if the source has gone back in time. Releasing ends the alert. The points become ordinary snapshots, and the volumes have no labels."
    },
    footer = {"  sandrift mirror release shop", "  sandrift mirror release shop uploads"})
final class MirrorReleaseCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Parameters(
      index = "1..*",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Only these, which needn't be held (default: all that is held).")
  private List<VolumeName> volumes = new ArrayList<>();

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    MirrorView before = api.get(mirror.name()).value();
    Answer<MirrorView> answer = api.release(before.name(), volumes);
    MirrorView after = answer.value();
    List<String> opened =
        before.departed().stream()
            .filter(each -> !after.departed().contains(each))
            .map(MirrorView.Departed::name)
            .toList();
    List<String> points =
        before.points().stream()
            .filter(MirrorView.Point::held)
            .map(MirrorView.Point::name)
            .filter(name -> !MirrorWords.pointNames(after).contains(name))
            .toList();
    shared.printResult(
        answer,
        opened.isEmpty()
            ? ""
            : "These are ordinary volumes now: %s. 'sandrift volume delete NAME --with-snapshots' frees their space."
                .formatted(Words.listed(opened)),
        points.isEmpty()
            ? ""
            : "These recovery points are ordinary snapshots now: %s. 'sandrift snapshot list' shows them."
                .formatted(Words.listed(points)),
        opened.isEmpty() && points.isEmpty()
            ? "Mirror '%s' holds nothing here, so nothing was changed.".formatted(after.name())
            : "");
  }
}
