package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AttachmentRequest;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift attachment create}, which attaches a volume to a host, and prints the
 * details with which that host logs in. Repeating it gives the same result.
 */
@Command(
    name = "create",
    description =
        "Attach a volume to a host, and show what the host logs in with. A repeat gives the same answer.",
    footer = {
      "  sandrift attachment create db host1 --secret-file host1.secret",
      "  sandrift attachment create images host2 --shared --read-only"
    })
final class AttachmentCreateCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Parameters(index = "1", paramLabel = "HOST", description = "Name of the host.")
  private String host = "";

  @Option(names = "--shared", description = "Let other hosts have shared attachments meanwhile.")
  private boolean isShared;

  @Option(names = "--read-only", description = "Refuse the host's writes.")
  private boolean isReadOnly;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description = "File whose first line is the host's CHAP secret; - is standard input.")
  private @Nullable Path secretFile;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    AttachmentRequest body =
        new AttachmentRequest(
            !isShared,
            isReadOnly,
            secretFile == null ? null : AccessChapCommand.secret(secretFile));
    shared.print(
        shared.connect().put(AttachmentCommand.path(volume, host), body, AttachmentView.class),
        AttachmentCreateCommand::table);
  }

  private static TextTable table(AttachmentView attachment) {
    TextTable table =
        TextTable.ofPairs()
            .row("Host", attachment.host() + " (" + AttachmentCommand.mode(attachment) + ")")
            .row("Initiator name", attachment.initiator())
            .row("Target", attachment.target())
            .row("WWID", attachment.wwid());
    if (attachment.chapUser() != null) {
      table.row("CHAP user", attachment.chapUser());
    }
    attachment.addresses().groupPortals().forEach(portal -> table.row("Group portal", portal));
    attachment.addresses().portals().forEach(portal -> table.row("Portal", portal));
    return table;
  }
}
