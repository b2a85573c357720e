package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift server drain}, which moves all iSCSI sessions off a server, and keeps
 * new ones away from it. It also offers to move the data whose only replica is on that server.
 */
@Command(
    name = "drain",
    description = {
      "Move every session off a server, and send it no new ones.",
      "Names the volumes that have their only copy there, and offers to move it."
    },
    exitCodeList = {
      "3:there is no such server",
      "4:it is drained, but its stop would make hosts wait; or sessions or data can't be moved now"
    },
    footer = {
      "  sandrift server drain server-2",
      "  sandrift server drain server-2 --no-wait",
      "  sandrift server drain server-2 --move-data"
    })
public final class ServerDrainCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "ID", description = "The server.")
  private String server = "";

  @Mixin private DrainProgress drain = new DrainProgress();
  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    AdminClient client = admin.connect();
    Answer<ServerView> begun =
        client.post(
            ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server) + "/drain",
            ApiRequest.empty(),
            ServerView.class);
    drain.requireUnneeded(
        drain
            .follow(client, begun, spec.commandLine().getOut(), spec.commandLine().getErr())
            .value());
  }
}
