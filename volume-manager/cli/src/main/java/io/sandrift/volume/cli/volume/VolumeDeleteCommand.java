package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift volume delete}, which deletes a volume. By default the volume goes to
 * the trash, from which it can be restored for a while.
 */
@Command(
    name = "delete",
    aliases = "rm",
    description = {
      "Delete a volume. It stays in the trash for a while. Asks first, unless --yes is given.",
      "",
      "Its name is free at once. It waits in the trash for the time of the setting volume.trash, unless its space is needed; 'sandrift volume restore' brings it back."
    },
    exitCodeList = {
      ExitCode.FAILURE_LINE + "; or the answer was no",
      ExitCode.USAGE_LINE + "; or there is no terminal to ask at",
      ExitCode.NOT_FOUND_LINE,
      "4:it is mounted, attached or protected, or has snapshots"
    },
    footer = {
      "  sandrift volume delete scratch",
      "  sandrift volume delete scratch --yes --with-snapshots",
      "  sandrift volume delete scratch --yes --now"
    })
final class VolumeDeleteCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Mixin private Consent.Always consent = new Consent.Always();

  @Option(names = "--with-snapshots", description = "Delete its snapshots too. Its clones stay.")
  private boolean withSnapshots;

  @Option(
      names = "--disconnect",
      description = "Cut off the hosts that have it, or one of its snapshots, mounted.")
  private boolean disconnect;

  @Option(names = "--force", description = "Both --with-snapshots and --disconnect.")
  private boolean force;

  @Option(
      names = "--keep-snapshots",
      description = "Keep its snapshots, until each is deleted. They can be cloned and published.")
  private boolean keepSnapshots;

  @Option(names = "--now", description = "Bypass the trash. It can't be restored.")
  private boolean now;

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    AdminClient server = admin.connect();
    String path = name.path();
    VolumeView volume = server.get(path, VolumeView.class).value();
    VolumeView.Membership mirror = volume.features().mirror();
    if (mirror != null && mirror.role().is(MirrorRole.ACTIVE) && !mirror.departed()) {
      spec.commandLine()
          .getErr()
          .printf(
              "Warning: volume '%s' belongs to mirror '%s'. Its standby at %s will leave the mirror too, and go to the trash there later.%n",
              name, mirror.name(), mirror.pair());
    }
    consent.require(() -> question(volume));

    server.delete(
        path
            + "?force="
            + force
            + (withSnapshots ? "&withSnapshots=true" : "")
            + (disconnect ? "&disconnect=true" : "")
            + (keepSnapshots ? "&keepSnapshots=true" : "")
            + (now ? "&now=true" : ""));
    spec.commandLine().getErr().println("Volume '" + name + "' is deleted.");
    if (!now) {
      printTrashNote(server);
    }
  }

  private void printTrashNote(AdminClient server) {
    TrashView trash;
    try {
      trash = server.get(TrashCommand.PATH + "?volume=" + name, TrashView.class).value();
    } catch (CommandFailure e) {
      // A platform's token may not see the trash.
      return;
    }
    TrashView.Entry newest = trash.volumes().isEmpty() ? null : trash.volumes().get(0);
    if (trash.retentionSeconds() > 0
        && newest != null
        && newest.name().equals(String.valueOf(name))) {
      spec.commandLine()
          .getErr()
          .printf(
              "'sandrift volume restore %s' brings it back until %s, unless its space is needed.%n",
              name, TrashCommand.time(newest.until()));
    }
  }

  private String question(VolumeView volume) {
    int snapshots = volume.family().snapshots();
    return "Delete volume '%s' (%s, used %s) and all its data%s?"
        .formatted(
            name,
            new ByteSize(volume.sizeBytes()),
            VolumeViews.used(volume, "space counted with "),
            snapshots == 0 || keepSnapshots
                ? ""
                : ", with " + Words.counted(snapshots, "snapshot"));
  }
}
