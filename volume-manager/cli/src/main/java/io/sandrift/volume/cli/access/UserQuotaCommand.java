package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.users.QuotaRequest;
import io.sandrift.volume.api.users.UserView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.SizeConverter;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift user quota}, which changes the storage quota of a user who is
 * restricted to volume names with a given prefix. Existing volumes are not affected.
 */
@Command(
    name = "quota",
    description =
        "Change the quota of a user who is bound to a prefix. Volumes that exist stay as they are.",
    footer = {"  sandrift user quota k8s 20TiB", "  sandrift user quota k8s 0"})
final class UserQuotaCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "The most that the sizes of its volumes may add up to; 0 means no limit.")
  private ByteSize quota = new ByteSize(0);

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<UserView> user =
        shared
            .connect()
            .put(
                UserCommand.path(name) + "/quota", new QuotaRequest(quota.bytes()), UserView.class);
    shared.print(
        user,
        view -> TextTable.ofPairs().row("Name", name).row("Volumes", UserCommand.scope(view)));
  }
}
