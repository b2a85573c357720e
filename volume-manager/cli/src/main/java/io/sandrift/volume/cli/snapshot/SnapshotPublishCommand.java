package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift snapshot publish}, which exposes a snapshot as a read-only iSCSI
 * target, to the same initiators that may use its volume.
 */
@Command(
    name = "publish",
    description = {
      "Present a snapshot as a read-only target.",
      "",
      "Whoever may mount its volume may mount it, with the same CHAP secret."
    },
    footer = {
      "  sandrift snapshot publish db:monday",
      "  sandrift snapshot publish db:monday -o json | jq -r '.urls[0]'"
    })
final class SnapshotPublishCommand implements Runnable {

  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();
  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    Answer<SnapshotView> published =
        shared.connect().put(snapshot.path() + "/target", ApiRequest.empty(), SnapshotView.class);
    shared.print(published, SnapshotViews::one);
  }
}
