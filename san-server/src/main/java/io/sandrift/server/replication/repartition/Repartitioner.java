package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.reconcile.MoveOrders;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanMaker;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRecords;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.PlanState;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Offers the operations on plans for moving partitions between servers: make, run, watch, pause,
 * resume, cancel and undo. Any server performs them for the whole cluster. Thread-safe; blocks on
 * ZooKeeper and on other servers.
 */
public final class Repartitioner implements PlannerMoves, AutoCloseable {

  /** The author of the plans that a setting of releases up to 0.8 has started. */
  private static final String AUTO_REBALANCE = "auto-rebalance";

  /** How a request to run or change a plan ended. */
  public sealed interface Answer {

    /** It is done. */
    record Done(PlanRecord record) implements Answer {}

    /**
     * It can't be done.
     *
     * @param reason why, and what to do
     */
    record Refused(String reason) implements Answer {}

    /** There is no such plan. */
    record Unknown() implements Answer {}
  }

  /**
   * How far a plan is.
   *
   * @param movesMade of the plan's moves
   * @param bytesMoved by these, and of the moves in progress
   * @param bytesPerSecond of all servers together, lately
   */
  public record Progress(
      PlanRecord record,
      int movesMade,
      long bytesMoved,
      double bytesPerSecond,
      List<MoveReport> reports) {

    /** Why some move waits. */
    public Optional<String> obstacle() {
      return reports.stream().filter(MoveReport::waits).map(MoveReport::activity).findFirst();
    }
  }

  private final VolumeCatalog catalog;
  private final PartitionMaps maps;
  private final CatalogCache catalogCache;
  private final PlanRecords records;
  private final InstantSource clock;
  private final RepartitionAgent agent;
  private final PlanInputs inputs;
  private final ServerId self;

  /** This server, and the data that it holds. */
  public record Local(ServerId self, HostedLineages volumes, StoreCapacity room) {}

  /**
   * What is known about all servers, and how to call them.
   *
   * @param members the servers that are registered now
   * @param isDraining whether a server is being emptied, so that nothing is to move there
   * @param withoutClass the servers that lack a class of disk; none for the empty name
   * @param slowdown a server's current client latency relative to light load; 1 if unknown
   */
  public record Servers(
      PeerCalls calls,
      Supplier<List<Member>> members,
      Supplier<SystemLoad> load,
      Predicate<ServerId> isDraining,
      Function<String, Set<ServerId>> withoutClass,
      RepartitionAgent.Slowdown slowdown) {}

  public Repartitioner(
      Local local,
      VolumeCatalog catalog,
      PartitionMaps maps,
      PlanRecords records,
      Servers servers,
      CatalogCache catalogCache,
      InstantSource clock) {
    this.catalogCache = catalogCache;
    this.self = local.self();
    this.catalog = catalog;
    this.maps = maps;
    this.records = records;
    this.clock = clock;
    this.agent =
        new RepartitionAgent(self, local.volumes(), maps, records, servers.slowdown(), clock);
    this.inputs = new PlanInputs(local, servers, PartitionRates.INTERVAL);
  }

  /** Sets the number of this server's attempts at one move after which a plan fails. */
  void setMaxAttempts(int attempts) {
    agent.setMaxAttempts(attempts);
  }

  /** What plans ask of the reconciler. */
  public MoveOrders orders() {
    return agent.orders();
  }

  /** How fast replicas are to be copied, for plans and otherwise. */
  public ResyncThrottle resyncPace() {
    return agent.resyncPace();
  }

  /**
   * Starts answering other servers' requests for planning input. Others ask as soon as this server
   * is a member.
   */
  public void listen() {
    inputs.start();
  }

  /** Begins to take part. */
  public void start() {
    agent.start();
  }

  @Override
  public void close() {
    agent.close();
    inputs.close();
    records.close();
  }

  /** The current input for planning. */
  public ClusterFacts clusterFacts() {
    return inputs.take(LineageSpec.allOf(catalog.list()));
  }

