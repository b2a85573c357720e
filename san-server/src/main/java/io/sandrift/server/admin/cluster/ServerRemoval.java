package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.DistributionException;
import io.sandrift.server.distribution.Drain;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.redundancy.ServerRemovalMessages;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Removes servers: keeps new sessions and partitions off a server, moves the existing ones, and
 * reports progress.
 *
 * <p>This class has no state. A server is being removed if it is drained and has a removal plan.
 * Both facts are in ZooKeeper, so every server sees them, and the removal continues if the server
 * that was asked stops. A dead server needs no plan: its drain is marked as a removal, and the
 * primaries of its partitions replace its replicas. Safe for all threads that may wait.
 */
public final class ServerRemoval implements OperationSource {

  private static final String KIND = "remove";

  /** A plan that is older than the drain belongs to an earlier removal. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  private final Repartitioner repartitioner;
  private final Distribution distribution;
  private final DownServers gone;
  private final Trash trash;

  public ServerRemoval(
      Repartitioner repartitioner, Distribution distribution, DownServers gone, Trash trash) {
    this.trash = trash;
    this.gone = Objects.requireNonNull(gone);
    this.repartitioner = Objects.requireNonNull(repartitioner);
    this.distribution = Objects.requireNonNull(distribution);
  }

  /**
   * Starts or resumes emptying a server.
   *
   * @param bytesPerSecond the copy rate limit; 0 for none
   * @return the operation's id; the drain's id if the server holds no partitions
   * @throws Problem 409 if the other servers lack free space, or another plan runs; nothing is
   *     changed then
   */
  String begin(ServerId server, long bytesPerSecond, String by) {
    if (!gone.awaitGoneOrAnswering(server)) {
      throw new Problem(
          409,
          "plan-refused",
          "server %s doesn't answer, but is still registered; repeat this once it answers, or 'sandrift cluster status' shows it as down"
              .formatted(server));
    }
    if (gone.isGone(server)) {
      return removeDeadServer(server, by);
    }
    boolean wasDraining = distribution.isDraining(server);
    change(() -> distribution.drain(server, by));
    boolean isMoving = plan(server).filter(plan -> !plan.state().isOver()).isPresent();
    if (!isMoving) {
      try {
        isMoving = moveAway(server, bytesPerSecond, by);
      } catch (Problem refused) {
        if (!wasDraining) {
          change(() -> distribution.undrain(server));
        }
        throw refused;
      }
    }
    // Only now: a refusal leaves an earlier drain as it was.
    change(() -> distribution.remove(server, by));
    return isMoving ? KIND + "-" + server : DrainOperations.id(server);
  }

  private String removeDeadServer(ServerId server, String by) {
    Optional<String> obstacle = obstacle(gone.removalOf(server));
    if (obstacle.isPresent()) {
      throw new Problem(409, "plan-refused", obstacle.get());
    }
    trash.purgeLostWith(server, other -> distribution.isRemoved(other) && gone.isGone(other));
    trash.fitWithout(server, gone.running(), distribution::isRemoved);
    change(() -> distribution.remove(server, by));
    return gone.replicasAt(server) > 0 ? KIND + "-" + server : DrainOperations.id(server);
  }

  private Optional<String> obstacle(ServerRemovalMessages removal) {
    return removal.unreachableData(gone.running()::contains).or(removal::tooFewServers);
  }

  /** Starts moving the server's partitions. Returns false if there is nothing to move. */
  private boolean moveAway(ServerId server, long bytesPerSecond, String by) {
    repartitioner.stopPlanner(); // it may be moving copies to this server
    PlanRequest request = PlanRequest.removing(server);
    PlanResult planning =
        planDespiteTrash(
            () -> repartitioner.plan(request),
            () -> repartitioner.planWithoutTrash(request),
            () -> trash.fitWithout(server, gone.running(), distribution::isRemoved));
    if (planning instanceof PlanResult.Refused refused) {
      throw new Problem(409, "plan-refused", refused.reason());
    }
    var plan = ((PlanResult.Planned) planning).plan();
    if (plan.moves().isEmpty()) {
      return false;
    }
    if (repartitioner.run(plan, bytesPerSecond, by)
        instanceof Repartitioner.Answer.Refused refused) {
      throw new Problem(409, "plan-refused", refused.reason());
    }
    return true;
  }

