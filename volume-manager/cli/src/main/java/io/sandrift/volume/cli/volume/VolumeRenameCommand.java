package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.RenameRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume rename}, which renames a volume. Its iSCSI target name doesn't
 * change, so its hosts stay connected.
 */
@Command(
    name = "rename",
    description = {
      "Give a volume another name. Its hosts stay connected.",
      "",
      "Its target's name and its disk's identity stay, and so do its snapshots, schedules, access list and limits."
          + " A new volume that takes the old name gets a target with a suffix."
    },
    exitCodeList = {ExitCode.NOT_FOUND_LINE, "4:the new name is taken"},
    footer = {"  sandrift volume rename scratch reports"})
final class VolumeRenameCommand implements Runnable {
  @Mixin private NameArgument name = new NameArgument();

  @Parameters(
      index = "1",
      paramLabel = "NEW",
      converter = NameConverter.class,
      description = "Its new name.")
  private @Nullable VolumeName newName;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<VolumeView> volume =
        shared
            .connect()
            .put(
                name.path() + "/name",
                new RenameRequest(String.valueOf(newName)),
                VolumeView.class);
    shared.print(
        volume,
        renamed ->
            TextTable.headed(
                "Volume '%s' is now '%s'. Its target stays %s."
                    .formatted(name, newName, renamed.target())));
  }
}
