package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.VolumeMixin;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift snapshot list}, which lists snapshots, with the data that each holds
 * and the space that deleting it would free.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List snapshots, by volume and the oldest first.",
      "",
      "DATA is how much of the snapshot is written. FREES is what deleting it alone would free. SHARED"
          + " is the rest, which a volume or another snapshot reads too. All are of one copy."
    },
    footer = {
      "  sandrift snapshot list db",
      "  sandrift snapshot list --no-sizes -o json | jq -r '.snapshots[].name'"
    })
final class SnapshotListCommand implements Runnable {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Only those of this volume.")
  private @Nullable VolumeName volume;

  @Option(names = "--no-sizes", description = "Don't count what they take, which is quicker.")
  private boolean isBrief;

  @Option(
      names = {"-l", "--label"},
      paramLabel = "SELECTOR",
      description = LabelArguments.SELECTOR)
  private List<String> selectors = new ArrayList<>();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    String query =
        "?sizes="
            + !isBrief
            + (volume == null ? "" : "&volume=" + volume)
            + AdminClient.parameter("label", String.join(",", selectors));
    Answer<SnapshotList> answer =
        shared.connect().list(SnapshotCommand.SNAPSHOTS + query, "snapshots", SnapshotList.class);
    List<SnapshotView> snapshots = answer.value().snapshots();
    if (shared.isTable() && snapshots.isEmpty() && !selectors.isEmpty()) {
      shared.err().println("No snapshot matches.");
    } else if (shared.isTable() && snapshots.isEmpty()) {
      shared
          .err()
          .printf(
              "No snapshots yet; 'sandrift snapshot create %s:NAME' takes one.%n",
              volume == null ? "VOLUME" : volume);
    } else {
      shared.print(answer, isBrief ? SnapshotViews::brief : SnapshotViews::list);
      snapshots.stream()
          .map(SnapshotView::missing)
          .filter(Objects::nonNull)
          .distinct()
          .forEach(why -> shared.note("Sizes are missing: " + why));
    }
    shared.err().flush();
  }
}
