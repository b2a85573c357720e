package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.size;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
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
    JsonNode trash = shared.connect().get(TrashCommand.PATH);
    if (shared.isTable() && trash.path("volumes").isEmpty()) {
      shared.note("The trash is empty." + whyOff(trash));
    } else {
      shared.print(trash, () -> table(trash.path("volumes")));
    }
  }

  private static String whyOff(JsonNode trash) {
    return trash.path("retentionSeconds").asLong() == 0
        ? " Deletions are final, since volume.trash is 0s."
        : "";
  }

  private static TextTable table(JsonNode volumes) {
    TextTable table =
        TextTable.headed("NAME", "SIZE", "USED", "SNAPSHOTS", "DELETED", "KEPT UNTIL", "ID");
    for (JsonNode volume : volumes) {
      table.row(
          volume.path("name").asText(),
          size(volume, "sizeBytes"),
          sizeIfKnown(volume, "allocatedBytes"),
          volume.path("snapshots").asText(),
          TrashCommand.time(volume, "deleted"),
          TrashCommand.time(volume, "until"),
          volume.path("id").asText());
    }
    return table;
  }
}
