package io.sandrift.deploy.machine;

import io.sandrift.load.json.Json;
import io.sandrift.volume.api.cluster.LocalServerView;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.cluster.StopCheck;
import java.time.Duration;
import java.util.List;

/**
 * Holds up a machine's shutdown while hosts need its server. If all machines shut down together,
 * the first one stops at once, and the others keep serving until the last host has logged out.
 */
final class SafeShutdown {
  /** Outlasts the server's stop, after which its absence holds the other machines up. */
  private static final Duration MAINTENANCE = Duration.ofMinutes(2);

  /** A host has no session for a few seconds while it changes its server. */
  private static final Duration QUIET = Duration.ofSeconds(15);

  private final AdminClient client;
  private final RestartLock restartLock;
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
    if (seesSessions()) {
      lastSessionAt = System.nanoTime();
    }
    return System.nanoTime() - lastSessionAt > QUIET.toNanos();
  }

  /** Nobody answers once the other machines have seen the last host leave, and have stopped. */
  private boolean seesSessions() {
    try {
      return client.get("/v1/servers", ServerList.class).value().servers().stream()
          .anyMatch(server -> server.sessions() > 0);
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** Begins a maintenance, unless there are reasons not to stop; then it returns those. */
  private List<String> claimTurn() {
    String id = client.get("/v1/server", LocalServerView.class).value().id();
    StopCheck check = StopCheck.ask(client, id);
    if (check.reasons().isEmpty() && !check.server().draining()) {
      client.put(
          "/v1/servers/" + id + "/maintenance",
          Json.MAPPER.createObjectNode().put("seconds", MAINTENANCE.toSeconds()));
    }
    return check.reasons();
  }
}
