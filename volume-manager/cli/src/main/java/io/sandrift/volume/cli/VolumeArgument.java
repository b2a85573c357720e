package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.VolumeName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The positional argument {@code VOLUME}, which names the volume that a command works on. */
public final class VolumeArgument {

  @Parameters(
      index = "0",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName name;

  /** The volume's path in the admin API. */
  public String path() {
    return ApiPaths.VOLUMES + "/" + name;
  }

  @Override
  public String toString() {
    return String.valueOf(name);
  }
}
