package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.HostTokenRequest;
import io.sandrift.volume.api.access.HostTokenView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift attachment token}, which prints a one-time token with which a Linux
 * host finds the cluster and attaches one volume.
 */
@Command(
    name = "token",
    description = {
      "Print a token with which one Linux host attaches this volume.",
      "",
      "It tells 'sandrift host attach' where the cluster is, and works once. The host keeps only the right to its own attachment."
    },
    footer = {
      "  sandrift attachment token db",
      "  sandrift attachment token images --shared --read-only --expires 1d"
    })
final class AttachmentTokenCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Option(names = "--shared", description = "Let other hosts have shared attachments meanwhile.")
  private boolean isShared;

  @Option(names = "--read-only", description = "Refuse the host's writes.")
  private boolean isReadOnly;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "How long it can be used, up to 7d (default: 1h).")
  private @Nullable String expires;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    HostTokenRequest body =
        new HostTokenRequest(
            !isShared,
            isReadOnly,
            UserCommand.lifetime(expires).orElse(HostTokenRequest.DEFAULT_SECONDS));
    Answer<HostTokenView> made =
        shared.connect().post(volume.path() + "/tokens", body, HostTokenView.class);
    if (!shared.isTable()) {
      shared.print(made.json(), TextTable::ofPairs);
      return;
    }
    shared.out().println(made.value().token());
    shared.out().flush();
    shared.note(
        "Valid for one host, until "
            + made.value().expires()
            + ". There, run this, and paste the token when it asks: sandrift host attach");
  }
}
