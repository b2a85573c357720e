package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.AddressUsersView;
import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerRemovalRequest;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift server remove}, which takes a server out of the cluster permanently.
 * Its sessions and partitions move to the other servers; if it is lost, its replicas are rebuilt
 * from theirs. A machine that joined with a token also leaves the ZooKeeper ensemble.
 */
@Command(
    name = "remove",
    description = {
      "Empty a server for good: move its sessions and its partitions to the others.",
      "Can be repeated after it was cut off. When it has ended, stop the server.",
      "If the server is permanently lost, its copies are rebuilt from the others at once.",
      "A machine or witness that has joined with a token also leaves ZooKeeper, and erases its keys.",
      "Says first if that ends failover, or may cut a paired site off, and asks at a terminal.",
      "Afterwards, it says where else the server's addresses may be configured."
    },
    exitCodeList = {
      "3:there is no such server",
      "4:the others have no free space or no copy, or another plan runs; the message says which"
    },
    footer = {
      "  sandrift server remove server-2",
      "  sandrift server remove server-2 --rate 50MiB"
    })
public final class ServerRemoveCommand implements Runnable {

  private static final AddressUsersView NO_ADDRESS_USERS =
      new AddressUsersView(List.of(), List.of());

  @Parameters(index = "0", paramLabel = "ID", description = "The server.")
  private String server = "";

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = RateConverter.class,
      description = "The most to copy each second (default: no limit).")
  private ByteSize rate = new ByteSize(0);

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    AdminClient client = admin.connect();
    MachineRemoval machine = new MachineRemoval(client, server);
    Optional<EnsembleView.Machine> member = machine.find();
    boolean hasServer = member.isEmpty() || member.get().hasServer();
    List<String> costs = new ArrayList<>();
    member.map(EnsembleView.Machine::removalCost).ifPresent(costs::add);
    if (hasServer && !isRunning(client) && hasTrash(client)) {
      costs.add(
          server
              + " isn't running, so volumes in the trash that have data only there are purged; start it first to keep them");
    }
    AddressUsersView addressUsers = hasServer ? addressUsers(client) : NO_ADDRESS_USERS;
    costs.addAll(addressUsers.warnings());
    consent.require(costs, spec.commandLine().getErr());
    if (hasServer) {
      empty(client, out);
    } else {
      machine.begin();
    }
    if (member.isPresent()) {
      machine.awaitNonVoting();
      out.println(
          server
              + " has no data and no vote; if it runs, it erases its keys and stops within a minute");
    } else {
      out.println(server + " owns nothing and serves nobody; it can be stopped now, or stay off");
    }
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    addressUsers.notes().forEach(note -> err.println(ControlCharacters.escapeLine(note)));
    err.flush();
  }

  private AddressUsersView addressUsers(AdminClient client) {
    String path = ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server) + "/address-users";
    return client.get(path, AddressUsersView.class).value();
  }

  private static boolean hasTrash(AdminClient client) {
    return !client.get("/v1/trash", TrashView.class).value().volumes().isEmpty();
  }

  private boolean isRunning(AdminClient client) {
    return client.get(ServerListCommand.SERVERS, ServerList.class).value().servers().stream()
        .anyMatch(each -> each.id().equals(server) && each.state().is(ServerView.State.ALIVE));
  }

  private void empty(AdminClient client, PrintWriter out) {
    OperationWatch watch = new OperationWatch(client, spec.commandLine().getErr());
    String path = ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server) + "/remove";
    ServerRemovalRequest request = new ServerRemovalRequest(rate.bytes());
    String operation = client.begin(path, request);
    out.println(
        server + " takes no new sessions and no new volumes; the ones that it has move away");
    out.flush();
    while (!watch.untilDone(operation).value().kind().equals("drain")) {
      // Again, as a volume that was just being made may have come to it after the first plan;
      // when there is nothing left to move, the operation is the drain.
      operation = client.begin(path, request);
    }
  }
}
