package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.VolumeName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/**
 * The positional argument {@code NAME}, which names the volume in the subcommands of {@code
 * sandrift volume}.
 */
public final class NameArgument {

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName name;

  VolumeName name() {
    return Objects.requireNonNull(name, "picocli requires it");
  }

  /** The volume's path in the admin API. */
  public String path() {
    return ApiPaths.VOLUMES + "/" + name;
  }

  @Override
  public String toString() {
    return String.valueOf(name);
  }
}
