package io.sandrift.deploy.machine;

import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.LocalServerView;
import io.sandrift.volume.api.cluster.MaintenanceRequest;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.sessions.SessionList;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.cluster.StopCheck;
import java.time.Duration;
import java.util.List;

/**
 * Holds up a machine's shutdown while hosts on the cluster's own machines need its server. If all
 * machines shut down together, the first one stops at once, and the others keep serving until the
 * last such host has logged out. Hosts elsewhere don't count, since nothing says that they will
 * ever log out.
 */
final class SafeShutdown {
  /** Outlasts the server's stop, after which its absence holds the other machines up. */
  private static final Duration MAINTENANCE = Duration.ofMinutes(2);

  /** A host has no session for a few seconds while it changes its server. */
  private static final Duration QUIET = Duration.ofSeconds(15);

  private final AdminClient client;
  private final RestartLock restartLock;
  private final MachineAddresses machines = new MachineAddresses();
  private long lastSessionAt = System.nanoTime();

  SafeShutdown(AdminClient client, RestartLock restartLock) {
    this.client = client;
    this.restartLock = restartLock;
  }

  void await() {
    restartLock.await(
        "hosts still need this server",
        () -> haveHostsLeft() ? List.of() : restartLock.tryAcquire(this::claimTurn));
  }

  private boolean haveHostsLeft() {
    try {
      List<ServerView> servers = client.get("/v1/servers", ServerList.class).value().servers();
      if (seesSessions(servers)) {
        lastSessionAt = System.nanoTime();
      } else if (servers.size() == 1) {
        return true; // No host can be on its way to another server.
      }
    } catch (CommandFailure e) {
      // Nobody answers once the other machines have seen the last host leave, and have stopped.
    }
    return System.nanoTime() - lastSessionAt > QUIET.toNanos();
  }

  private boolean seesSessions(List<ServerView> servers) {
    servers.forEach(machines::add);
    try {
      client.get("/v1/ensemble", EnsembleView.class).value().machines().forEach(machines::add);
    } catch (CommandFailure e) {
      // The roster only adds the machines that run no server.
    }
    return client.list("/v1/sessions", "sessions", SessionList.class).value().sessions().stream()
        .map(SessionView::address)
        .anyMatch(machines::includes);
  }

  /** Begins a maintenance, unless there are reasons not to stop; then it returns those. */
  private List<String> claimTurn() {
    String id = client.get("/v1/server", LocalServerView.class).value().id();
    StopCheck check = StopCheck.ask(client, id);
    if (check.reasons().isEmpty() && !check.server().draining()) {
      client.put(
          "/v1/servers/" + id + "/maintenance",
          new MaintenanceRequest(MAINTENANCE.toSeconds(), /* force= */ false));
    }
    return check.reasons();
  }
}
