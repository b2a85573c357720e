package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.snapshots.SnapshotView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift snapshot show}, which shows one snapshot: its space, its clones, and
 * where it is published as an iSCSI target.
 */
@Command(
    name = "show",
    description = "Show one snapshot: what it takes, its clones, and where it is published.",
    footer = {"  sandrift snapshot show db:monday", "  sandrift snapshot show db:monday -o json"})
final class SnapshotShowCommand implements Runnable {

  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();
  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    shared.print(shared.connect().get(snapshot.path(), SnapshotView.class), SnapshotViews::one);
  }
}
