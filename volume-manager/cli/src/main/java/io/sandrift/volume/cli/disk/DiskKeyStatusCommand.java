package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.disks.DiskKeyView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift disk key-status}, which shows how far a change of the disk key is.
 */
@Command(
    name = "key-status",
    description = {
      "Show whether the key of the encrypted disks was changed, and which disks may still accept an old one.",
      "It shows what 'sandrift disk rotate-key' last found on each machine, and prints no key."
    },
    footer = {"  sandrift disk key-status", "  sandrift disk key-status -o json"})
final class DiskKeyStatusCommand implements Runnable {

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    Answer<DiskKeyView> answer = admin.connect().get(DiskKeyView.PATH, DiskKeyView.class);
    DiskKeyView view = answer.value();
    if (!admin.isTable() || !view.servers().isEmpty()) {
      admin.print(answer, DiskKeyStatusCommand::table);
    }
    if (admin.isTable()) {
      admin
          .out()
          .println(
              (view.servers().isEmpty() ? "" : "\n")
                  + ControlCharacters.escapeLine(
                      "State %s: %s.".formatted(view.state(), view.summary())));
      admin.out().flush();
    }
  }

  private static TextTable table(DiskKeyView view) {
    TextTable table = TextTable.headed("SERVER", "KEY", "DISKS WITH AN OLD KEY");
    for (DiskKeyView.Server server : view.servers()) {
      table.row(
          server.name(),
          server.rotated() ? "rotated" : "waiting",
          server.oldKeyDisks().isEmpty() ? "-" : String.join(", ", server.oldKeyDisks()));
    }
    return table;
  }
}
