package io.sandrift.volume.cli.backup;

import io.sandrift.volume.api.backups.ExpirationRequest;
import io.sandrift.volume.api.backups.ExpirationView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift backup expire}, which deletes old backups of deleted volumes. */
@Command(
    name = "expire",
    description = {
      "Delete the backups of deleted volumes, which no schedule ever does.",
      "",
      "A volume counts as deleted if this cluster doesn't have it, not even in the trash. After a disaster, that includes the volumes that you haven't restored yet."
    },
    footer = {
      "  sandrift backup expire offsite --older-than 90d",
      "  sandrift backup expire offsite --older-than 90d --yes"
    })
final class BackupExpireCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
  private String target = "";

  @Option(
      names = "--older-than",
      required = true,
      paramLabel = "TIME",
      description = "Only volumes whose newest backup is older than this, such as 90d.")
  private String olderThan = "";

  @Option(names = "--include-manual", description = "Also the backups that were made by hand.")
  private boolean includesManual;

  @Mixin private Consent.AfterPreview consent = new Consent.AfterPreview();
  @Mixin private BackupMixin shared = new BackupMixin();

  @Override
  public void run() {
    Answer<ExpirationView> answer =
        shared
            .connect()
            .withTimeout(BackupMixin.READ_TIMEOUT)
            .post(
                BackupMixin.target(target) + "/expirations",
                new ExpirationRequest(olderThan, includesManual, !consent.isGiven()),
                ExpirationView.class);
    ExpirationView expired = answer.value();
    if (expired.volumes().isEmpty()) {
      shared.printResult(answer.json(), "No backup is deleted.");
    } else {
      shared.print(answer, BackupExpireCommand::table);
      shared.note(
          consent.isGiven()
              ? "These backups are deleted. Their space comes back in the background."
              : "Nothing was changed. To delete these backups for good, repeat with --yes.");
    }
    if (expired.remaining() > 0) {
      shared.warn(
          "%d more have expired; run 'sandrift backup collect %s', and repeat this command"
              .formatted(expired.remaining(), target));
    }
  }

  private static TextTable table(ExpirationView expired) {
    TextTable table = TextTable.headed("VOLUME", "ID", "BACKUPS", "NEWEST");
    for (ExpirationView.ExpiredVolume volume : expired.volumes()) {
      table.row(
          volume.volume(), volume.volumeId(), Integer.toString(volume.backups()), volume.newest());
    }
    return table;
  }
}
