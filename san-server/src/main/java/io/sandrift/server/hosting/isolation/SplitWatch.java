package io.sandrift.server.hosting.isolation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.RunningClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.hosting.isolation.SplitRule.SplitStatus;
import io.sandrift.server.net.path.PathFault;
import io.sandrift.server.net.path.Split;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.TimeoutStretch;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.server.replication.SplitBrainGuard;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects network splits and applies {@link SplitRule} to them. It pings the other servers, with
 * frames as large as those that carry data, and stores the resulting {@link SplitVerdict} in
 * ZooKeeper.
 *
 * <p>The thread {@code splits} owns the state, and {@code splits-zk} waits for ZooKeeper. The
 * public methods are safe for all threads, and never block.
 */
public final class SplitWatch implements SplitBrainGuard, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SplitWatch.class);

  private static final int FORMAT = 1;
  private static final String KEY = "verdict";
  private static final long ROUND = IsolationRule.ROUND.toMillis();
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The time that a server on a winning side gets to remove this one from their shared in-sync
   * sets.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(10);

  /**
   * A ping fills a jumbo frame. Its first byte, and that of its answer, has the flags. {@link
   * LagReports} follow.
   */
  private static final int PING_BYTES = 9216;

  private static final int MISSES_CALLER = 1;
  private static final int LACKS_ZOOKEEPER = 2;
  private static final int IS_READY = 4;

  /**
   * @param servers the registered servers
   * @param hasNarrowPort whether hosts have stopped getting this server's large frames
   * @param flaps whether a link between this server and another keeps going down
   */
  public record Inputs(
      Supplier<Set<ServerId>> servers,
      HostedLineages volumes,
      Zones zones,
      BooleanSupplier hasNarrowPort,
      BooleanSupplier flaps,
      TimeoutStretch stretch,
      Duration rebuildAfter) {}

  private record Removal(VolumeId volume, ServerId server) {}

  private final ServerId self;
  private final Inputs inputs;
  private final CuratorFramework zookeeper;
  private final PeerRpc peers;
  private final PeerRpc largeFrames;
  private final ZnodeTable<SplitVerdict> table;
  private final Worker thread;
  private final Worker waiting;
  private final Facts facts = new Facts();
  private final OnDemandTask ticks;
  private final SplitRule rule;

  private final LagReports lag;

  private final Map<Removal, CompletableFuture<Void>> removals = new HashMap<>();
  private CompletableFuture<?> request = completedFuture(null);
  private long sinceRequest;
  private long sinceRound;

  /** Sent again while its content is current. Never changed, since a call may still hold it. */
  private byte[] lastPing = new byte[PING_BYTES];

  private volatile long pause = ROUND;
  private volatile boolean isZooKeeperLate;
  private volatile long provedAtNanos;
  private volatile boolean isSettled;
  private volatile boolean staysOut;
  private volatile boolean givesWayToAny;
  private volatile Set<ServerId> silent = Set.of();
  private volatile Set<ServerId> betterPrimaries = Set.of();
  private volatile SplitStatus standing = SplitStatus.WHOLE;
  private volatile Map<ServerId, PathFault> faults = Map.of();

  public SplitWatch(ServerId self, PeerCalls calls, CuratorFramework zookeeper, Inputs inputs) {
    this.thread = new Worker("splits");
    this.waiting = new Worker("splits-zk");
    this.ticks = thread.whileNeeded(() -> Duration.ofMillis(this.pause), this::tick);
    this.provedAtNanos = System.nanoTime() - PING_TIMEOUT.toNanos();
    this.self = self;
    this.inputs = inputs;
    this.zookeeper = zookeeper;
    this.peers = new PeerRpc(calls);
    this.largeFrames = peers.withLargeFrames();
    this.rule = new SplitRule(self, facts);
    this.lag =
        new LagReports(
            inputs.stretch(), inputs.rebuildAfter(), System::nanoTime, RunningClock.SYSTEM::paused);
    this.table =
        ZnodeTable.single(
            zookeeper,
            ZnodeTree.SIDES.path(),
            KEY,
            new ZnodeTable.Format<>(
                sides -> Json.stored(FORMAT, sides),
                znode -> decode(znode.getData()),
                UnavailableException::new));
    peers.serve(PeerProbes.PING, (from, ping) -> completedFuture(replyTo(from, ping)));
    table.onChange(key -> thread.execute(this::act));
    table.start();
  }

  /** A verdict that can't be read must not hold up failovers, so the next claim replaces it. */
  private static @Nullable SplitVerdict decode(byte[] stored) {
    try {
      return Json.readStored(stored, FORMAT, SplitVerdict.class);
    } catch (IOException e) {
      LOG.warn("The verdict on splits in ZooKeeper can't be read: {}", e.getMessage());
      return null;
    }
  }

  /** Keeps the pings going. To be called in each round in which other servers matter. */
  void wake() {
    ticks.wake();
  }

  /** See {@link FlapRule}. */
  void setStaysOut(boolean isOut) {
    staysOut = isOut;
  }

  SplitStatus standing() {
    return standing;
  }

  TimeoutStretch stretch() {
    return inputs.stretch();
  }

  boolean flaps() {
    return inputs.flaps().getAsBoolean();
  }

  boolean isConnected() {
    return zookeeper.getZookeeperClient().isConnected();
  }

  /** The running servers that this one is split from. */
  public Map<ServerId, PathFault> faults() {
    return faults;
  }

  /** If the cluster is split, describes which servers keep serving and which are excluded. */
  public Optional<Split> split() {
    SplitVerdict sides = facts.sides();
    Set<ServerId> first = new TreeSet<>(facts.servers());
    Set<ServerId> aside = new TreeSet<>(first);
    first.removeIf(server -> sides.of(server) > 0);
    aside.retainAll(sides.running().keySet());
    Set<ServerId> ends = new HashSet<>(aside);
    aside.forEach(server -> ends.addAll(sides.running().getOrDefault(server, Set.of())));
    return aside.isEmpty() || first.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Split(
                "the cluster is split: it keeps serving with %s, and without %s; check the link between them"
                    .formatted(named(first), named(aside)),
                ends));
  }

  private String named(Set<ServerId> servers) {
    String zone = inputs.zones().of(servers.iterator().next());
    return List.copyOf(servers).equals(inputs.zones().servers().get(zone))
        ? "zone %s (%s)".formatted(zone, Words.listed(servers))
        : Words.listed(servers);
  }

  @Override
  public boolean keepsPausing() {
    return lag.keepsPausing();
  }

  @Override
  public boolean yieldsToAny() {
    return staysOut || givesWayToAny;
  }

  @Override
  public boolean yieldsTo(ServerId server, @Nullable VolumeId volume) {
    return staysOut || standing.yields(self, server, volume);
  }

  @Override
  public boolean handsOverTo(ServerId server, VolumeId volume) {
    return betterPrimaries.contains(server) || yieldsTo(server, volume);
  }

  @Override
  public boolean isCutFrom(ServerId server) {
    SplitStatus now = standing;
    return now.ahead().contains(server) && now.splitFrom().contains(server);
  }

  @Override
  public CompletableFuture<?> beforeRemoving(ServerId server, VolumeId volume) {
    if (server.equals(self) || !facts.servers().contains(server)) {
      return completedFuture(null);
    }
    // A server ahead that is only late would otherwise leave this one with the last copy.
    Executor when =
        yieldsTo(server, volume) && !staysOut
            ? CompletableFuture.delayedExecutor(
                HEAD_START.toMillis(), TimeUnit.MILLISECONDS, thread)
            : thread;
    return CompletableFuture.supplyAsync(
            () -> removals.computeIfAbsent(new Removal(volume, server), this::begin), when)
        .thenCompose(allowed -> allowed);
  }

  private CompletableFuture<Void> begin(Removal removal) {
    rule.advance(0);
    if (!rule.links.awaitsAnswer(removal.server())) {
      rule.links.pinged(removal.server());
      ping(removal.server());
    }
    return new CompletableFuture<>();
  }

  @Override
  public void close() {
    thread.close();
    waiting.close();
    table.close();
  }

  /** A tick counts as its planned pause, so a stall of this server makes no other look silent. */
  private boolean tick() {
    rule.advance(pause);
    rule.links.discount(pause, inputs.stretch()::of);
    sinceRound += pause;
    sinceRequest = request.isDone() ? 0 : sinceRequest + pause;
    isZooKeeperLate = sinceRequest > 2 * ROUND * inputs.stretch().own();
    boolean isNeeded =
        facts.sides().of(self) > 0
            || !removals.isEmpty()
            || !inputs.volumes().allHosted().isEmpty();
    if (!isNeeded) {
      rule.links.forget();
    }
    pause = rule.isTroubled() ? SplitRule.TICK : ROUND;
    act();
    if (sinceRound >= ROUND || !isNeeded) {
      sinceRound = 0;
      publish();
      if (isNeeded) {
        rule.links.nextPings().forEach(this::ping);
      }
      if (rule.isTroubled()) {
        askZooKeeper();
      }
    }
    return (isNeeded && facts.servers().size() > 1)
        || !request.isDone()
        || isZooKeeperLate
        || givesWayToAny
        || !standing.equals(SplitStatus.WHOLE);
  }

  private void act() {
    silent = rule.links.where(rule.links::isSilent);
    isSettled = rule.isSettled();
    rule.proposal().ifPresent(this::change);
    removals
        .entrySet()
        .removeIf(each -> isAllowed(each.getKey()) && each.getValue().complete(null));
    if (rule.isTroubled() || !removals.isEmpty()) {
      ticks.wake();
    }
  }

  /** A removal that the other side has overtaken is let through, and fails in ZooKeeper. */
  private boolean isAllowed(Removal removal) {
    List<PartitionState> entries =
        inputs.volumes().mapOf(removal.volume()).map(PartitionMap::entries).orElse(List.of());
    List<ServerId> both = List.of(self, removal.server());
    return entries.stream().noneMatch(entry -> entry.inSync().containsAll(both))
        || rule.mayRemove(removal.server(), entries);
  }

  private void publish() {
    standing = rule.standing();
    betterPrimaries = rule.betterPrimaries();
    givesWayToAny = standing.givesWayToAny(self) || !betterPrimaries.isEmpty();
    faults =
        standing.splitFrom().stream()
            .filter(rule.links::isSilent)
            .collect(
                Collectors.toMap(
                    server -> server,
                    server ->
                        rule.links.passesSmallFrames(server)
                            ? PathFault.LARGE_FRAMES
                            : PathFault.DOWN));
  }

  /** A server whose own answers to pings hang must not take the others for silent. */
  private void change(UnaryOperator<SplitVerdict> change) {
    request(
        () ->
            peers
                .ask(self, PeerProbes.PING, new byte[0], PING_TIMEOUT)
                .thenCompose(answered -> waiting.submit(() -> store(change))));
  }

  /** A ZooKeeper member that is cut off still answers reads, so this needs a quorum's answer. */
  private void askZooKeeper() {
    request(
        () ->
            waiting
                .submit(() -> QuorumSync.sendOnce(zookeeper))
                .thenCompose(synced -> synced)
                .thenRun(() -> provedAtNanos = System.nanoTime()));
  }

  /** One at a time. A request that fails is made again by a later tick. */
  private void request(Supplier<CompletableFuture<?>> next) {
    if (request.isDone()) {
      sinceRequest = 0;
      request = next.get();
      ticks.wake();
    }
  }

  private void store(UnaryOperator<SplitVerdict> change) {
    table.update(
        KEY,
        before ->
            Optional.of(change.apply(before.orElse(SplitVerdict.ONE)))
                .filter(after -> before.isPresent() || !after.equals(SplitVerdict.ONE)));
  }

  private byte[] largePing() {
    byte[] head = lag.write(rule.isTroubled() ? 1 : 0);
    if (!Arrays.equals(head, 0, head.length, lastPing, 0, head.length)) {
      lastPing = Arrays.copyOf(head, PING_BYTES);
    }
    return lastPing;
  }

  private void ping(ServerId server) {
    largeFrames
        .ask(server, PeerProbes.PING, largePing(), PING_TIMEOUT)
        .whenCompleteAsync((answer, failure) -> pingEnded(server, answer, failure), thread)
        .exceptionally(FaultHandler::endOfChain);
    if (rule.links.isSilent(server)) {
      peers
          .ask(server, PeerProbes.PING, new byte[0], PING_TIMEOUT)
          .whenCompleteAsync(
              (answer, failure) -> rule.links.smallPingEnded(server, failure == null), thread)
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  private void pingEnded(ServerId server, byte @Nullable [] answer, @Nullable Throwable failure) {
    if (failure != null && UnresponsiveServers.isSilence(failure)) {
      boolean wasDown = rule.links.isDown(server);
      rule.links.failed(server);
      if (!wasDown && pause == ROUND) {
        thread.after(Duration.ofMillis(SplitRule.TICK), () -> hurry(server));
      }
    } else {
      if (answer != null) {
        lag.read(server, answer);
      }
      int flags = answer == null || answer.length == 0 ? 0 : answer[0];
      rule.links.answered(
          server,
          new PeerLinkStates.Reply(
              (flags & MISSES_CALLER) != 0,
              (flags & LACKS_ZOOKEEPER) != 0,
              (flags & IS_READY) != 0));
    }
    if (failure != null || !removals.isEmpty() || !silent.isEmpty()) {
      act();
    }
  }

  /** A server that was killed need not wait for the next round. */
  private void hurry(ServerId closed) {
    if (rule.links.isClosed(closed) && rule.links.downFor(List.of(closed)) == 0) {
      rule.advance(SplitRule.TICK);
      act();
    }
  }

  private byte[] replyTo(ServerId caller, byte[] ping) {
    lag.read(caller, ping);
    boolean isReady =
        isSettled && System.nanoTime() - provedAtNanos < 2 * IsolationRule.ROUND.toNanos();
    if (ping.length > 0
        && ping[0] != 0
        && System.nanoTime() - provedAtNanos > IsolationRule.ROUND.toNanos() / 2) {
      thread.execute(this::askZooKeeper);
    }
    return lag.write(
        (silent.contains(caller) ? MISSES_CALLER : 0)
            | (facts.hasZooKeeper() ? 0 : LACKS_ZOOKEEPER)
            | (isReady ? IS_READY : 0));
  }

  private final class Facts implements SplitRule.Facts {
    @Override
    public Set<ServerId> servers() {
      return inputs.servers().get();
    }

    @Override
    public SplitVerdict sides() {
      return table.cached(KEY).orElse(SplitVerdict.ONE);
    }

    @Override
    public boolean hasZooKeeper() {
      return !isZooKeeperLate && isConnected();
    }

    @Override
    public Map<VolumeId, List<PartitionState>> volumes() {
      Map<VolumeId, List<PartitionState>> all = new HashMap<>();
      for (HostedLineage each : inputs.volumes().allHosted()) {
        all.put(each.spec().id(), each.map().entries());
      }
      return all;
    }

    @Override
    public boolean isInPreferredZone(ServerId server) {
      String zone = inputs.zones().of(server);
      return !zone.isEmpty() && zone.equals(inputs.zones().preferred());
    }

    @Override
    public boolean hasNarrowPort() {
      return inputs.hasNarrowPort().getAsBoolean();
    }
  }
}