  /** Makes a plan without running it. A volume that it names stands for its lineage. */
  public PlanResult plan(PlanRequest request) {
    List<Volume> all = catalog.list();
    return PlanMaker.plan(
        inputs.take(LineageSpec.allOf(all)), request.forLineagesOf(all), expectedRate());
  }

  /** Makes the plan that would be possible without the lineages that are wholly in the trash. */
  public PlanResult planWithoutTrash(PlanRequest request) {
    List<Volume> all = catalog.list();
    List<LineageSpec> inUse =
        LineageSpec.allOf(all).stream().filter(lineage -> !lineage.isInTrash()).toList();
    return PlanMaker.plan(inputs.take(inUse), request.forLineagesOf(all), expectedRate());
  }

  /** The rate that copying reached when it last ran here; 0 if it never did. */
  public double expectedRate() {
    return agent.bytesPerSecond();
  }

  /**
   * Runs a plan, unless it is out of date, doesn't fit, or one of its volumes has another.
   *
   * @param bytesPerSecond the most that all its moves together copy; 0 for no limit
   */
  public Answer run(Plan plan, long bytesPerSecond, String by) {
    if (plan.moves().isEmpty()) {
      return new Answer.Refused("the plan has no moves: all is as it should be");
    }
    stopPlanner();
    Optional<String> obstacle =
        records
            .conflictingWith(plan)
            .map(Repartitioner::inTheWay)
            .or(() -> PlanCheck.obstacle(plan, clusterFacts(), maps::find));
    if (obstacle.isPresent()) {
      return new Answer.Refused(obstacle.get());
    }
    PlanRecords.Beginning beginning = records.begin(plan, bytesPerSecond, by);
    if (beginning instanceof PlanRecords.Beginning.Busy busy) {
      return new Answer.Refused(inTheWay(busy.other()));
    }
    return new Answer.Done(((PlanRecords.Beginning.Begun) beginning).record());
  }

  @Override
  public OptionalLong runForPlanner(Plan plan, long bytesPerSecond) {
    return records.begin(plan, bytesPerSecond, PlanRecord.PLANNER)
            instanceof PlanRecords.Beginning.Begun begun
        ? OptionalLong.of(begun.record().id())
        : OptionalLong.empty();
  }

  @Override
  public void stopPlanner() {
    unfinished().stream()
        .filter(Repartitioner::isThePlanners)
        .forEach(its -> cancel(its.id(), true));
  }

  @Override
  public PlanState stateOf(long id) {
    return records.find(id).map(PlanRecord::state).orElse(PlanState.DONE);
  }

  public static boolean isThePlanners(PlanRecord record) {
    return record.by().equals(PlanRecord.PLANNER);
  }

  public static boolean isByHand(PlanRecord record) {
    return !isThePlanners(record) && !record.by().equals(AUTO_REBALANCE);
  }

  @Override
  public List<PlanRecord> unfinished() {
    return records.cached().stream().filter(record -> !record.state().isOver()).toList();
  }

  private static String inTheWay(PlanRecord other) {
    return "plan %d (%s) moves the same volumes; wait for its end, or cancel it"
        .formatted(other.id(), other.plan().purpose());
  }

  @Override
  public List<PlanRecord> history() {
    return records.list();
  }

  public Optional<Progress> progress(long id) {
    return records.find(id).map(this::progressOf);
  }

  private Progress progressOf(PlanRecord record) {
    Plan plan = record.plan();
    List<Move> made = moves(plan, (move, entry) -> !move.isPending(entry));
    List<MoveReport> reports = record.state().isOver() ? List.of() : records.reports(record.id());
    long moved = made.stream().mapToLong(Move::bytes).sum();
    double rate = 0;
    for (MoveReport report : reports) {
      moved += Math.min(report.copiedBytes(), report.totalBytes());
      rate += report.bytesPerSecond();
    }
    return new Progress(record, made.size(), Math.min(moved, plan.bytes()), rate, reports);
  }

  /** The moves that can be taken back. */
  private List<Move> made(Plan plan) {
    return moves(plan, Move::isReversible);
  }

