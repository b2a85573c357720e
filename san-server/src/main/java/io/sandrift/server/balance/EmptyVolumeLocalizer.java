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
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.HomeServer;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves an empty volume's partitions to this server as soon as a host on this machine logs in to
 * it, which makes this server the volume's home server. The planner would wait, and take small
 * steps, while the host fills the volume in the wrong places. The replicas move by an ordinary
 * plan, so no write is at risk, and the planner finishes whatever is left. Runs on the thread
 * {@code balance-home}.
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

  /** A volume that has just opened may lack its primaries, so they are asked for some seconds. */
  private static final int LEAD_TRIES = 10;

  private record Use(long bytes, int sessions) {}

  private final BalanceAgent.LocalComponents local;
  private final Supplier<List<Member>> members;
  private final Predicate<LineageSpec> mayBeHome;
  private final PlannerMoves plans;
  private final Worker thread = new Worker("balance-home");
  private final PeerRpc calls;

  /**
   * @param mayBeHome whether the planner's mode and this server's disks allow it; may block
   */
  public EmptyVolumeLocalizer(
      BalanceAgent.LocalComponents local,
      Supplier<List<Member>> members,
      Predicate<LineageSpec> mayBeHome,
      PlannerMoves plans,
      PeerCalls calls) {
    this.local = local;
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

  /** On any thread. */
  public void hostArrived(VolumeId lineage) {
    thread.execute(() -> local.volumes().hosted(lineage).ifPresent(this::consider));
  }

  @Override
  public void close() {
    thread.close();
  }

  private void consider(HostedLineage volume) {
    VolumeId id = volume.spec().id();
    if (use(id).bytes() > EMPTY_BYTES || isHome(volume)) {
      return;
    }
    Map<ServerId, String> zones =
        members.get().stream().collect(Collectors.toMap(Member::id, Member::zone));
    calls
        .askAll(zones.keySet(), USE, id.value(), RPC_TIMEOUT)
        .thenAccept(
            uses -> {
              if (uses.size() == zones.size()
                  && uses.keySet().containsAll(volume.map().servers())
                  && uses.values().stream().allMatch(use -> use.bytes() <= EMPTY_BYTES)
                  && uses.values().stream().mapToInt(Use::sessions).sum() <= 1
                  && mayBeHome.test(volume.spec())) {
                moveReplicasHere(volume, zones);
              }
            })
        .exceptionally(FaultHandler::endOfChain);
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
      requestPrimaryRoles(volume, LEAD_TRIES);
    }
  }

  private void requestPrimaryRoles(HostedLineage volume, int tries) {
    if (tries > 0 && !isHome(volume) && use(volume.spec().id()).sessions() > 0) {
      calls.askAll(volume.map().servers(), LEAD, volume.spec().id().value(), RPC_TIMEOUT);
      thread.after(Duration.ofSeconds(1), () -> requestPrimaryRoles(volume, tries - 1));
    }
  }

  /** Leaves moving partitions alone: the order of their replicas says which one is dropped. */
  private void prefer(ServerId home, PartitionMap map) {
    int copies = local.volumes().hosted(map.volume()).map(open -> open.spec().replicas()).orElse(0);
    for (int partition = 0; partition < map.size(); partition++) {
      PartitionState entry = map.entry(partition);
      if (entry.replicas().indexOf(home) > 0 && entry.replicas().size() <= copies) {
        local.prefer(home, new PartitionId(map.volume(), partition), entry);
      }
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
            .map(open -> local.qos().sessionsOf(open.spec().name()))
            .orElse(0));
  }
}