  /**
   * If only volumes in the trash prevent a plan, lowers their replica count and plans again.
   * Purging them is left to the user.
   */
  static PlanResult planDespiteTrash(
      Supplier<PlanResult> plan, Supplier<PlanResult> planWithoutTrash, Runnable fitTrash) {
    PlanResult planning = plan.get();
    if (planning instanceof PlanResult.Planned) {
      return planning;
    }
    if (planWithoutTrash.get() instanceof PlanResult.Refused refused) {
      return refused;
    }
    fitTrash.run();
    planning = plan.get();
    return planning instanceof PlanResult.Refused refused
        ? new PlanResult.Refused(
            "deleted volumes are in the way ("
                + refused.reason()
                + "); see 'sandrift trash list', and restore them or run 'sandrift trash empty'")
        : planning;
  }

  private static void change(Runnable change) {
    try {
      change.run();
    } catch (DistributionException e) {
      throw new Problem(503, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Listing list() {
    List<Operation> operations = new ArrayList<>();
    for (DrainOperations.Drained drained : DrainOperations.drained(distribution)) {
      boolean isDeclaredLost = drained.drain().isRemoval() && gone.isGone(drained.server());
      plan(drained.server())
          .filter(plan -> plan.created().plus(MAX_CLOCK_SKEW).isAfter(drained.drain().since()))
          .map(plan -> operation(drained, plan))
          .filter(planned -> !isDeclaredLost || planned.state() == OperationState.DONE)
          .or(() -> isDeclaredLost ? Optional.of(replacement(drained)) : Optional.empty())
          .ifPresent(operations::add);
    }
    return Listing.all(operations);
  }

  private Operation operation(DrainOperations.Drained drained, PlanRecord plan) {
    OperationState state = PlanOperations.state(plan.state());
    if (state == OperationState.DONE && drained.sessions() > 0) {
      state = OperationState.RUNNING;
    }
    List<VolumeName> unreachable =
        plan.state().isMoving() ? gone.removalOf(drained.server()).unreachableVolumes() : List.of();
    return new Operation(
        KIND + "-" + drained.server(),
        drained.server().value(),
        state,
        PlanOperations.progress(repartitioner, plan),
        PlanOperations.words(repartitioner, plan)
            + "; "
            + drained.words()
            + (unreachable.isEmpty()
                ? ""
                : "; it waits for unreachable parts of "
                    + Words.listed(unreachable)
                    + ", see 'sandrift volume show'"),
        plan.by(),
        drained.drain().since(),
        state == OperationState.RUNNING ? null : ended(drained.drain(), plan),
        Map.of(
            "server",
            ServersResource.path(drained.server()),
            "plan",
            RepartitionResource.PLANS + "/" + plan.id()));
  }

  private Operation replacement(DrainOperations.Drained drained) {
    ServerId server = drained.server();
    long left = gone.replicasAt(server);
    Optional<ServerRemovalMessages> removal =
        left == 0 ? Optional.empty() : Optional.of(gone.removalOf(server));
    Optional<String> obstacle = removal.flatMap(this::obstacle);
    String progress =
        server
            + " is down; copies still to be made elsewhere: "
            + left
            + removal.flatMap(this::noDestination).map(words -> "; " + words).orElse("")
            + (removal.filter(ServerRemovalMessages::concernsNoVolume).isPresent()
                ? ", all of deleted volumes; 'sandrift trash empty' saves the wait"
                : "");
    OperationState state = left == 0 ? OperationState.DONE : OperationState.RUNNING;
    return new Operation(
        KIND + "-" + server,
        server.value(),
        obstacle.isPresent() ? OperationState.FAILED : state,
        left == 0 ? 1 : 0,
        obstacle.orElse(progress),
        drained.drain().by(),
        drained.drain().since(),
        null,
        Map.of());
  }

  private Optional<String> noDestination(ServerRemovalMessages removal) {
    Set<ServerId> drained =
        DrainOperations.drained(distribution).stream()
            .map(DrainOperations.Drained::server)
            .filter(server -> !gone.isGone(server))
            .collect(Collectors.toSet());
    return removal.noDestination(drained, gone.nearlyFull());
  }

  /** When both the partitions and the sessions had left the server. */
  private static @Nullable Instant ended(Drain drain, PlanRecord plan) {
    Instant emptied = drain.emptied();
    Instant moved = plan.ended();
    return emptied != null && moved != null && emptied.isAfter(moved) ? emptied : moved;
  }

  /** The newest plan to remove that server. */
  private Optional<PlanRecord> plan(ServerId server) {
    String purpose = PlanRequest.removing(server).toString();
    return repartitioner.history().stream()
        .filter(record -> record.plan().purpose().equals(purpose))
        .findFirst();
  }
}
