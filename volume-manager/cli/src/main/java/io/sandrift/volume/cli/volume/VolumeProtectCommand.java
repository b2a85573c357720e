package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift volume protect}, which protects a volume against deletion and
 * rollback. Hosts can still write to it.
 */
@Command(
    name = "protect",
    description =
        "Refuse to delete a volume or to roll it back, until 'unprotect'. Hosts can still write, and snapshots can still be deleted.",
    footer = {"  sandrift volume protect db"})
final class VolumeProtectCommand implements Runnable {
  @Mixin private NameArgument name = new NameArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    String path = name.path() + "/protection";
    Answer<VolumeView> volume = shared.connect().put(path, ApiRequest.empty(), VolumeView.class);
    shared.print(
        volume,
        any -> TextTable.headed("Volume '" + name + "' is protected from deletion and rollback."));
  }
}
