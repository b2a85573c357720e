package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift disk drain}, which moves a disk's replicas to the other disks of its
 * server, and keeps new replicas off it. The server continues if the command is interrupted.
 */
@Command(
    name = "drain",
    description = {
      "Move a disk's copies to the other disks of its server, and give it no new ones.",
      "The server continues if this command is interrupted, and after a restart."
    },
    exitCodeList = {
      "3:there is no such server or disk",
      "4:it was refused, and nothing was changed; the message says why"
    },
    footer = {"  sandrift disk drain c:d2", "  sandrift disk drain c:data-dir --no-wait"})
final class DiskDrainCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Option(names = "--no-wait", description = "Return at once; the drain continues.")
  private boolean isDetached;

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    DiskCalls calls = new DiskCalls(admin);
    Answer<DisksView> answer = calls.change(disk, "drain", ApiRequest.empty());
    calls.print(isDetached ? answer : calls.awaitEnd(disk, DiskView.State.DRAINING));
  }
}
