package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.CompressionEstimateView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume show}, which shows the properties and the state of one volume.
 */
@Command(
    name = "show",
    description = "Show one volume.",
    footer = {
      "  sandrift volume show scratch",
      "  sandrift volume show scratch -o yaml",
      "  sandrift volume show files --estimate"
    })
final class VolumeShowCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(
      names = "--estimate",
      description =
          "Show what compression would save instead, by reading a sample of its data for a few seconds.")
  private boolean estimates;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    if (estimates) {
      Answer<CompressionEstimateView> estimate =
          shared
              .connect()
              .get(name.path() + "/compression-estimate", CompressionEstimateView.class);
      shared.print(estimate, VolumeShowCommand::table);
      MissingServersWarning.print(estimate.value().missing(), shared.err());
      return;
    }
    Answer<VolumeView> volume = shared.connect().get(name.path(), VolumeView.class);
    shared.print(volume, VolumeViews::one);
  }

  private static TextTable table(CompressionEstimateView estimate) {
    return TextTable.ofPairs()
        .row("Name", estimate.volume())
        .row("Used by all copies", Cells.size(estimate.usedBytes()))
        .row("If all were compressed", share(estimate.compressedBytes(), estimate.usedBytes()))
        .row("If what is cold now were", share(estimate.coldBytes(), estimate.usedBytes()));
  }

  private static String share(long bytes, long usedBytes) {
    return usedBytes == 0
        ? Cells.size(0)
        : "about %s (%.0f %%)".formatted(Cells.size(bytes), 100.0 * bytes / usedBytes);
  }
}
