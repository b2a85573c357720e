package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameConverter;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** A command about one volume of this host. Gives its failures their exit codes. */
abstract class HostVolumeCommand implements Runnable {

  @Parameters(
      index = "0",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName name;

  private final Function<String, HostVolume> volumes;

  HostVolumeCommand(Function<String, HostVolume> volumes) {
    this.volumes = volumes;
  }

  abstract void run(HostVolume volume) throws IOException;

  @Override
  public final void run() {
    try {
      run(volumes.apply(String.valueOf(name)));
    } catch (AccessDeniedException e) {
      throw new CommandFailure(
          ExitCode.DENIED,
          "only root may use " + e.getFile() + "; repeat the command with sudo -E",
          e);
    } catch (IOException | HostFailure e) {
      throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    }
  }
}
