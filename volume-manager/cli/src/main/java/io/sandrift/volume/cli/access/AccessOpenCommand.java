package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.OpenRequest;
import io.sandrift.volume.api.access.Revocation;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that open a volume to everybody, or close it. */
abstract class AccessOpenCommand implements Runnable {

  /** {@code sandrift access open}. */
  @Command(
      name = "open",
      description = "Let all initiators log in to a volume, except those that a rule denies.",
      footer = "  sandrift access open scratch")
  static final class Open extends AccessOpenCommand {
    @Override
    Answer<AccessView> change(AdminClient server, String path) {
      return server.put(path, new OpenRequest(true, Revocation.NONE), AccessView.class);
    }
  }

  /** {@code sandrift access close}. */
  @Command(
      name = "close",
      description = "Let only the initiators that a rule allows log in to a volume.",
      exitCodeList = {ExitCode.NOT_FOUND_LINE, DisconnectOption.IN_USE_LINE},
      footer = "  sandrift access close scratch")
  static final class Close extends AccessOpenCommand {

    @Mixin private DisconnectOption disconnect = new DisconnectOption();

    @Override
    Answer<AccessView> change(AdminClient server, String path) {
      return server.put(path, new OpenRequest(false, disconnect.choice()), AccessView.class);
    }
  }

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  abstract Answer<AccessView> change(AdminClient server, String path);

  @Override
  public void run() {
    Answer<AccessView> access = change(shared.connect(), AccessCommand.path(volume) + "/open");
    DisconnectOption.print(shared, access);
  }
}
