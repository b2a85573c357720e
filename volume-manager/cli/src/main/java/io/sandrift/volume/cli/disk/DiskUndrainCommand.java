package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.disks.DiskUndrainRequest;
import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift disk undrain}, which stops the draining or removal of a disk, and
 * lets it receive replicas again.
 */
@Command(
    name = "undrain",
    description = {"Stop draining or removing a disk, and let it take copies again."},
    exitCodeList = {
      "3:there is no such server or disk",
      "4:it was refused, and nothing was changed; the message says why"
    },
    footer = {"  sandrift disk undrain c:d2", "  sandrift disk undrain c:data-dir --no-encrypt"})
final class DiskUndrainCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Option(
      names = "--no-encrypt",
      description =
          "Let it hold readable data, although the cluster encrypts and the disk doesn't. Needs an admin.")
  private boolean allowsPlain;

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    DiskCalls calls = new DiskCalls(admin);
    calls.print(calls.change(disk, "undrain", new DiskUndrainRequest(allowsPlain)));
  }
}
