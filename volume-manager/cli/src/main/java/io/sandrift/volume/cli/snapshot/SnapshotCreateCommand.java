package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotRequest;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift snapshot create}, which takes a snapshot of a volume, or of several
 * volumes at the same instant.
 */
@Command(
    name = "create",
    description = {
      "Take a snapshot of a volume, or of several at the same moment.",
      "",
      "It holds every write that was acknowledged, and nothing that hosts still keep in their"
          + " caches. It takes space only as the volume is written over."
    },
    footer = {
      "  sandrift snapshot create db:before-upgrade",
      "  sandrift snapshot create db:monday log:monday"
    })
final class SnapshotCreateCommand implements Runnable {

  @Parameters(
      arity = "1..*",
      paramLabel = "VOLUME:NAME",
      converter = SnapshotArgument.Converter.class,
      description = "One for each volume. All are taken, or none.")
  private List<SnapshotName> names = new ArrayList<>();

  @Option(
      names = {"-l", "--label"},
      paramLabel = "KEY=VALUE",
      description = "Give each this label; may be repeated.")
  private List<String> labels = new ArrayList<>();

  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    SnapshotRequest request =
        new SnapshotRequest(
            names.stream().map(SnapshotName::toString).toList(), LabelArguments.ifAny(labels));
    shared.print(
        shared.connect().post(SnapshotCommand.SNAPSHOTS, request, SnapshotList.class),
        SnapshotViews::brief);
  }
}
