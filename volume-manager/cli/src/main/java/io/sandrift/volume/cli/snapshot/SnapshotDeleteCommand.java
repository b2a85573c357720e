package io.sandrift.volume.cli.snapshot;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift snapshot delete}, which deletes a snapshot. Its space is freed in the
 * background.
 */
@Command(
    name = "delete",
    aliases = "rm",
    description = {
      "Delete a snapshot. At a terminal it asks first, unless --yes is given.",
      "",
      "Its volume, its clones and other snapshots read what they read before. The space comes back"
          + " in the background."
    },
    footer = {
      "  sandrift snapshot delete db:monday --dry-run",
      "  sandrift snapshot delete db:monday --yes"
    })
final class SnapshotDeleteCommand implements Runnable {

  @Mixin private SnapshotArgument snapshot = new SnapshotArgument();

  @Option(names = "--dry-run", description = "Only say what it would free, or why it is refused.")
  private boolean isDryRun;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();

  @Option(names = "--force", description = "Even if sessions have it mounted: cut them off.")
  private boolean force;

  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    String deletion = snapshot.path() + "?force=" + force;
    String dryRun = deletion + "&dryRun=true";
    if (isDryRun) {
      Answer<SnapshotView> found = server.delete(dryRun, SnapshotView.class);
      shared.printResult(found.json(), SnapshotViews.deletion(found.value()));
      return;
    }
    consent.require(
        () ->
            SnapshotViews.deletion(server.delete(dryRun, SnapshotView.class).value())
                + " Delete it?");
    server.delete(deletion);
    shared.printResult(
        JsonNodeFactory.instance.objectNode().put("deleted", snapshot.name().toString()),
        "Snapshot '" + snapshot.name() + "' is deleted.");
  }
}
