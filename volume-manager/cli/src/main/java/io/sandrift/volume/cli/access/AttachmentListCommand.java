package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AttachmentList;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.cli.Answer;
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
    Answer<AttachmentList> answer =
        shared.connect().get(AttachmentCommand.path(volume), AttachmentList.class);
    shared.print(answer, AttachmentListCommand::table);
    answer.value().missing().forEach(server -> shared.err().println(server.reason()));
  }

  private static TextTable table(AttachmentList answer) {
    TextTable table =
        TextTable.headed("HOST", "STATE", "MODE", "SESSIONS", "LAST HEARD", "INITIATOR");
    for (AttachmentView each : answer.attachments()) {
      table.row(
          each.host(),
          each.state().text(),
          AttachmentCommand.mode(each),
          each.contact() == null ? "-" : Integer.toString(each.contact().sessions()),
          each.silentMillis() != null ? each.silentMillis() / 1000 + " s ago" : "-",
          each.initiator());
    }
    return table;
  }
}
