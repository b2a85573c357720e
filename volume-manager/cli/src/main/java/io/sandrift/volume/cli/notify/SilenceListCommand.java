package io.sandrift.volume.cli.notify;

import io.sandrift.volume.api.notify.SilenceList;
import io.sandrift.volume.api.notify.SilenceView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.PeriodOptions;
import io.sandrift.volume.cli.TextTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift notify silences}, which lists the silences (temporary suppressions of
 * alert notifications) that have not ended.
 */
@Command(
    name = "silences",
    description = "List the silences that have not ended.",
    footer = "  sandrift notify silences")
final class SilenceListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.print(
        shared.connect().get(NotifyCommand.SILENCES, SilenceList.class),
        list -> table(list.silences()));
  }

  static TextTable table(List<SilenceView> silences) {
    TextTable table = TextTable.headed("ID", "ALERT", "SERVER", "VOLUME", "UNTIL", "BY", "REASON");
    for (SilenceView silence : silences) {
      table.row(
          silence.id(),
          criterion(silence.alert()),
          criterion(silence.server()),
          criterion(silence.volume()),
          PeriodOptions.shown(silence.until()),
          silence.by(),
          silence.reason());
    }
    return table;
  }

  private static String criterion(String value) {
    return value.isEmpty() ? "any" : value;
  }
}
