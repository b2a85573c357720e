package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift server undrain}, which lets a drained server accept iSCSI sessions
 * again.
 */
@Command(
    name = "undrain",
    description = {
      "Let a server take sessions again.",
      "Waits up to a minute for this machine's server to start."
    },
    exitCodeList = "3:there is no such server",
    footer = {"  sandrift server undrain server-2"})
public final class ServerUndrainCommand implements Runnable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  @Parameters(index = "0", paramLabel = "ID", description = "The server.")
  private String server = "";

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    AdminClient client = admin.connect();
    if (client.isOfThisMachine()) {
      awaitStart(client);
    }
    client.post(
        ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server) + "/undrain",
        ApiRequest.empty());
    spec.commandLine().getOut().println(server + " takes sessions again");
    spec.commandLine().getOut().flush();
  }

  private void awaitStart(AdminClient client) {
    long end = System.nanoTime() + START_TIMEOUT.toNanos();
    for (boolean isFirst = true; System.nanoTime() - end < 0; isFirst = false) {
      try {
        client.get(ServerListCommand.SERVERS);
        return;
      } catch (CommandFailure e) {
        if (e.exitCode() == ExitCode.DENIED) {
          throw e;
        }
      }
      if (isFirst) {
        spec.commandLine().getErr().println("Waiting for this machine's server to start.");
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }
}
