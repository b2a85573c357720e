package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.DiagnosisView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.cli.Warnings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume why}, which diagnoses why a volume is slow, and says what to
 * do. For this, all servers observe the volume for a few seconds.
 */
@Command(
    name = "why",
    description = {
      "Say why a volume is slow, and what to do.",
      "All servers watch it for a few seconds, so ask while the slow work is running."
    },
    footer = {"  sandrift volume why db", "  sandrift volume why db --seconds 10 -o json"})
final class VolumeWhyCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "3",
      description = "How long to watch, 1 to 10 (default ${DEFAULT-VALUE}).")
  private int seconds;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    Answer<DiagnosisView> why =
        shared.connect().get(name.path() + "/why?seconds=" + seconds, DiagnosisView.class);
    shared.print(why, VolumeWhyCommand::table);
    Warnings.print(why.value().warnings(), shared.format(), shared.out());
    MissingServersWarning.print(why.value().missing(), shared.err());
  }

  private static TextTable table(DiagnosisView why) {
    TextTable table =
        TextTable.ofPairs()
            .row(why.volume(), LimitViews.use(why.use()) + ", queue depth " + why.queueDepth());
    for (DiagnosisView.Finding finding : why.findings()) {
      table
          .row("", "")
          .row(LimitViews.percent(finding.share()) + " " + finding.cause(), finding.summary())
          .row("", finding.advice());
    }
    if (why.locality() != null) {
      table.row("", "").row("Locality", why.locality().summary());
    }
    if (why.zones() != null) {
      table.row("Zones", why.zones().summary());
    }
    return table;
  }
}
