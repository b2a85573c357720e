package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorDrill;
import io.sandrift.volume.api.mirrors.MirrorDrillRequest;
import io.sandrift.volume.cli.Answer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code sandrift mirror test}, which clones a recovery point for a failover drill. */
@Command(
    name = "test",
    description = {
      "Clone a recovery point as new volumes, to test a failover. Run this at the standby.",
      "",
      "Hosts may write to the clones. Mirroring continues."
    },
    footer = {
      "  sandrift mirror test shop",
      "  sandrift mirror test guest-100 --with-labels",
      "  sandrift mirror test shop --suffix=-old --point mirror-20270104-090012-5f0c1e9a7b3d2c41"
    })
final class MirrorTestCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Option(
      names = "--suffix",
      paramLabel = "TEXT",
      description = "What each clone's name adds to its volume's (default: -test).")
  private @Nullable String suffix;

  @Option(
      names = "--point",
      paramLabel = "NAME",
      description =
          "This recovery point, not the newest; 'sandrift mirror status MIRROR' lists them.")
  private @Nullable String point;

  @Option(
      names = "--with-labels",
      description =
          "Give each clone its volume's labels, with mirror-test/ before each key. A test storage of Proxmox VE finds the clones by these.")
  private boolean withLabels;

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorDrillRequest request =
        new MirrorDrillRequest(
            Objects.requireNonNullElse(suffix, MirrorDrillRequest.DEFAULT_SUFFIX),
            Objects.requireNonNullElse(point, ""),
            withLabels);
    Answer<MirrorDrill> answer = shared.api().test(mirror.name(), request);
    MirrorDrill drill = answer.value();
    shared.printResult(
        answer,
        "Created %s from the recovery point of %s."
            .formatted(String.join(", ", drill.clones()), MirrorWords.time(drill.point().taken())),
        "Attach a host to try them. Afterwards, remove each with 'sandrift volume delete'.");
  }
}
