package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift volume show}, which shows the properties and the state of one volume.
 */
@Command(
    name = "show",
    description = "Show one volume.",
    footer = {"  sandrift volume show scratch", "  sandrift volume show scratch -o yaml"})
final class VolumeShowCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    Answer<VolumeView> volume = shared.connect().get(name.path(), VolumeView.class);
    shared.print(volume, VolumeViews::one);
  }
}
