package io.sandrift.server.hosting.fencing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * Fences the sessions that a host may have abandoned, so that their delayed writes can't overwrite
 * newer data. This happens before the host logs in under a new nexus name (an iSCSI session's
 * identity, which includes the ISID that the initiator chooses).
 *
 * <p>QEMU picks a new ISID at each login, so its login doesn't fence its previous session.
 * Deadlines stop that session's writes within seconds, but QEMU reconnects at once after a reset.
 * So before a new nexus begins, two kinds of logins are revoked and fenced: those at unresponsive
 * servers, and those whose connections are closed while their writes may still arrive. A host that
 * was still using one logs in again.
 *
 * <p>That reads every login of the volume. If there are many, they are read only if the cluster's
 * members have changed, a server doesn't answer, or the last read is a minute old; otherwise it is
 * enough that all servers answer.
 *
 * <p>Safe for all threads; nothing here blocks.
 *
 * <p>See docs/decisions/0006-nexus-epochs-and-gates.md.
 */
public final class AbandonedLogins {

  private static final Topic<byte[], byte[]> TOPIC = Topic.binary("logins.shut-out");
  private static final Topic<byte[], byte[]> REVOKE_CLOSED = Topic.binary("logins.revoke-closed");
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /** Up to this number of logins, all are read for each new login. */
  static final int FULL_SCAN_THRESHOLD = 16;

  private static final Duration SCAN_VALIDITY = Duration.ofMinutes(1);

  private record TargetId(VolumeId lineage, NexusScope scope) {}

  /**
   * The cached result of reading all logins.
   *
   * @param membersChange ZooKeeper's number of the last change of members before the read
   * @param places the servers where the target can have logins as long as the members stay the same
   */
  private record LoginScan(long membersChange, Set<LoginRecord> places) {}

  /** A target with many logins. */
  private static final class BusyTarget {
    private final SharedLoginCheck check = new SharedLoginCheck();
    private volatile @Nullable LoginScan reading;
  }

  private final Map<TargetId, BusyTarget> busyTargets = new ConcurrentHashMap<>();
  private final CuratorFramework zookeeper;
  private final PeerRpc peers;
  private final LostLogins lost;
  private final InstantSource earliest;

  /**
   * @param earliest the clock by which the records of lost logins expire; it must never be ahead
   */
  public AbandonedLogins(
      CuratorFramework zookeeper, PeerCalls peers, LostLogins lost, InstantSource earliest) {
    this.zookeeper = zookeeper;
    this.peers = new PeerRpc(peers);
    this.lost = lost;
    this.earliest = earliest;
  }

  /** Starts answering other servers' requests to fence the revoked logins of a lineage. */
  public void start(Function<VolumeId, Optional<HostedLineage>> volumes) {
    peers.serve(
        TOPIC,
        (from, lineage) ->
            volumes
                .apply(VolumeId.parse(new String(lineage, StandardCharsets.UTF_8)))
                .map(lost::fenceRevoked)
                .orElse(completedFuture(null))
                .thenApply(shut -> new byte[0]));
    peers.serve(
        REVOKE_CLOSED,
        (from, lineage) ->
            volumes
                .apply(VolumeId.parse(new String(lineage, StandardCharsets.UTF_8)))
                .map(this::revokeClosed)
                .orElse(completedFuture(false))
                .thenApply(wasAny -> new byte[wasAny ? 1 : 0]));
  }

  /** Makes a server fence a lineage's revoked logins, and wait for their requests in flight. */
  static CompletableFuture<byte[]> fenceAt(PeerRpc peers, ServerId server, VolumeId lineage) {
    return peers.ask(server, TOPIC, bytes(lineage), ANSWER_TIMEOUT);
  }

  /**
   * Makes servers revoke their logins whose connections are closed; completes with whether there
   * were any. Never fails.
   */
  static CompletableFuture<Boolean> revokeClosedAt(
      PeerRpc peers, Collection<ServerId> servers, VolumeId lineage) {
    return servers.stream()
        .map(
            server ->
                peers
                    .ask(server, REVOKE_CLOSED, bytes(lineage), ANSWER_TIMEOUT)
                    .handle((answer, failure) -> failure == null && answer.length > 0))
        .reduce(completedFuture(false), (one, other) -> one.thenCombine(other, Boolean::logicalOr));
  }

  private static byte[] bytes(VolumeId lineage) {
    return lineage.toString().getBytes(StandardCharsets.UTF_8);
  }

