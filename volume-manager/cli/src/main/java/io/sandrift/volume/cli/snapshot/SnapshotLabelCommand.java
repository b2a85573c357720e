package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.LabelsRequest;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.LabelArguments;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift snapshot label}, which sets or removes labels (keys with values) of a
 * snapshot.
 */
@Command(
    name = "label",
    description = "Set or remove labels of a snapshot. Its other labels stay.",
    footer = {
      "  sandrift snapshot label db:monday release=4.2",
      "  sandrift snapshot label db:monday trial-",
      "  sandrift snapshot list --label release"
    })
final class SnapshotLabelCommand implements Runnable {
  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "LABEL",
      description = LabelArguments.CHANGES)
  private List<String> changes = new ArrayList<>();

  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    LabelsRequest request = new LabelsRequest(LabelArguments.changes(changes));
    shared.print(
        shared.connect().put(snapshot.path() + "/labels", request, SnapshotView.class),
        SnapshotViews::one);
  }
}
