package io.sandrift.server.balance;

import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.balance.PlannerView;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.CopyBatch;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.LocalityOutlook;
import io.sandrift.volume.balance.PlannerInput;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link DataPlanner}, which moves replicas between disks and servers, while this server
 * is the planner's master. The master is the server that has run longest. In each run it sends
 * every server its orders, and plans from their answers. If two servers briefly both act as master,
 * only one's change of the state succeeds.
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
public final class DataBalancer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DataBalancer.class);

  private static final Topic<Boolean, PlannerView> STATUS =
      Topic.json("balance.status", Boolean.class, PlannerView.class);

  private static final Topic<UUID, LocalityOutlook> OUTLOOK =
      Topic.json("balance.outlook", UUID.class, LocalityOutlook.class);

  private static final LocalityOutlook NO_OUTLOOK =
      new LocalityOutlook(null, null, Following.NOTHING);

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);

  /** A server behind a slow link may miss a run, and its last report is used for this long. */
  private static final long REPORT_VALID_NANOS = Duration.ofSeconds(12).toNanos();

  /**
   * What is known of the cluster.
   *
   * @param holders the servers that hold copies, whether they run or not
   * @param isConnected whether ZooKeeper answers
   * @param laggingServers how many servers are short of processor time
   * @param load has the servers' links
   */
  public record Cluster(
      Membership membership,
      ClusterView view,
      Supplier<Set<ServerId>> holders,
      BooleanSupplier isConnected,
      LongSupplier laggingServers,
      Supplier<SystemLoad> load) {}

  private record ReceivedReport(ServerReport report, long atNanos) {}

  /** The state that a server keeps while it is the master. */
  private final class Term {
    final DataPlanner planner = new DataPlanner();
    final RunningReplicaMoves shifts = new RunningReplicaMoves(plans, System::nanoTime);
    final AdministratorsPlans byHand = new AdministratorsPlans(plans::history, clock);
    final Map<ServerId, ReceivedReport> lastReports = new TreeMap<>();
    final long beganNanos = System.nanoTime();
    PlannerOrders orders = PlannerOrders.NONE;
  }

  /** The last run, for {@link #status}. */
  private record LastRun(
      String obstacle, List<ServerReport.DiskLoad> disks, PlannerOrders orders) {}

  private final ServerId self;
  private final Cluster cluster;
  private final BalanceTable table;
  private final PlannerMoves plans;
  private final PeerRpc calls;
  private final InstantSource clock;
  private final Worker thread = new Worker("balance");
  private volatile LastRun lastRun = new LastRun("", List.of(), PlannerOrders.NONE);
  private volatile List<String> unmetMinimums = List.of();
  private volatile Map<VolumeId, LocalityOutlook> outlooks = Map.of();

  // Owned by the thread.
  private @Nullable Term term;
  private Duration pause = DataPlanner.INTERVAL;

  public DataBalancer(
      ServerId self,
      Cluster cluster,
      BalanceTable table,
      PlannerMoves plans,
      PeerCalls calls,
      InstantSource clock) {
    this.self = self;
    this.cluster = cluster;
    this.table = table;
    this.plans = plans;
    this.calls = new PeerRpc(calls);
    this.clock = clock;
  }

  public void start() {
    calls.serve(
        STATUS, (from, nothing) -> CompletableFuture.completedFuture(ownStatus(self, lastRun)));
    calls.serve(
        OUTLOOK,
        (from, lineage) ->
            CompletableFuture.completedFuture(
                outlooks.getOrDefault(new VolumeId(lineage), NO_OUTLOOK)));
    thread.whileNeeded(() -> pause, this::runOnce).wake();
  }

  @Override
  public void close() {
    thread.close();
  }

  private boolean mayMoveData() {
    return table.mode() == BalanceMode.FULL;
  }

  /** Empty unless this server is the master. */
  public List<Finding> findings() {
    List<String> names = unmetMinimums;
    return names.isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                AlertType.MINIMUM_UNMET,
                "the minimum IOPS of "
                    + Words.listed(names)
                    + " can't be met, and limits on other volumes don't help; lower it with"
                    + " 'sandrift volume limit NAME --min-iops N', or add disks",
                names));
  }

  /** Asks the master. Without its answer, gives only what ZooKeeper has. Blocks. */
  public PlannerView status() {
    ServerId master = master().orElse(self);
    PlannerView own =
        ownStatus(
            master,
            new LastRun("its master " + master + " doesn't answer", List.of(), PlannerOrders.NONE));
    PlannerView its =
        calls.ask(master, STATUS, true, RPC_TIMEOUT).exceptionally(failure -> own).join();
    // The master may not have heard yet of a mode that was just set here.
    return new PlannerView(
        own.mode(),
        own.master(),
        its.obstacle(),
        its.disks(),
        own.slow(),
        its.moves(),
        its.limits(),
        own.decisions());
  }

  /** Asks the master what is still to be copied to a lineage's session. Blocks. */
  public LocalityOutlook outlook(VolumeId lineage) {
    return calls
        .ask(master().orElse(self), OUTLOOK, lineage.value(), RPC_TIMEOUT)
        .exceptionally(failure -> NO_OUTLOOK)
        .join();
  }

  private PlannerView ownStatus(ServerId master, LastRun last) {
    BalanceState state = table.state();
    return new PlannerView(
        OpenEnum.of(table.modeOf(state)),
        master.value(),
        last.obstacle,
        last.disks.stream()
            .filter(disk -> disk.takesCopies() || disk.usedBytes() > 0)
            .map(PlannerView.DiskRow::of)
            .toList(),
        state.slow().stream().map(PlannerView.SlowRow::of).toList(),
        last.orders.shifts().stream()
            .filter(move -> move.goal() != ReplicaMove.Goal.LEAD)
            .map(PlannerView.MoveRow::of)
            .toList(),
        last.orders.limits(),
        state.decisions().stream().map(PlannerView.DecisionRow::of).toList());
  }

  private Optional<ServerId> master() {
    return cluster.membership.longestRunning().stream().findFirst();
  }

  /** Runs on the thread, unless a test calls it instead of {@link #start}. */
  boolean runOnce() {
    pause = DataPlanner.INTERVAL;
    List<String> unmet = List.of();
    try {
      if (!master().equals(Optional.of(self))) {
        term = null;
        outlooks = Map.of();
      } else if (!cluster.isConnected.getAsBoolean()) {
        lastRun = new LastRun("ZooKeeper doesn't answer", List.of(), PlannerOrders.NONE);
      } else {
        term = term == null ? new Term() : term;
        plan(term);
        unmet = mayMoveData() ? term.planner.unmetMinimums() : unmet;
      }
    } catch (CatalogException e) {
      LOG.debug("The planner waits for ZooKeeper: {}", e.getMessage());
    }
    unmetMinimums = unmet;
    return true;
  }

  private void plan(Term now) {
    PlannerInput survey = survey(now);
    if (2 * cluster.laggingServers.getAsLong() > cluster.view.members().size()) {
      // Moves and probes would add to the load, and every disk and link seems slow.
      now.orders = now.orders.withoutTests();
      lastRun =
          new LastRun(
              "no move begins while most servers are short of processor time",
              survey.disks(),
              now.orders);
      return;
    }
    BalanceState before = table.state();
    BalanceMode mode = table.modeOf(before);
    DataPlanner.Outcome outcome =
        now.planner.plan(
            mode,
            before,
            survey,
            clock.instant(),
            Duration.ofNanos(System.nanoTime() - now.beganNanos));
    if (mode != BalanceMode.FULL
        || !survey.absent().isEmpty()
        || !parts(before).containsAll(parts(outcome.state()))) {
      now.shifts.stop(); // they were planned for a cluster state that has changed since
    }
    if (table.replace(before, outcome.state())) {
      now.shifts.begin(outcome.shifts(), CopyBatch.rateOf(outcome.shifts(), survey.links()));
      outcome.state().decisions().stream()
          .filter(decision -> decision.after() == null && !before.decisions().contains(decision))
          .forEach(
              decision ->
                  LOG.info(
                      "The planner {} {}: {}",
                      decision.advice() ? "would" : "will",
                      decision.action(),
                      decision.reason()));
    }
    outlooks = now.planner.outlooks();
    String obstacle = obstacle(survey, now.shifts);
    now.orders =
        new PlannerOrders(
            outcome.tests(),
            now.shifts.all(),
            outcome.limits(),
            outcome.wantsCopies(),
            null,
            now.planner.followingLineages(),
            null);
    boolean isIdle =
        !now.shifts.isAnythingMoving()
            && outcome.state().slow().isEmpty()
            && survey.reports().stream().allMatch(report -> report.volumes().isEmpty());
    boolean hasBatchEnded =
        survey.isMoving() && !now.shifts.isAnythingMoving() && !now.shifts.isCoolingDown();
    boolean isUrgent =
        now.shifts.isPlanDue() || (hasBatchEnded && !now.planner.followingLineages().isEmpty());
    pause = isIdle ? IDLE_INTERVAL : DataPlanner.INTERVAL.dividedBy(isUrgent ? 3 : 1);
    lastRun = new LastRun(obstacle, survey.disks(), now.orders);
  }

  private static List<DiskOrServer> parts(BalanceState state) {
    return state.slow().stream().map(SlowPart::part).toList();
  }

  private String obstacle(PlannerInput survey, RunningReplicaMoves shifts) {
    if (!survey.absent().isEmpty()) {
      return "nothing moves while " + Words.listed(survey.absent()) + " is away or in maintenance";
    }
    if (survey.reports().stream().anyMatch(ServerReport::lacksCopies)) {
      return "missing copies are rebuilt first";
    }
    return plans.unfinished().stream()
        .filter(record -> !Repartitioner.isThePlanners(record) || !record.state().isMoving())
        .map(record -> "nothing else moves until plan " + record.id() + " has ended")
        .findAny()
        .orElse(
            shifts.isCoolingDown()
                ? "nothing moves for five minutes after a plan was run by hand, cancelled or has failed"
                : "");
  }

  private PlannerInput survey(Term now) {
    Map<ServerId, PlannerInput.Site> sites = new HashMap<>();
    cluster
        .view
        .members()
        .forEach(
            member ->
                sites.put(
                    member.id(),
                    new PlannerInput.Site(
                        member.zone(), member.weight(), cluster.view.isDraining(member.id()))));
    boolean wasMoving = now.shifts.isAnythingMoving();
    Map<ServerId, PlannerOrders.Answer> answers = ask(sites.keySet(), now);
    if (now.shifts.goesTo(cluster.view::isDraining)) {
      now.shifts.stop();
    }
    now.shifts.follow(answers);
    long nanos = System.nanoTime();
    answers.forEach(
        (server, answer) ->
            now.lastReports.put(server, new ReceivedReport(answer.report(), nanos)));
    now.lastReports
        .values()
        .removeIf(
            last ->
                nanos - last.atNanos > REPORT_VALID_NANOS
                    || !sites.containsKey(last.report.server()));
    Set<ServerId> absent = new HashSet<>(cluster.holders.get());
    // The copies of a removed server may be waiting for the free space that only the planner can
    // make.
    absent.removeIf(cluster.view::isRemoved);
    absent.addAll(sites.keySet());
    absent.removeIf(
        server -> now.lastReports.containsKey(server) || MissingDisk.isPlaceholder(server));
    absent.addAll(cluster.view.inMaintenance());
    Map<ServerId, Link> links = links();
    return new PlannerInput(
        now.lastReports.values().stream().map(ReceivedReport::report).toList(),
        sites,
        absent,
        wasMoving || now.shifts.isCoolingDown() || now.shifts.isAnythingMoving(),
        now.shifts.inProgress(),
        links,
        links.values().stream().anyMatch(Link::isBusy) ? now.byHand.lineages() : Set.of());
  }

  private Map<ServerId, Link> links() {
    Map<ServerId, Link> links = new HashMap<>();
    for (ServerLoad server : cluster.load.get().alive()) {
      Link link = server.link();
      if (link != null) {
        links.put(server.server(), link);
      }
    }
    return links;
  }

  private List<PlannerOrders.Restrained> restrainedAt(@Nullable ReceivedReport last) {
    return Stream.ofNullable(last)
        .flatMap(its -> its.report.volumes().stream())
        .map(ServerReport.VolumeLoad::lineage)
        .distinct()
        .map(
            id ->
                new PlannerOrders.Restrained(id, outlooks.getOrDefault(id, NO_OUTLOOK).following()))
        .filter(each -> each.following() != Following.COPIES)
        .toList();
  }

  private Map<ServerId, PlannerOrders.Answer> ask(Set<ServerId> servers, Term now) {
    PlannerOrders all = now.orders;
    Map<ServerId, Set<DiskOrServer>> tests =
        all.tests().stream()
            .collect(Collectors.groupingBy(DiskOrServer::server, Collectors.toSet()));
    Map<ServerId, List<ReplicaMove>> shifts = new HashMap<>();
    for (ReplicaMove move : all.shifts()) {
      Stream.of(move.from().server(), move.to().server())
          .distinct()
          .forEach(server -> shifts.computeIfAbsent(server, first -> new ArrayList<>()).add(move));
    }
    Map<ServerId, PlannerOrders.Answer> answers = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (ServerId server : servers) {
      PlannerOrders its =
          new PlannerOrders(
              tests.getOrDefault(server, Set.of()),
              shifts.getOrDefault(server, List.of()),
              all.limits(),
              all.wantsCopies(),
              all.wantedLineage(),
              all.followingLineages(),
              restrainedAt(now.lastReports.get(server)));
      asked.add(
          calls
              .askAll(List.of(server), PlannerOrders.TOPIC, its, RPC_TIMEOUT)
              .thenAccept(answers::putAll));
    }
    asked.forEach(CompletableFuture::join);
    return answers;
  }
}
