package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.VolumeArgument;
import picocli.CommandLine.Command;

/**
 * {@code sandrift attachment}: the commands that attach a volume to a host, and detach it with
 * fencing.
 */
@Command(
    name = "attachment",
    description = {
      "Give a volume to a host, and take it away with a confirmed fence.",
      "",
      "Each attachment has an initiator name that is never used again. While a volume has"
          + " attachments, no other initiator may log in."
    },
    subcommands = {
      AttachmentListCommand.class,
      AttachmentCreateCommand.class,
      AttachmentTokenCommand.class,
      AttachmentDeleteCommand.class
    },
    footer = {
      "  sandrift attachment token db",
      "  sandrift attachment create db host1",
      "  sandrift attachment list db",
      "  sandrift attachment delete db host1"
    })
public final class AttachmentCommand {

  static String path(VolumeArgument volume) {
    return volume.path() + "/attachments";
  }

  static String path(VolumeArgument volume, String host) {
    return path(volume) + "/" + ApiPaths.encoded(host);
  }

  static String mode(AttachmentView attachment) {
    return (attachment.exclusive() ? "exclusive" : "shared")
        + (attachment.readOnly() ? ", read-only" : "");
  }
}
