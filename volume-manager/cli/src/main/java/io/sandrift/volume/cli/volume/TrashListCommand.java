package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.size;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift trash list}, which lists the deleted volumes that can still be
 * restored, the newest first.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List the deleted volumes that can be restored, the newest first.",
      "",
      "USED is what all copies take; it counts as free. A volume that shares its data with others has no figure."
    },
    footer = {"  sandrift trash list", "  sandrift trash list -o json | jq -r '.volumes[].id'"})
final class TrashListCommand implements Runnable {
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<TrashView> answer = shared.connect().get(TrashCommand.PATH, TrashView.class);
    TrashView trash = answer.value();
    if (shared.isTable() && trash.volumes().isEmpty()) {
      shared.note("The trash is empty." + whyOff(trash));
    } else {
      shared.print(answer, TrashListCommand::table);
    }
  }

  private static String whyOff(TrashView trash) {
    return trash.retentionSeconds() == 0 ? " Deletions are final, since volume.trash is 0s." : "";
  }

  private static TextTable table(TrashView trash) {
    TextTable table =
        TextTable.headed("NAME", "SIZE", "USED", "SNAPSHOTS", "DELETED", "KEPT UNTIL", "ID");
    for (TrashView.Entry volume : trash.volumes()) {
      table.row(
          volume.name(),
          size(volume.sizeBytes()),
          sizeIfKnown(volume.allocatedBytes()),
          Integer.toString(volume.snapshots()),
          TrashCommand.time(volume.deleted()),
          TrashCommand.time(volume.until()),
          volume.id());
    }
    return table;
  }
}
