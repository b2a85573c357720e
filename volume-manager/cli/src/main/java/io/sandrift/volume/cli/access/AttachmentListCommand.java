package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift attachment list}, which lists the hosts that a volume is attached to,
 * and when each was last in contact.
 */
@Command(
    name = "list",
    description = "Show the hosts that a volume is attached to, and when each was last heard from.",
    footer = "  sandrift attachment list db")
final class AttachmentListCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    JsonNode answer = shared.connect().get(AttachmentCommand.path(volume));
    shared.print(answer, () -> table(answer));
    answer.path("missing").forEach(server -> shared.err().println(server.path("reason").asText()));
  }

  private static TextTable table(JsonNode answer) {
    TextTable table =
        TextTable.headed("HOST", "STATE", "MODE", "SESSIONS", "LAST HEARD", "INITIATOR");
    for (JsonNode each : answer.path("attachments")) {
      table.row(
          each.path("host").asText(),
          each.path("state").asText(),
          AttachmentCommand.mode(each),
          each.path("sessions").asText(),
          each.has("silentMillis") ? each.path("silentMillis").asLong() / 1000 + " s ago" : "-",
          each.path("initiator").asText());
    }
    return table;
  }
}
