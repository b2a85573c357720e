package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The part of {@code sandrift server remove} that takes the machine out of the ZooKeeper ensemble,
 * and waits until it no longer votes.
 */
final class MachineRemoval {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final AdminClient client;
  private final String name;

  MachineRemoval(AdminClient client, String name) {
    this.client = client;
    this.name = name;
  }

  /** Returns empty if Sandrift runs no member on such a machine. */
  Optional<EnsembleView.Machine> find() {
    return client.get(ClusterMembersCommand.PATH, EnsembleView.class).value().machines().stream()
        .filter(machine -> machine.name().equals(name))
        .findFirst();
  }

  /** Removes a machine that has no server. */
  void begin() {
    client.delete(ClusterMembersCommand.PATH + "/machines/" + ApiPaths.encoded(name));
  }

  /** Waits until the ensemble can do without the machine. */
  void awaitNonVoting() {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!isNonVoting()) {
      if (System.nanoTime() - end > 0) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            name
                + " is still needed as a voter, so leave it running; see 'sandrift cluster members', start the machines that are down, and repeat");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private boolean isNonVoting() {
    try {
      return find()
          .map(machine -> machine.leaving() && machine.role().is(EnsembleView.Role.OBSERVER))
          .orElse(true);
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.FAILURE) {
        // A change of voters interrupts ZooKeeper for a moment.
        return false;
      }
      throw e;
    }
  }
}
