package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.Services.Service;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.LocalServerView;
import io.sandrift.volume.api.cluster.MaintenanceRequest;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.cluster.StopCheck;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Restarts a server while hosts keep working: drains it, restarts it, and waits for its replicas to
 * be in sync. The server is in maintenance mode meanwhile. That drains it, suppresses the alerts
 * about its absence, and keeps other machines from restarting even if this command is killed.
 */
final class SafeRestart {
  private static final Duration MAINTENANCE = Duration.ofMinutes(15);
  private static final Duration RENEWED_BELOW = Duration.ofMinutes(10);

  private final LocalMachine local;
  private final AdminClient client;
  private final String id;
  private final String path;
  private final RestartLock restartLock;
  private final boolean allowsPause;

  /**
   * When the server's maintenance was to end, as the restart lock was acquired; null if it had
   * none.
   */
  private @Nullable Instant earlierMaintenanceEnd;

  /** Whether the server was drained at that time. */
  private boolean wasDrained;

  SafeRestart(
      LocalMachine local,
      AdminClient client,
      String id,
      RestartLock restartLock,
      boolean allowsPause) {
    this.local = local;
    this.client = client;
    this.id = id;
    this.path = "/v1/servers/" + id;
    this.restartLock = restartLock;
    this.allowsPause = allowsPause;
  }

  /**
   * @param member null if the machine runs no member of ZooKeeper
   */
  void run(@Nullable Machine member) throws IOException, SetupException {
    awaitServer();
    restartLock.acquire(this::obstaclesToBegin);
    boolean keepsMaintenance =
        timeUntil(earlierMaintenanceEnd).compareTo(MAINTENANCE.plusMinutes(1)) > 0;
    if (earlierMaintenanceEnd != null && !keepsMaintenance) {
      local.tell(
          "Its maintenance is nearly over, or left by an earlier restart, and ends with this one.");
    }
    try {
      local.tell("Draining " + id + ".");
      restartLock.await("nothing was restarted", this::obstaclesToStop);
      if (member != null) {
        // First, because the others need ZooKeeper to take over from the server.
        local.restartMember(member);
        restartLock.await("only ZooKeeper was restarted", this::obstaclesToStop);
      }
    } catch (CommandFailure e) {
      try {
        restore(keepsMaintenance);
      } catch (CommandFailure endsByItself) {
        e.addSuppressed(endsByItself);
      }
      throw e;
    }
    local.tell("Restarting the server.");
    local.services.restart(Service.SERVER);
    awaitServer();
    restartLock.await(
        "the server is restarted, but copies are missing",
        () -> {
          List<String> incomplete =
              StopCheck.incompleteVolumes(
                  client.get("/v1/cluster", ClusterStatusView.class).value());
          if (incomplete.isEmpty()) {
            restore(keepsMaintenance);
          }
          return incomplete;
        });
    if (keepsMaintenance || wasOnlyDrained()) {
      local.tell("It stays drained, as it was; 'sandrift server undrain " + id + "' ends that.");
    }
  }

  private void awaitServer() throws IOException {
    String answering =
        local
            .await(
                Service.SERVER, () -> Optional.of(client.get("/v1/server", LocalServerView.class)))
            .value()
            .id();
    if (!answering.equals(id)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s is server %s; give --admin the address of this machine's, %s"
              .formatted(client, answering, id));
    }
  }

  private List<String> obstaclesToBegin() {
    StopCheck check = StopCheck.ask(client, id);
    requireMovableSessions(check.server());
    if (check.obstacles().isEmpty() && !check.costs().isEmpty() && !allowsPause) {
      // A copy may have caught up between the two requests.
      if (!StopCheck.ask(client, id).costs().equals(check.costs())) {
        return check.costs();
      }
      throw new CommandFailure(
          ExitCode.CONFLICT,
          ControlCharacters.escapeLine(String.join("; ", check.costs()))
              + ". Add a copy with 'sandrift volume replicas', or let hosts wait with --allow-pause");
    }
    earlierMaintenanceEnd = check.server().maintenanceUntil();
    wasDrained = check.server().draining();
    return check.obstacles();
  }

  /** Begins or renews the maintenance, too. */
  private List<String> obstaclesToStop() {
    ServerView server = client.get(path, ServerView.class).value();
    if (timeUntil(server.maintenanceUntil()).compareTo(RENEWED_BELOW) < 0) {
      client.put(
          path + "/maintenance",
          new MaintenanceRequest(MAINTENANCE.toSeconds(), /* force= */ false));
    }
    StopCheck check = StopCheck.ask(client, id);
    requireMovableSessions(check.server());
    List<String> obstacles = new ArrayList<>(check.obstacles());
    if (!allowsPause) {
      obstacles.addAll(check.costs());
    }
    if (!check.isAlone() && check.server().sessions() > 0) {
      obstacles.add("sessions are moving to other servers, or a multipath host has no other path");
    }
    return obstacles;
  }

  /** A host that can't log in again wouldn't only pause, so {@code --allow-pause} doesn't apply. */
  private static void requireMovableSessions(ServerView server) {
    String unmovable = server.unmovableSessions();
    if (unmovable != null) {
      throw new CommandFailure(ExitCode.CONFLICT, ControlCharacters.escapeLine(unmovable));
    }
  }

  /** Leaves the server as an administrator had set it. */
  private void restore(boolean keepsMaintenance) {
    if (!keepsMaintenance) {
      client.delete(path + "/maintenance");
    }
    if (wasOnlyDrained()) {
      client.post(path + "/drain", ApiRequest.empty());
    }
  }

  private boolean wasOnlyDrained() {
    return wasDrained && earlierMaintenanceEnd == null;
  }

  private static Duration timeUntil(@Nullable Instant end) {
    return end == null ? Duration.ZERO : Duration.between(Instant.now(), end);
  }
}
