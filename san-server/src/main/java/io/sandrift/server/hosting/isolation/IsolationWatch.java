package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.isolation.IsolationRule.ProbeResult;
import io.sandrift.server.hosting.isolation.IsolationRule.Verdict;
import io.sandrift.server.hosting.isolation.SplitRule.SplitStatus;
import io.sandrift.server.iscsi.TargetServer;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.store.health.DiskHealth;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops sessions and refuses logins while this server is cut off, has a hung disk, is unstable, or
 * is on the losing side of a network split, so that hosts fail over to another server. {@link
 * IsolationRule} and {@link SplitRule} make the decisions. Any thread may query it.
 */
public final class IsolationWatch implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(IsolationWatch.class);
  private static final String CUT_OFF = "this server is cut off from the others";
  private static final String PAUSING = "this server keeps pausing";
  private static final String HUNG = "this server's disk doesn't answer";

  private final IsolationRule rule;
  private final PeerProbes probes;
  private final SplitWatch splits;
  private final Supplier<Set<ServerId>> servers;
  private final OnlineVolumes volumes;
  private final TargetServer targets;
  private final Worker thread;
  private final OnDemandTask rounds;
  private final FlapRule flapRule = new FlapRule();
  private final BooleanSupplier isAlone;
  private final DiskHealth disk;
  private volatile boolean isStarted;
  private volatile Verdict verdict = Verdict.SERVES;
  private volatile SplitStatus split = SplitStatus.WHOLE;
  private boolean isRefusingHosts;

  /** The sessions that were dropped. The target server lists them until their I/O has ended. */
  private Set<Session> dropped = Set.of();

  /**
   * @param servers the registered servers, as of the last contact with ZooKeeper
   * @param isAlone whether no other server runs or has a partition; {@link #wake} follows each
   *     change
   */
  public IsolationWatch(
      ServerId self,
      Supplier<Set<ServerId>> servers,
      PeerProbes probes,
      OnlineVolumes volumes,
      TargetServer targets,
      SplitWatch splits,
      DiskHealth disk,
      BooleanSupplier isAlone) {
    this.thread = new Worker("isolation");
    this.rounds = thread.whileNeeded(this::pause, this::round);
    this.disk = disk;
    this.isAlone = isAlone;
    this.rule = new IsolationRule(self);
    this.probes = probes;
    this.servers = servers;
    this.volumes = volumes;
    this.targets = targets;
    this.splits = splits;
  }

  public void start() {
    isStarted = true;
    wake();
  }

  public void wake() {
    if (isStarted) {
      rounds.wake();
    }
  }

  public boolean isIsolated() {
    return verdict != Verdict.SERVES;
  }

  /**
   * Why this server has stopped serving replicated volumes, and what to do; empty while it serves.
   */
  public Optional<String> isolationReason() {
    return switch (verdict) {
      case SERVES -> Optional.empty();
      case LEFT_BEHIND ->
          Optional.of(advice("no other server answers, and they keep serving without this one"));
      case REACHES_NOBODY -> Optional.of(advice("neither another server nor ZooKeeper answers"));
      case SPLIT ->
          Optional.of(
              advice(
                  "it can't reach "
                      + Words.listed(split.splitFrom())
                      + ", whose side keeps serving"));
      case FLAPS -> Optional.of(advice("its link to another server keeps going down"));
      case PAUSES ->
          Optional.of(
              "it keeps pausing: replicated volumes aren't served here until it has run for 30 s"
                  + " without a pause; check its hypervisor, its swapping and its Java heap");
      case DISK_HANGS ->
          Optional.of("its disk doesn't answer: replicated volumes aren't served here; check it");
    };
  }

  @Override
  public void close() {
    thread.close();
  }

  private static String advice(String cause) {
    return cause + ": replicated volumes aren't served here; check the network at peer.address";
  }

  /** All its timeouts are counted in rounds, so longer rounds stretch them. */
  private Duration pause() {
    return IsolationRule.ROUND.multipliedBy(splits.stretch().own());
  }

  private boolean round() {
    Set<ServerId> registered = servers.get();
    splits.stretch().retainOnly(registered);
    boolean needsOthers = partitions().anyMatch(PartitionState::isReplicated);
    // A loop can also hang in a mapped page, which the disk's watch doesn't see.
    boolean isLoopBlocked = needsOthers && targets.eventLoops().probe();
    boolean hasHungForLong = disk.hasHungForLong() || isLoopBlocked;
    rule.endRound(
        needsOthers ? probes.nextRound(registered) : ProbeResult.A_SERVER, hasHungForLong);
    boolean isUnstable = splits.keepsPausing() && rule.isBehind(partitions()) && isSpare();
    boolean flaps =
        flapRule.staysOut(
            splits.flaps(),
            splits.isConnected(),
            registered.size() == 2,
            () -> rule.isBehind(partitions()),
            this::isSpare);
    splits.setStaysOut(flaps);
    if (registered.size() > 1 && !volumes.allHosted().isEmpty()) {
      splits.wake();
    }
    follow(splits.standing());
    Verdict alone = rule.judge(partitions(), registered);
    Verdict bySplit = split.isAside() ? Verdict.SPLIT : Verdict.SERVES;
    Verdict aside = flaps ? Verdict.FLAPS : isUnstable ? Verdict.PAUSES : bySplit;
    transition(alone == Verdict.SERVES ? aside : alone);
    boolean wasRefusingHosts = isRefusingHosts;
    isRefusingHosts = isIsolated() || !split.givenUp().isEmpty();
    if (isRefusingHosts || wasRefusingHosts) {
      dropSessions();
    }
    if (verdict == Verdict.DISK_HANGS) {
      targets.eventLoops().abandonBlocked();
    }
    return needsOthers || hasHungForLong || isRefusingHosts || !isAlone.getAsBoolean();
  }

  private boolean isSpare() {
    return volumes.allHosted().stream()
        .allMatch(
            each -> rule.isSpare(entries(each), each.spec().replicas(), each.spec().minInSync()));
  }

  private Stream<PartitionState> partitions() {
    return volumes.allHosted().stream().map(IsolationWatch::entries).flatMap(List::stream);
  }

  /**
   * Returns no entries for an unreplicated volume: its second replica exists only during a move,
   * and can't replace a server.
   */
  private static List<PartitionState> entries(HostedLineage volume) {
    return volume.spec().replicas() > 1 ? volume.map().entries() : List.of();
  }

  private void transition(Verdict to) {
    if (to != verdict) {
      verdict = to;
      isolationReason()
          .ifPresentOrElse(
              why -> LOG.warn("This server steps aside, as {}", why),
              () -> LOG.info("This server serves replicated volumes again"));
    }
  }

  private void follow(SplitStatus now) {
    if (!split.splitFrom().containsAll(now.splitFrom())) {
      LOG.warn(
          "This server is split from {}; check the network at peer.address",
          Words.listed(now.splitFrom()));
    }
    split = now;
  }

  private boolean stopsServing(HostedLineage volume) {
    return split.givenUp().contains(volume.spec().id())
        || (isIsolated() && verdict != Verdict.SPLIT && rule.stopsServing(entries(volume)));
  }

  /**
   * Drops the affected sessions. It runs in every round, since a login may have been in progress
   * during the last.
   */
  private void dropSessions() {
    Set<VolumeId> lineages =
        volumes.allHosted().stream()
            .filter(this::stopsServing)
            .map(hosted -> hosted.spec().id())
            .collect(Collectors.toSet());
    Set<String> names = volumes.targetsOf(lineages);
    String reason =
        verdict == Verdict.DISK_HANGS ? HUNG : verdict == Verdict.PAUSES ? PAUSING : CUT_OFF;
    targets.refuseLogins(names, reason);
    Set<Session> sessions =
        targets.listSessions().stream()
            .filter(session -> names.contains(session.identity().targetName()))
            .collect(Collectors.toSet());
    sessions.stream()
        .filter(session -> !dropped.contains(session))
        .forEach(session -> session.dropWithNotice(reason));
    dropped = sessions;
  }
}
