package io.sandrift.volume.cli.snapshot;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift snapshot unpublish}, which removes the read-only iSCSI target of a
 * snapshot. The snapshot itself stays.
 */
@Command(
    name = "unpublish",
    description = "Take a snapshot's target away. The snapshot stays.",
    footer = {
      "  sandrift snapshot unpublish db:monday",
      "  sandrift snapshot unpublish db:monday --force"
    })
final class SnapshotUnpublishCommand implements Runnable {

  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();

  @Option(names = "--force", description = "Even if sessions have it mounted: cut them off.")
  private boolean force;

  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    shared.printResult(
        shared.connect().delete(snapshot.path() + "/target?force=" + force),
        "Snapshot '" + snapshot.name() + "' isn't published any more.");
  }
}
