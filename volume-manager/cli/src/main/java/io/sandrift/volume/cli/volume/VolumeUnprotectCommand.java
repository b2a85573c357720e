package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift volume unprotect}, which allows a protected volume to be deleted and
 * rolled back again.
 */
@Command(
    name = "unprotect",
    description = "Allow the deletion and rollback of a protected volume again. For admins.",
    footer = {"  sandrift volume unprotect db"})
final class VolumeUnprotectCommand implements Runnable {
  @Mixin private NameArgument name = new NameArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    String path = name.path() + "/protection";
    Answer<VolumeView> volume = shared.connect().delete(path, VolumeView.class);
    shared.print(volume, any -> TextTable.headed("Volume '" + name + "' is no longer protected."));
  }
}
