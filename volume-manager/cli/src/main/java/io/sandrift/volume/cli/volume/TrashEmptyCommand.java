package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.PurgeView;
import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift trash empty}, which permanently deletes one or all of the volumes in
 * the trash, where deleted volumes stay restorable for a while.
 */
@Command(
    name = "empty",
    description =
        "Delete the volumes in the trash for good, or one of them. Asks first, unless --yes is given.",
    exitCodeList = {
      ExitCode.FAILURE_LINE + "; or the answer was no",
      ExitCode.USAGE_LINE + "; or there is no terminal to ask at",
      "3:the trash has no such volume",
      "4:it has several of that name"
    },
    footer = {"  sandrift trash empty", "  sandrift trash empty scratch --yes"})
final class TrashEmptyCommand implements Runnable {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Only the volume with this name or id.")
  private @Nullable VolumeName volume;

  @Mixin private Consent.Always consent = new Consent.Always();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    consent.require(() -> "Delete " + what(server) + " in the trash for good?");
    Answer<PurgeView> answer =
        server.delete(TrashCommand.PATH + (volume == null ? "" : "/" + volume), PurgeView.class);
    shared.print(
        answer,
        done ->
            TextTable.headed("Deleted for good: " + Words.counted(done.purged(), "volume") + "."));
  }

  private String what(AdminClient server) {
    return volume == null
        ? Words.counted(
            server.get(TrashCommand.PATH, TrashView.class).value().volumes().size(), "volume")
        : "'" + volume + "'";
  }
}
