package io.sandrift.volume.cli.notify;

import io.sandrift.volume.api.notify.SilenceRequest;
import io.sandrift.volume.api.notify.SilenceView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.text.Durations;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift notify silence}, which suppresses the notifications about some or all
 * alerts for a given time.
 */
@Command(
    name = "silence",
    description = {
      "Send no message about some alerts for a while; without criteria, about any.",
      "",
      "Alerts that are still open at the end are sent then. Heartbeats continue."
    },
    footer = {
      "  sandrift notify silence --for 2h --server server-2 --reason 'new disks'",
      "  sandrift notify silence --for 7d --alert Overcommitted",
      "  sandrift notify silence --for forever --alert SafeSpaceLow"
    })
final class SilenceCommand implements Runnable {
  @Option(
      names = "--for",
      required = true,
      paramLabel = "TIME",
      description = "How long, up to 90d. With --alert it may be longer, or 'forever'.")
  private String length = "";

  @Option(
      names = "--alert",
      paramLabel = "NAME",
      description = "Only this alert, such as StoreFilling.")
  private String alert = "";

  @Option(names = "--server", paramLabel = "ID", description = "Only alerts about this server.")
  private String server = "";

  @Option(
      names = "--volume",
      paramLabel = "NAME",
      description = "Only alerts that name this volume, and no other that isn't silenced.")
  private String volume = "";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Why, for those who see the silence.")
  private String reason = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    SilenceRequest body =
        new SilenceRequest(
            length.strip().equalsIgnoreCase("forever")
                ? Durations.FOREVER.toSeconds()
                : NotifyCommand.seconds("--for", length),
            alert,
            server,
            volume,
            reason);
    shared.print(
        shared.connect().post(NotifyCommand.SILENCES, body, SilenceView.class),
        silence -> SilenceListCommand.table(List.of(silence)));
  }
}
