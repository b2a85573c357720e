package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code sandrift volume protect}. */
@Command(
    name = "protect",
    description =
        "Refuse to delete a volume or to roll it back, until 'unprotect'. Hosts can still write, and snapshots can still be deleted.",
    footer = {"  sandrift volume protect db"})
final class VolumeProtectCommand implements Runnable {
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
    JsonNode volume = shared.connect().put(path, JsonNodeFactory.instance.objectNode());
    shared.print(
        volume,
        () -> TextTable.headed("Volume '" + name + "' is protected from deletion and rollback."));
  }
}
