package io.sandrift.volume.cli.notify;

import io.sandrift.volume.api.notify.ChannelList;
import io.sandrift.volume.api.notify.ChannelView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift notify list}, which lists the notification channels for alerts, and
 * the results of their deliveries.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the channels, and how their deliveries went.",
    footer = "  sandrift notify list")
final class NotifyListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.print(
        shared.connect().get(NotifyCommand.CHANNELS, ChannelList.class),
        list -> table(list.channels()));
  }

  static TextTable table(List<ChannelView> channels) {
    TextTable table =
        TextTable.headed("NAME", "KIND", "TO", "GETS", "LAST DELIVERY", "WAITING", "ERROR");
    for (ChannelView channel : channels) {
      table.row(
          channel.name(),
          channel.kind() + (channel.format() != null ? " (" + channel.format() + ")" : ""),
          channel.destination(),
          gets(channel),
          channel.lastDelivered() != null ? PeriodOptions.shown(channel.lastDelivered()) : "-",
          Long.toString(channel.waiting()),
          Objects.requireNonNullElse(channel.error(), "-"));
    }
    return table;
  }

  private static String gets(ChannelView channel) {
    if (channel.kind().is(ChannelView.Kind.SYSLOG)
        || channel.kind().is(ChannelView.Kind.AUDIT_WEBHOOK)) {
      return "the audit log";
    }
    if (channel.everySeconds() != null) {
      return "every " + Words.rounded(Duration.ofSeconds(channel.everySeconds()));
    }
    return Boolean.TRUE.equals(channel.onlyCritical()) ? "critical alerts" : "all alerts";
  }
}
