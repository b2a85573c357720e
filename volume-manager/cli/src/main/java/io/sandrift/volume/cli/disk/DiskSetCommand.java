package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.disks.DiskClassRequest;
import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift disk set}, which corrects a disk's class, such as {@code ssd} or
 * {@code hdd}.
 */
@Command(
    name = "set",
    description = {"Correct a disk's class."},
    exitCodeList = {
      "3:there is no such server or disk",
      "4:it was refused, and nothing was changed; the message says why"
    },
    footer = {
      "  sandrift disk set c:d2 --disk-class hdd",
      "  sandrift disk set c:data-dir --disk-class ssd"
    })
final class DiskSetCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Option(
      names = "--disk-class",
      required = true,
      paramLabel = "CLASS",
      description = "nvme, ssd, hdd, or a name of your own.")
  private String diskClass = "";

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    DiskCalls calls = new DiskCalls(admin);
    calls.print(calls.change(disk, "class", new DiskClassRequest(diskClass)));
  }
}
