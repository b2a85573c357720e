package io.sandrift.server.balance;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.placement.HomeServer;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves an empty volume's partitions to this server as soon as its only host logs in here, which
 * makes this server the volume's home server. The planner would wait, and take small steps, while
 * the host fills the volume in the wrong places. The replicas move by an ordinary plan, so no write
 * is at risk, and the planner finishes whatever is left. Each volume has a plan of its own, and the
 * plans run side by side.
 *
 * <p>The thread {@code balance-home} never waits, so it answers the other servers in time when many
 * hosts log in at once. The thread {@code balance-home-plan} waits for ZooKeeper.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
public final class EmptyVolumeLocalizer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EmptyVolumeLocalizer.class);
  private static final Topic<UUID, Use> USE = Topic.json("balance.use", UUID.class, Use.class);

  /** Asks a primary to prefer the sender wherever that has a copy. */
  private static final Topic<UUID, Boolean> LEAD =
      Topic.json("balance.lead", UUID.class, Boolean.class);

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A volume counts as empty with up to this much data on each server, since its host is writing
   * already.
   */
  private static final long EMPTY_BYTES = 64L << 20;

  /** A server may be too busy to answer, and a volume that has just opened may lack primaries. */
  private static final int TRIES = 10;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private record Use(long bytes, int sessions) {}

  /** A host's login, and how often it may still be considered. */
  private record Login(VolumeId lineage, boolean isOnThisMachine, int tries) {}

  private final BalanceAgent.LocalComponents local;
  private final ToIntFunction<VolumeName> hostSessions;
  private final Supplier<List<Member>> members;
  private final Predicate<LineageSpec> mayBeHome;
  private final PlannerMoves plans;
  private final Worker thread = new Worker("balance-home");
  private final Worker planning = new Worker("balance-home-plan");
  private final PeerRpc calls;

  /**
   * @param hostSessions counts the sessions that hosts have with a volume at this server
   * @param mayBeHome whether the planner's mode and this server's disks allow it; may block
   */
  public EmptyVolumeLocalizer(
      BalanceAgent.LocalComponents local,
      ToIntFunction<VolumeName> hostSessions,
      Supplier<List<Member>> members,
      Predicate<LineageSpec> mayBeHome,
      PlannerMoves plans,
      PeerCalls calls) {
    this.local = local;
    this.hostSessions = hostSessions;
    this.members = members;
    this.mayBeHome = mayBeHome;
    this.plans = plans;
    this.calls = new PeerRpc(calls, thread);
  }

  public void start() {
    calls.serve(USE, (from, id) -> CompletableFuture.completedFuture(use(new VolumeId(id))));
    calls.serve(
        LEAD,
        (from, id) -> {
          local.volumes().mapOf(new VolumeId(id)).ifPresent(map -> prefer(from, map));
          return CompletableFuture.completedFuture(true);
        });
  }

  /**
   * On any thread.
   *
   * @param isOnThisMachine whether the host runs on this server's machine; if not, the volume must
   *     admit no other host
   */
  public void hostArrived(VolumeId lineage, boolean isOnThisMachine) {
    thread.execute(() -> consider(new Login(lineage, isOnThisMachine, TRIES)));
  }

  @Override
  public void close() {
    thread.close();
    planning.close();
  }

  private void consider(Login login) {
    HostedLineage volume = candidate(login).orElse(null);
    if (volume == null || use(login.lineage()).bytes() > EMPTY_BYTES) {
      return;
    }
    if (!hasHost(volume)) {
      retry(login); // the session may not be counted yet
      return;
    }
    Map<ServerId, String> zones =
        members.get().stream().collect(Collectors.toMap(Member::id, Member::zone));
    calls
        .askAll(zones.keySet(), USE, login.lineage().value(), RPC_TIMEOUT)
        .thenAccept(
            uses -> {
              if (uses.size() < zones.size()) {
                retry(login);
              } else if (uses.keySet().containsAll(volume.map().servers())
                  && uses.values().stream().allMatch(use -> use.bytes() <= EMPTY_BYTES)
                  && uses.values().stream().mapToInt(Use::sessions).sum() == 1) {
                planning.execute(() -> plan(login, zones));
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  /**
   * The login's volume, unless it is to stay as it is. A host on another machine gives a volume
   * only its first home. Its session may move often, and the planner limits the bytes that follow.
   */
  private Optional<HostedLineage> candidate(Login login) {
    return local
        .volumes()
        .hosted(login.lineage())
        .filter(
            volume ->
                volume.spec().locality() == Locality.AUTO
                    || volume.spec().locality() == Locality.LOCAL)
        .filter(volume -> !isHome(volume))
        .filter(
            volume -> login.isOnThisMachine() || HomeServer.of(volume.map().entries()).isEmpty());
  }

  private void retry(Login login) {
    if (login.tries() > 1) {
      thread.after(
          RETRY_PAUSE,
          () -> consider(new Login(login.lineage(), login.isOnThisMachine(), login.tries() - 1)));
    }
  }

  /** Blocks. The volume may have changed while other plans were begun. */
  private void plan(Login login, Map<ServerId, String> zones) {
    try {
      candidate(login)
          .filter(volume -> hasHost(volume) && mayBeHome.test(volume.spec()))
          .ifPresent(volume -> moveReplicasHere(volume, zones));
    } catch (CatalogException e) {
      LOG.debug("A home for {} waits for ZooKeeper: {}", login.lineage(), e.getMessage());
      retry(login);
    }
  }

  private void moveReplicasHere(HostedLineage volume, Map<ServerId, String> zones) {
    LineageSpec spec = volume.spec();
    PartitionMap map = volume.map();
    List<Move> moves =
        IntStream.range(0, map.size())
            .boxed()
            .flatMap(
                partition ->
                    HomeServer.replacedBy(local.self(), map.entry(partition).replicas(), zones)
                        .stream()
                        .map(
                            from ->
                                new Move(spec.name(), spec.id(), partition, from, local.self(), 0)))
            .toList();
    if (moves.isEmpty()
        || plans.runForPlanner(new Plan("balance", moves, 0, List.of())).isPresent()) {
      LOG.info("Volume '{}' is empty, and gets its home here, beside its host", spec.name());
      thread.execute(() -> requestPrimaryRoles(volume, TRIES));
    }
  }

  /** Tries don't count while the volume's replicas move, which may wait for other volumes'. */
  private void requestPrimaryRoles(HostedLineage volume, int tries) {
    VolumeId id = volume.spec().id();
    if (tries > 0 && !isHome(volume) && hasHost(volume)) {
      calls.askAll(volume.map().servers(), LEAD, id.value(), RPC_TIMEOUT);
      int left = isComingHere(id) ? tries : tries - 1;
      thread.after(RETRY_PAUSE, () -> requestPrimaryRoles(volume, left));
    }
  }

  private boolean isComingHere(VolumeId id) {
    return plans.unfinished().stream()
        .filter(record -> record.state().isMoving())
        .flatMap(record -> record.plan().moves().stream())
        .anyMatch(move -> move.volumeId().equals(id) && move.to().equals(local.self()));
  }

  private boolean hasHost(HostedLineage volume) {
    return hostSessions.applyAsInt(volume.spec().name()) > 0;
  }

  private void prefer(ServerId home, PartitionMap map) {
    for (int partition = 0; partition < map.size(); partition++) {
      local.prefer(home, new PartitionId(map.volume(), partition), map.entry(partition));
    }
  }

  private boolean isHome(HostedLineage volume) {
    return HomeServer.primaryCounts(volume.map().entries()).keySet().equals(Set.of(local.self()));
  }

  private Use use(VolumeId id) {
    return new Use(
        local.disks().allocatedBytes(id),
        local
            .volumes()
            .hosted(id)
            .map(open -> hostSessions.applyAsInt(open.spec().name()))
            .orElse(0));
  }
}
