package io.sandrift.server.hosting.fencing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Revokes logins on an administrator's request, and makes sure that none of their writes reaches a
 * disk afterwards, even if the server that has the session doesn't respond. Blocks; safe for all
 * threads.
 */
public final class Revocations {

  private static final Duration ZOOKEEPER_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final CuratorFramework zookeeper;
  private final PeerRpc peers;
  private final LostLogins lost;
  private final ExtendedCopyLogins copies;
  private final Function<VolumeId, Set<ServerId>> primaries;
  private final Duration timeout;

  /**
   * @param primaries reads a lineage's primaries from ZooKeeper
   * @param timeout how long to wait for an unresponsive primary; long enough for a takeover
   */
  public Revocations(
      CuratorFramework zookeeper,
      PeerCalls peers,
      LostLogins lost,
      ExtendedCopyLogins copies,
      Function<VolumeId, Set<ServerId>> primaries,
      Duration timeout) {
    this.zookeeper = zookeeper;
    this.peers = new PeerRpc(peers);
    this.lost = lost;
    this.copies = copies;
    this.primaries = primaries;
    this.timeout = timeout;
  }

  /**
   * Revokes the present logins of some nexuses.
   *
   * @throws CatalogException if ZooKeeper doesn't answer, as all methods here
   */
  public void revoke(VolumeId lineage, Collection<String> nexuses) {
    Set<String> names = nexuses.stream().map(NexusEpochZnodes::name).collect(Collectors.toSet());
    revoke(lineage, names::contains);
  }

  /** Revokes all logins of an attachment, at whichever server, listed or not. */
  public void revokeAttachment(VolumeId lineage, String id) {
    revoke(lineage, name -> name.startsWith(NexusEpochZnodes.prefixOfAttachment(id)));
  }

  private void revoke(VolumeId lineage, Predicate<String> isWanted) {
    awaitAll(
        logins(lineage, isWanted).stream()
            .map(
                login ->
                    LoginZnodes.revoke(zookeeper, login.getPath(), login.getStat().getMzxid())));
  }

  /** Whether the lineage has any login, if only that of a server that has one of its disks open. */
  public boolean hasLogins(VolumeId lineage) {
    return !logins(lineage, name -> true).isEmpty();
  }

  /** Whether a disk has a login that is neither an attachment's nor a server's own. */
  public boolean hasUnattachedLogins(VolumeId lineage, NexusScope disk) {
    return logins(lineage, name -> disk.contains(name) && !NexusEpochZnodes.isOfAttachment(name))
        .stream()
        .anyMatch(
            login ->
                !NexusEpochZnodes.isOwnNexus(
                    login.getPath(), LoginRecord.decode(login.getData()).server()));
  }

  /**
   * Revokes the logins to some disks that no list of sessions shows: those of copies, those whose
   * connections have just closed, and all at servers that don't answer.
   *
   * @param silent servers that are known not to answer; there may be more
   */
  public void revokeUnlisted(VolumeId lineage, Set<NexusScope> disks, Collection<ServerId> silent) {
    revokeAt(lineage, disks, silent::contains);
  }

  /** Revokes all logins to a disk, of hosts and of jobs. Only the servers' own routes stay. */
  public void revokeAll(VolumeId lineage, NexusScope disk) {
    revokeAt(lineage, Set.of(disk), any -> true);
  }

  private void revokeAt(VolumeId lineage, Set<NexusScope> disks, Predicate<ServerId> silent) {
    Predicate<String> isOfDisk = name -> disks.contains(NexusScope.ofName(name));
    Map<LoginRecord, CompletableFuture<Boolean>> areLost = new HashMap<>();
    List<CompletableFuture<Void>> revoked = new ArrayList<>();
    for (ChildData login : logins(lineage, isOfDisk)) {
      LoginRecord place = LoginRecord.decode(login.getData());
      if (!place.isLost() && !NexusEpochZnodes.isOwnNexus(login.getPath(), place.server())) {
        revoked.add(
            areLost
                .computeIfAbsent(place, asked -> isLost(asked, silent))
                .thenCompose(
                    isLost ->
                        isLost ? LoginZnodes.markLost(zookeeper, login) : completedFuture(null)));
      }
    }
    awaitAll(revoked.stream());
    List<ServerId> living =
        areLost.entrySet().stream()
            .filter(place -> !place.getValue().join())
            .map(place -> place.getKey().server())
            .toList();
    await(AbandonedLogins.revokeClosedAt(peers, living, lineage));
    await(copies.revokeCopiesTo(lineage, isOfDisk));
  }

  /**
   * Makes all primaries fence a lineage's revoked logins, and the copies that these have sent to
   * other volumes.
   *
   * @return the primaries that haven't confirmed it; if there is none, no write of those logins can
   *     reach a disk
   */
  public SortedSet<ServerId> fenceAtPrimaries(VolumeId lineage) {
    Set<VolumeId> lineages = new HashSet<>(await(copies.revokeOrphans(lineage)));
    lineages.add(lineage);
    long end = System.nanoTime() + timeout.toNanos();
    SortedSet<ServerId> missing = askPrimaries(lineages);
    while (!missing.isEmpty() && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(PAUSE.toNanos());
      missing = askPrimaries(lineages);
    }
    return missing;
  }

  /** A server that becomes primary later reads the logins first. */
  private SortedSet<ServerId> askPrimaries(Set<VolumeId> lineages) {
    SortedSet<ServerId> missing = new ConcurrentSkipListSet<>();
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (VolumeId lineage : lineages) {
      for (ServerId primary : primaries.apply(lineage)) {
        answers.add(
            AbandonedLogins.fenceAt(peers, primary, lineage)
                // Its own timeout may be stretched beyond the one of awaitAll.
                .orTimeout(ZOOKEEPER_TIMEOUT.toMillis() * 4 / 5, TimeUnit.MILLISECONDS)
                .handle((answer, failure) -> failure != null && missing.add(primary)));
      }
    }
    awaitAll(answers.stream());
    return missing;
  }

  private CompletableFuture<Boolean> isLost(LoginRecord place, Predicate<ServerId> silent) {
    return silent.test(place.server())
        ? completedFuture(true)
        : lost.isLost(place).exceptionally(unanswered -> true);
  }

  private List<ChildData> logins(VolumeId lineage, Predicate<String> isWanted) {
    String parent = NexusEpochZnodes.path(lineage);
    return await(
        QuorumSync.send(zookeeper)
            .thenCompose(synced -> LoginZnodes.all(zookeeper, parent, isWanted)));
  }

  private static void awaitAll(Stream<? extends CompletableFuture<?>> work) {
    await(CompletableFuture.allOf(work.toArray(CompletableFuture<?>[]::new)));
  }

  private static <T> T await(CompletableFuture<T> work) {
    try {
      return work.orTimeout(ZOOKEEPER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new UnavailableException("ZooKeeper doesn't answer (" + e.getCause() + ")", e);
    }
  }
}
