package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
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
    JsonNode why = shared.connect().get(name.path() + "/why?seconds=" + seconds);
    shared.print(why, () -> table(why));
    Warnings.print(why, shared.format(), shared.out());
    MissingServersWarning.print(why, shared.err());
  }

  private static TextTable table(JsonNode why) {
    TextTable table =
        TextTable.ofPairs()
            .row(
                why.path("volume").asText(),
                LimitViews.use(why.path("use"))
                    + ", queue depth "
                    + why.path("queueDepth").asText());
    for (JsonNode finding : why.path("findings")) {
      table
          .row("", "")
          .row(
              LimitViews.percent(finding.path("share")) + " " + finding.path("cause").asText(),
              finding.path("summary").asText())
          .row("", finding.path("advice").asText());
    }
    if (why.has("locality")) {
      table.row("", "").row("Locality", why.at("/locality/summary").asText());
    }
    if (why.has("zones")) {
      table.row("Zones", why.at("/zones/summary").asText());
    }
    return table;
  }
}
