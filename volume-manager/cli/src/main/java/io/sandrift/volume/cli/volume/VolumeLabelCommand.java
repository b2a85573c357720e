package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.VolumeMixin;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume label}, which sets or removes labels (keys with values) of a
 * volume.
 */
@Command(
    name = "label",
    description = "Set or remove labels of a volume. Its other labels stay.",
    footer = {
      "  sandrift volume label db tier=gold team=web",
      "  sandrift volume label db trial-",
      "  sandrift volume list --label tier=gold"
    })
final class VolumeLabelCommand implements Runnable {
  @Mixin private NameArgument name = new NameArgument();

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "LABEL",
      description = LabelArguments.CHANGES)
  private List<String> changes = new ArrayList<>();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    VolumeChangeRequest request =
        new VolumeChangeRequest(PropertyValues.NONE, LabelArguments.changes(changes));
    Answer<VolumeView> volume =
        shared.connect().put(name.path() + "/properties", request, VolumeView.class);
    shared.print(volume, VolumeViews::one);
  }
}
