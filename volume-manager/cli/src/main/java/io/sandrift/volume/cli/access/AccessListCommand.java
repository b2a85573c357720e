package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift access list}, which shows who may log in to a volume. It never shows
 * secrets.
 */
@Command(
    name = "list",
    aliases = "show",
    description = "Show who may log in to a volume. Secrets are never shown.",
    footer = "  sandrift access list db")
final class AccessListCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    shared.print(
        shared.connect().get(AccessCommand.path(volume), AccessView.class), AccessCommand::table);
  }
}
