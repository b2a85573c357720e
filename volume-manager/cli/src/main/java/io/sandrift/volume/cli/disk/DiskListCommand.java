package io.sandrift.volume.cli.disk;

import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift disk list}, which lists the disks of all servers, with their class,
 * space, drive and state.
 */
@Command(
    name = "list",
    description = {
      "List the disks of all servers, with their class, space, drive and state.",
      "DELAY is how long a request that needed the disk has lately taken.",
      "-o wide adds the mount point, and the drive's serial number, slot, model and SMART.",
      "SMART is the age of the last report on its drive's health; with 'unknown', nothing watches the drive."
    },
    footer = {
      "  sandrift disk list",
      "  sandrift disk list -o wide",
      "  sandrift disk list -o json"
    })
final class DiskListCommand implements Runnable {

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    new DiskCalls(admin).print(DiskCalls.list(admin.connect()));
  }
}
