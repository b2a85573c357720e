package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.audit.AuditCopyRequest;
import io.sandrift.volume.api.audit.AuditCopySettingView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code sandrift audit copy}: turns the second copy of the audit log on or off. */
@Command(
    name = "copy",
    description = {
      "Keep a second copy of each server's audit log at another server, or stop that.",
      "",
      "It is on by default. With it, 'sandrift audit' is complete while a server is away, and after it is replaced. Turning it off deletes no copy."
    },
    footer = {"  sandrift audit copy on", "  sandrift audit copy off"})
final class AuditCopyCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "on|off", description = "Whether to copy.")
  private String choice = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.requireNothingBefore("all options");
    if (!choice.equals("on") && !choice.equals("off")) {
      throw shared.misuse("give on or off");
    }
    Answer<AuditCopySettingView> answer =
        shared
            .connect()
            .put(
                "/v1/audit/copy",
                new AuditCopyRequest(choice.equals("on")),
                AuditCopySettingView.class);
    shared.print(
        answer, view -> TextTable.headed("SECOND COPY").row(view.enabled() ? "on" : "off"));
    if (answer.value().enabled()) {
      shared.note("'sandrift audit status' shows when the copies are complete.");
    }
  }
}
