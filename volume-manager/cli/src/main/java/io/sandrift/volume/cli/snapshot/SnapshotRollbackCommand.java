package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.snapshots.RollbackView;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift snapshot rollback}, which rolls a volume back to one of its
 * snapshots. Newer snapshots stay, and by default the state before the rollback is kept as another
 * snapshot.
 */
@Command(
    name = "rollback",
    description = {
      "Roll a volume back to one of its snapshots. Detach its hosts first.",
      "",
      "The state before becomes a snapshot, and newer snapshots stay."
    },
    footer = {
      "  sandrift snapshot rollback db:monday",
      "  sandrift snapshot rollback db:monday -o json | jq -r .before.name"
    })
final class SnapshotRollbackCommand implements Runnable {

  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();

  @Option(
      names = "--force",
      description =
          "Even if sessions have the volume mounted: cut them off. A host that logs in again with"
              + " its file system still mounted will damage it.")
  private boolean force;

  @Option(
      names = "--no-keep",
      description =
          "Take no snapshot of the state before. What was written since the last one is lost.")
  private boolean dropsStateBefore;

  @Option(
      names = "--accept-loss",
      description =
          "Also to a damaged snapshot, which may have lost data. The volume is then marked as damaged.")
  private boolean acceptsLoss;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    if (dropsStateBefore) {
      consent.require(
          List.of(
              "what was written to '%s' since its last snapshot is lost for good"
                  .formatted(snapshot.name().volume())),
          shared.err());
    }
    Answer<RollbackView> answer =
        shared
            .connect()
            .post(
                snapshot.path()
                    + "/rollback?force="
                    + force
                    + (acceptsLoss ? "&acceptLoss=true" : "")
                    + (dropsStateBefore ? "&keep=false" : ""),
                ApiRequest.empty(),
                RollbackView.class);
    SnapshotView before = answer.value().before();
    shared.printResult(
        answer.json(),
        "Volume '%s' is rolled back to '%s'.".formatted(snapshot.name().volume(), snapshot.name())
            + (answer.value().damaged() ? " It is damaged: it may have lost data." : "")
            + (before != null
                ? " Snapshot '%s' holds the state before.".formatted(before.name())
                : ""));
  }
}
