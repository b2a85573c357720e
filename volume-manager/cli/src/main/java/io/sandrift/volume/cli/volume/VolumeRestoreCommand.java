package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.TrashRestoreRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameConverter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume restore}, which brings a deleted volume back from the trash.
 */
@Command(
    name = "restore",
    description = {
      "Bring a deleted volume back from the trash.",
      "",
      "It has its data, snapshots, schedules, access list and disk identity, but no reservations or attachments."
    },
    exitCodeList = {"3:the trash has no such volume", "4:another volume has the name"},
    footer = {"  sandrift volume restore db", "  sandrift volume restore db --as db-old"})
final class VolumeRestoreCommand implements Runnable {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "The name that it had. Of several, the one that was deleted last is restored.")
  private @Nullable VolumeName name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Its id from 'sandrift trash list', instead of NAME.")
  private @Nullable UUID id;

  @Option(
      names = "--as",
      paramLabel = "NEW",
      converter = NameConverter.class,
      description = "Restore it under this name, and with that name's target.")
  private @Nullable VolumeName newName;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if ((name == null) == (id == null)) {
      throw shared.misuse("give either NAME or --id");
    }
    TrashRestoreRequest request = new TrashRestoreRequest(newName == null ? null : newName.value());
    Answer<VolumeView> volume =
        shared
            .connect()
            .post(
                TrashCommand.PATH + "/" + (id == null ? name : id) + "/restore",
                request,
                VolumeView.class);
    shared.print(volume, VolumeViews::one);
  }
}
