package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code sandrift volume unprotect}. */
@Command(
    name = "unprotect",
    description = "Allow the deletion and rollback of a protected volume again. For admins.",
    footer = {"  sandrift volume unprotect db"})
final class VolumeUnprotectCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName name;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    String path = ApiPaths.VOLUMES + "/" + name + "/protection";
    JsonNode volume = shared.connect().delete(path);
    shared.print(volume, () -> TextTable.headed("Volume '" + name + "' is no longer protected."));
  }
}
