package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.repartition.VolumeLoadView;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.cli.repartition.RepartitionViews;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift volume load}, which shows the I/O load and the server of each
 * partition of a volume.
 */
@Command(
    name = "load",
    description = "Show the I/O load of each partition of a volume, and its server.",
    footer = {"  sandrift volume load scratch", "  sandrift volume load scratch -o json"})
final class VolumeLoadCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    shared.print(
        shared.connect().get(name.path() + "/load", VolumeLoadView.class), RepartitionViews::load);
  }
}
