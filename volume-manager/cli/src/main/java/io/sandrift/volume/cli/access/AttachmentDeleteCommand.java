package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.api.access.AttachmentList;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift attachment delete}, which detaches a host from a volume and fences
 * it. It succeeds only when no write of that host can reach the volume any more.
 */
@Command(
    name = "delete",
    description =
        "Shut a host out of a volume, and revoke the volume's unused tokens. Succeeds only when none of its writes can land any more; repeat it until then.",
    footer = "  sandrift attachment delete db host1")
final class AttachmentDeleteCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Parameters(index = "1", paramLabel = "HOST", description = "Name of the host.")
  private String host = "";

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    List<String> hosts =
        server
            .get(AttachmentCommand.path(volume), AttachmentList.class)
            .value()
            .attachments()
            .stream()
            .map(AttachmentView::host)
            .toList();
    // The API reports an unknown host as detached. A user who mistypes the name must not believe
    // that the host is fenced.
    if (!hosts.contains(host.toLowerCase(Locale.ROOT))) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "volume '"
              + volume
              + "' is not attached to host '"
              + host
              + "'"
              + (hosts.isEmpty() ? "" : ", but to " + Words.listed(hosts)));
    }
    server.delete(AttachmentCommand.path(volume, host));
    shared.print(
        JsonNodeFactory.instance
            .objectNode()
            .put("volume", String.valueOf(volume))
            .put("detached", host),
        () ->
            TextTable.ofPairs()
                .row("Detached", host + "; none of its writes can reach " + volume + " any more"));
  }
}
