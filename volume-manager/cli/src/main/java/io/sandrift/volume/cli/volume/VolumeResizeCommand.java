package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.NewSize;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextConverter;
import io.sandrift.volume.cli.Warnings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code sandrift volume resize}, which grows a volume. A volume can't shrink. */
@Command(
    name = "resize",
    description =
        "Make a volume larger; it can't become smaller. Initiators see the new size when they"
            + " rescan.",
    exitCodeList = {
      ExitCode.USAGE_LINE + ", or the size is less than now",
      ExitCode.NOT_FOUND_LINE
    },
    footer = {
      "  sandrift volume resize scratch --size 20GiB",
      "  sandrift volume resize scratch --size +5GiB"
    })
final class VolumeResizeCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(
      names = {"-s", "--size"},
      required = true,
      paramLabel = "SIZE",
      converter = Converter.class,
      description =
          "New size, at most 64TiB, such as 20GiB, or +5GiB to add that much; rounded up to whole blocks.")
  private @Nullable NewSize size;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if (size == null) {
      throw new IllegalStateException("picocli requires it");
    }
    AdminClient server = shared.connect();
    String path = name.path();
    PropertiesView present = server.get(path, VolumeView.class).value().properties();
    ByteSize wanted = size.from(present.sizeBytes()).roundedUpTo(Math.max(1, present.blockBytes()));
    Answer<VolumeView> volume =
        server.put(
            path + "/properties",
            VolumeChangeRequest.of(VolumeProperties.SIZE, wanted.bytes()),
            VolumeView.class);
    shared.print(volume, VolumeViews::one);
    Warnings.print(volume.value().warnings(), shared.format(), shared.err());
  }

  static final class Converter extends TextConverter<NewSize> {
    Converter() {
      super(NewSize::parse);
    }
  }
}