  private List<Move> moves(Plan plan, BiPredicate<Move, PartitionState> counts) {
    catalogCache.catchUp();
    Map<VolumeId, Optional<PartitionMap>> known = new HashMap<>();
    List<Move> made = new ArrayList<>();
    for (Move move : plan.moves()) {
      Optional<PartitionMap> map =
          known.computeIfAbsent(move.volumeId(), id -> catalogCache.map(id).map(PackedMap::unpack));
      if (map.isPresent() && counts.test(move, map.get().entry(move.partition()))) {

        made.add(move);
      }
    }
    return made;
  }

  /** Aborts the running moves, and starts no more until the plan is resumed. */
  public Answer pause(long id) {
    return change(
        id,
        record -> record.state() == PlanState.RUNNING || record.state() == PlanState.PAUSED,
        record -> record.as(PlanState.PAUSED, clock.instant(), record.note()),
        "be paused");
  }

  public Answer resume(long id) {
    return change(
        id,
        record -> record.state() == PlanState.RUNNING || record.state() == PlanState.PAUSED,
        record -> record.as(PlanState.RUNNING, clock.instant(), record.note()),
        "be resumed");
  }

  /** Sets the most that the plan copies each second; 0 for no limit. */
  public Answer rate(long id, long bytesPerSecond) {
    return change(
        id, record -> !record.state().isOver(), record -> record.at(bytesPerSecond), "be changed");
  }

  /**
   * Cancels an unfinished plan.
   *
   * @param keepsMoves whether what has moved stays where it is; else it goes back
   */
  public Answer cancel(long id, boolean keepsMoves) {
    return change(
        id,
        record -> !record.state().isOver(),
        record -> {
          List<Move> made = made(record.plan());
          boolean isGoingBack = record.state() == PlanState.GOING_BACK;
          if (keepsMoves || (made.isEmpty() && !isGoingBack)) {
            return record.as(
                PlanState.CANCELLED,
                clock.instant(),
                moves(record.plan(), Move::hasArrived).size() + " moves were kept");
          }
          if (isGoingBack) {
            return record;
          }
          Plan back =
              new Plan(
                      record.plan().purpose(),
                      made,
                      record.plan().leastBytes(),
                      record.plan().effects())
                  .reversed();
          return record
              .with(back)
              .as(PlanState.GOING_BACK, clock.instant(), "cancelled; going back");
        },
        "be cancelled");
  }

  /** Reverses a completed plan. */
  public Answer undo(long id, String by) {
    Optional<PlanRecord> found = records.find(id);
    if (found.isEmpty()) {
      return new Answer.Unknown();
    }
    if (!found.get().state().isOver()) {
      return new Answer.Refused(
          "plan " + id + " isn't over; 'sandrift repartition cancel " + id + "' takes it back");
    }
    Plan plan = found.get().plan();
    Plan made = new Plan(plan.purpose(), made(plan), plan.leastBytes(), plan.effects());
    return run(made.reversed(), found.get().bytesPerSecond(), by);
  }

  private interface Condition {
    boolean holds(PlanRecord record);
  }

  private Answer change(
      long id, Condition condition, UnaryOperator<PlanRecord> change, String what) {
    boolean[] isAllowed = {true};
    Optional<PlanRecord> changed =
        records.update(
            id,
            record -> {
              isAllowed[0] = condition.holds(record);
              return isAllowed[0] ? change.apply(record) : record;
            });
    if (changed.isEmpty()) {
      return new Answer.Unknown();
    }
    return isAllowed[0]
        ? new Answer.Done(changed.get())
        : new Answer.Refused(
            "plan "
                + id
                + " is "
                + changed.get().state().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + " and can't "
                + what);
  }

  /** The traffic of a volume's partitions, by number. */
  public Map<Integer, PartitionRate> load(Volume volume) {
    return inputs.rates(volume.lineage());
  }

  /** The volume's map, as ZooKeeper has it. */
  public Optional<PartitionMap> map(Volume volume) {
    return maps.find(volume.name(), volume.lineage());
  }
}