  private CompletableFuture<Boolean> revokeClosed(HostedLineage volume) {
    Map<String, Long> closed = volume.closedLogins();
    VolumeId lineage = volume.spec().id();
    return CompletableFuture.allOf(
            closed.entrySet().stream()
                .map(
                    login ->
                        LoginZnodes.revoke(
                            zookeeper,
                            NexusEpochZnodes.path(lineage, login.getKey()),
                            login.getValue()))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(revoked -> !closed.isEmpty());
  }

  /**
   * If the nexus is new, fences the abandoned logins. Call this just before the nexus's epoch is
   * taken; it fails without ZooKeeper.
   */
  public CompletableFuture<Void> fenceBeforeLogin(HostedLineage volume, String nexus) {
    VolumeId lineage = volume.spec().id();
    CompletableFuture<CuratorEvent> own =
        LoginZnodes.ask(zookeeper.checkExists(), NexusEpochZnodes.path(lineage, nexus));
    return LoginZnodes.ask(zookeeper.checkExists(), NexusEpochZnodes.path(lineage))
        .thenCompose(
            parent ->
                own.thenCompose(
                    known ->
                        parent.getStat() == null || known.getStat() != null
                            ? completedFuture(null)
                            : end(
                                volume,
                                NexusScope.ofName(nexus),
                                parent.getStat().getNumChildren())))
        .orTimeout(LoginZnodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Void> end(HostedLineage volume, NexusScope scope, int logins) {
    if (logins <= FULL_SCAN_THRESHOLD) {
      return readAndEnd(volume, scope, new ConcurrentHashMap<>());
    }
    BusyTarget busyTarget =
        busyTargets.computeIfAbsent(new TargetId(volume.spec().id(), scope), this::newBusyTarget);
    return busyTarget.check.join(
        () ->
            LoginZnodes.ask(zookeeper.getChildren(), Membership.SERVERS)
                .thenCompose(members -> endAtBusyTarget(volume, scope, busyTarget, members))
                .orTimeout(LoginZnodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  private BusyTarget newBusyTarget(TargetId target) {
    CompletableFuture.delayedExecutor(
            SCAN_VALIDITY.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> busyTargets.remove(target));
    return new BusyTarget();
  }

  private CompletableFuture<Void> endAtBusyTarget(
      HostedLineage volume, NexusScope scope, BusyTarget busyTarget, CuratorEvent members) {
    Map<LoginRecord, CompletableFuture<Boolean>> areLost = new ConcurrentHashMap<>();
    if (members.getStat() == null) {
      return readAndEnd(volume, scope, areLost);
    }
    long membersChange = members.getStat().getPzxid();
    return holds(busyTarget.reading, membersChange, areLost)
        .thenCompose(
            holds -> {
              if (holds) {
                return fenceRevoked(volume, areLost);
              }
              busyTarget.reading = null;
              return readAndEnd(volume, scope, areLost)
                  .thenRun(
                      () -> {
                        Set<LoginRecord> places = new HashSet<>(places(areLost, false));
                        members
                            .getChildren()
                            .forEach(id -> places.add(new LoginRecord(new ServerId(id), false)));
                        busyTarget.reading = new LoginScan(membersChange, places);
                      });
            });
  }

  /** Whether no login can be at a silent server. */
  private CompletableFuture<Boolean> holds(
      @Nullable LoginScan reading,
      long membersChange,
      Map<LoginRecord, CompletableFuture<Boolean>> areLost) {
    if (reading == null || reading.membersChange() != membersChange) {
      return completedFuture(false);
    }
    return CompletableFuture.allOf(
            reading.places().stream()
                .map(place -> isLost(place, areLost))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(answered -> places(areLost, true).isEmpty());
  }

  /**
   * @param areLost the answers so far, so that each server is asked once
   */
  private CompletableFuture<Void> readAndEnd(
      HostedLineage volume,
      NexusScope scope,
      Map<LoginRecord, CompletableFuture<Boolean>> areLost) {
    return LoginZnodes.all(zookeeper, NexusEpochZnodes.path(volume.spec().id()), scope::contains)
        .thenCompose(
            logins ->
                CompletableFuture.allOf(
                    logins.stream()
                        .map(login -> revokeIfSilent(login, areLost))
                        .toArray(CompletableFuture<?>[]::new)))
        .thenCompose(revoked -> fenceRevoked(volume, areLost));
  }

  private CompletableFuture<Boolean> isLost(
      LoginRecord place, Map<LoginRecord, CompletableFuture<Boolean>> areLost) {
    return areLost.computeIfAbsent(
        place, asked -> lost.isLost(asked).exceptionally(silent -> true));
  }

  /** Selects the lost logins, or the others, once all servers have answered. */
  private static List<LoginRecord> places(
      Map<LoginRecord, CompletableFuture<Boolean>> areLost, boolean isLost) {
    return areLost.entrySet().stream()
        .filter(answer -> answer.getValue().join() == isLost)
        .map(Map.Entry::getKey)
        .toList();
  }

  private CompletableFuture<Void> revokeIfSilent(
      ChildData login, Map<LoginRecord, CompletableFuture<Boolean>> areLost) {

    LoginRecord place = LoginRecord.decode(login.getData());
    if (NexusEpochZnodes.isOwnNexus(login.getPath(), place.server())) {
      return completedFuture(null);
    }
    if (place.isLost() && NexusEpochZnodes.isOverdue(login, earliest.instant())) {
      // No host has resumed this login, and it would slow down each later one.
      return LoginZnodes.delete(zookeeper, login);
    }
    return isLost(place, areLost)
        .thenCompose(
            isLost ->
                isLost && !place.isLost()
                    ? LoginZnodes.markLost(zookeeper, login)
                    : completedFuture(null));
  }

  /** Makes the live servers revoke their closed logins, and then fences all revoked logins. */
  private CompletableFuture<Void> fenceRevoked(
      HostedLineage volume, Map<LoginRecord, CompletableFuture<Boolean>> areLost) {
    List<ServerId> living = places(areLost, false).stream().map(LoginRecord::server).toList();
    List<LoginRecord> ended = places(areLost, true);
    return revokeClosedAt(peers, living, volume.spec().id())
        .thenCompose(
            wasAny ->
                wasAny || !ended.isEmpty()
                    ? fenceEverywhere(volume, ended)
                    : completedFuture(null));
  }

  /**
   * Fences the revoked logins at all of the lineage's servers. One that doesn't answer loses its
   * primary roles, and its successor reads the logins.
   */
  private CompletableFuture<Void> fenceEverywhere(HostedLineage volume, List<LoginRecord> ended) {
    List<CompletableFuture<byte[]>> awaited = new ArrayList<>();
    for (ServerId server : volume.map().servers()) {
      CompletableFuture<byte[]> answer = fenceAt(peers, server, volume.spec().id());
      boolean wasSilentJustNow = ended.contains(new LoginRecord(server, false));
      if (!wasSilentJustNow) {
        awaited.add(answer);
      }
    }
    return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
        .exceptionally(silent -> null);
  }
}
