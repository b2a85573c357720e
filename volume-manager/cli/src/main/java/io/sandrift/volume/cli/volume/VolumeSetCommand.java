package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.Warnings;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift volume set}, which changes properties of an existing volume, such as
 * multipath, its cache mode, its disk class or its service class.
 */
@Command(
    name = "set",
    description = "Change how a volume is used. Existing sessions stay as they are.",
    modelTransformer = PropertyOptions.OfChange.class,
    exitCodeList = ExitCode.NOT_FOUND_LINE,
    footer = {
      "  sandrift volume set db --multipath",
      "  sandrift volume set db --no-multipath",
      "  sandrift volume set db --cache-mode write-through",
      "  sandrift volume set files --compression cold",
      "  sandrift volume set db --disk-class hdd",
      "  sandrift volume set db --service-class gold"
    })
final class VolumeSetCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    PropertyValues changes = PropertyOptions.asked(shared.command());
    if (changes.isEmpty()) {
      throw shared.misuse(
          "say what to change: "
              + PropertyOptions.changeable().stream()
                  .map(PropertyOptions::name)
                  .collect(Collectors.joining(", ")));
    }
    Answer<VolumeView> volume =
        shared
            .connect()
            .put(name.path() + "/properties", VolumeChangeRequest.of(changes), VolumeView.class);
    shared.print(volume, VolumeViews::one);
    Warnings.print(volume.value().warnings(), shared.format(), shared.err());
  }
}
