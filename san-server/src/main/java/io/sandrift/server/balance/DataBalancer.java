package io.sandrift.server.balance;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.DataPlanner;
import io.sandrift.volume.balance.Mode;
import io.sandrift.volume.balance.Part;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.Shift;
import io.sandrift.volume.balance.Survey;
import io.sandrift.volume.catalog.CatalogException;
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
 * Runs the {@link DataPlanner}, which moves replicas between disks and servers, while this server is the planner's master. The master is the server that has run longest. In each run it sends every server its orders, and plans from their answers. If two servers briefly both act as master, only one's change of the state succeeds.
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
public final class DataBalancer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DataBalancer.class);

  private static final Topic<Boolean, BalanceStatus> STATUS =
      Topic.json("balance.status", Boolean.class, BalanceStatus.class);

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /**
   * A server behind a slow link may miss a run, and its last report is used for this long.
   */
  private static final long REPORT_VALID_NANOS = Duration.ofSeconds(12).toNanos();

  /**
   * What is known of the cluster.
   *
   * @param holders the servers that hold copies, whether they run or not
   * @param isConnected whether ZooKeeper answers
   * @param laggingServers how many servers are short of processor time
   */
  public record Cluster(
      Membership membership,
      ClusterView view,
      Supplier<Set<ServerId>> holders,
      BooleanSupplier isConnected,
      LongSupplier laggingServers) {}

  private record Heard(ServerReport report, long atNanos) {}

  /** The state that a server keeps while it is the master. */
  private final class Term {
    final DataPlanner planner = new DataPlanner();
    final RunningShifts shifts = new RunningShifts(plans, System::nanoTime);
    final Map<ServerId, Heard> heard = new TreeMap<>();
    final long beganNanos = System.nanoTime();
    Orders orders = Orders.NONE;
  }

  /** The last run, for {@link #status}. */
  private record Seen(String obstacle, List<ServerReport.DiskLoad> disks, Orders orders) {}

  private final ServerId self;
  private final Cluster cluster;
  private final BalanceTable table;
  private final PlannerMoves plans;
  private final PeerRpc calls;
  private final InstantSource clock;
  private final Worker thread = new Worker("balance");
  private volatile Seen seen = new Seen("", List.of(), Orders.NONE);
  private volatile List<String> unmetMinimums = List.of();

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
        STATUS, (from, nothing) -> CompletableFuture.completedFuture(ownStatus(self, seen)));
    thread.whileNeeded(() -> pause, this::round).wake();
  }

  @Override
  public void close() {
    thread.close();
  }

  public boolean mayMoveData() {
    return table.mode() == Mode.FULL;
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
  public BalanceStatus status() {
    ServerId master = master().orElse(self);
    BalanceStatus own =
        ownStatus(
            master, new Seen("its master " + master + " doesn't answer", List.of(), Orders.NONE));
    BalanceStatus its =
        calls.ask(master, STATUS, true, ANSWER_LIMIT).exceptionally(failure -> own).join();
    // The master may not have heard yet of a mode that was just set here.
    return new BalanceStatus(
        own.mode(),
        master,
        its.obstacle(),
        its.disks(),
        own.slow(),
        its.moves(),
        its.limits(),
        own.decisions());
  }

  private BalanceStatus ownStatus(ServerId master, Seen last) {
    BalanceState state = table.state();
    return new BalanceStatus(
        table.modeOf(state),
        master,
        last.obstacle,
        last.disks.stream()
            .filter(disk -> disk.takesCopies() || disk.usedBytes() > 0)
            .map(BalanceStatus.DiskRow::of)
            .toList(),
        state.slow().stream().map(BalanceStatus.SlowRow::of).toList(),
        last.orders.shifts().stream()
            .filter(shift -> shift.goal() != Shift.Goal.LEAD)
            .map(BalanceStatus.MoveRow::of)
            .toList(),
        last.orders.limits(),
        state.decisions());
  }

  private Optional<ServerId> master() {
    return cluster.membership.longestRunning().stream().findFirst();
  }

  /** Runs on the thread, unless a test calls it instead of {@link #start}. */
  boolean round() {
    pause = DataPlanner.INTERVAL;
    List<String> unmet = List.of();
    try {
      if (!master().equals(Optional.of(self))) {
        term = null;
      } else if (!cluster.isConnected.getAsBoolean()) {
        seen = new Seen("ZooKeeper doesn't answer", List.of(), Orders.NONE);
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
    Survey survey = survey(now);
    if (2 * cluster.laggingServers.getAsLong() > cluster.view.members().size()) {
      // Moves and probes would add to the load, and every disk and link seems slow.
      now.orders = now.orders.withoutTests();
      seen =
          new Seen(
              "no move begins while most servers are short of processor time",
              survey.disks(),
              now.orders);
      return;
    }
    BalanceState before = table.state();
    Mode mode = table.modeOf(before);
    DataPlanner.Outcome outcome =
        now.planner.plan(
            mode,
            before,
            survey,
            clock.instant(),
            Duration.ofNanos(System.nanoTime() - now.beganNanos));
    if (mode != Mode.FULL
        || !survey.absent().isEmpty()
        || !parts(before).containsAll(parts(outcome.state()))) {
      now.shifts.stop(); // they were planned for a cluster state that has changed since
    }
    if (table.replace(before, outcome.state())) {
      now.shifts.begin(outcome.shifts());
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
    String obstacle = obstacle(survey, now.shifts);
    now.orders =
        new Orders(
            outcome.tests(),
            now.shifts.all(),
            outcome.limits(),
            outcome.wantsCopies(),
            mode == Mode.FULL,
            now.planner.wantedLineage(),
            now.planner.followingLineages());
    boolean isIdle =
        !now.shifts.isAnythingMoving()
            && outcome.state().slow().isEmpty()
            && survey.reports().stream().allMatch(report -> report.volumes().isEmpty());
    pause = isIdle ? IDLE_INTERVAL : DataPlanner.INTERVAL.dividedBy(now.shifts.isPlanDue() ? 3 : 1);
    seen = new Seen(obstacle, survey.disks(), now.orders);
  }

  private static List<Part> parts(BalanceState state) {
    return state.slow().stream().map(SlowPart::part).toList();
  }

  private String obstacle(Survey survey, RunningShifts shifts) {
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
            shifts.isResting()
                ? "nothing moves for five minutes after a plan was run by hand, cancelled or has failed"
                : "");
  }

  private Survey survey(Term now) {
    Map<ServerId, Survey.Site> sites = new HashMap<>();
    cluster
        .view
        .members()
        .forEach(
            member ->
                sites.put(
                    member.id(),
                    new Survey.Site(
                        member.zone(), member.weight(), cluster.view.isDraining(member.id()))));
    boolean wasMoving = now.shifts.isAnythingMoving();
    Map<ServerId, Orders.Answer> answers = ask(sites.keySet(), now.orders);
    if (now.shifts.goesTo(cluster.view::isDraining)) {
      now.shifts.stop();
    }
    now.shifts.follow(answers);
    long nanos = System.nanoTime();
    answers.forEach((server, answer) -> now.heard.put(server, new Heard(answer.report(), nanos)));
    now.heard
        .values()
        .removeIf(
            last ->
                nanos - last.atNanos > REPORT_VALID_NANOS
                    || !sites.containsKey(last.report.server()));
    Set<ServerId> absent = new HashSet<>(cluster.holders.get());
    // The copies of a removed server may be waiting for the free space that only the planner can make.
    absent.removeIf(cluster.view::isRemoved);
    absent.addAll(sites.keySet());
    absent.removeIf(server -> now.heard.containsKey(server) || MissingDisk.isOne(server));
    absent.addAll(cluster.view.inMaintenance());
    return new Survey(
        now.heard.values().stream().map(Heard::report).toList(),
        sites,
        absent,
        wasMoving || now.shifts.isResting() || now.shifts.isAnythingMoving(),
        now.shifts.underWay());
  }

  private Map<ServerId, Orders.Answer> ask(Set<ServerId> servers, Orders all) {
    Map<ServerId, Set<Part>> tests =
        all.tests().stream().collect(Collectors.groupingBy(Part::server, Collectors.toSet()));
    Map<ServerId, List<Shift>> shifts = new HashMap<>();
    for (Shift shift : all.shifts()) {
      Stream.of(shift.from().server(), shift.to().server())
          .distinct()
          .forEach(server -> shifts.computeIfAbsent(server, first -> new ArrayList<>()).add(shift));
    }
    Map<ServerId, Orders.Answer> answers = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (ServerId server : servers) {
      Orders its =
          new Orders(
              tests.getOrDefault(server, Set.of()),
              shifts.getOrDefault(server, List.of()),
              all.limits(),
              all.wantsCopies(),
              all.evensSpace(),
              all.wantedLineage(),
              all.followingLineages());
      asked.add(
          calls
              .askAll(List.of(server), Orders.TOPIC, its, ANSWER_LIMIT)
              .thenAccept(answers::putAll));
    }
    asked.forEach(CompletableFuture::join);
    return answers;
  }
}
