package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.expecting;
import static io.sandrift.load.ensemble.ZnodeRequests.send;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.NexusLogin;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Fences the EXTENDED COPY commands of sessions that were replaced or revoked, so that they stop
 * writing to other volumes.
 *
 * <p>An EXTENDED COPY that writes to another volume logs in there, and ties that login to its
 * session in an ephemeral znode. It adds the tie and then checks its session's epoch; a new login
 * takes its epoch and then reads the ties. So at least one of them sees the other.
 *
 * <p>Safe for all threads; nothing here blocks.
 */
public final class ExtendedCopyLogins {

  static final String TIES = ZnodeTree.COPIES.path();

  private static final Duration ZOOKEEPER_TIMEOUT = Duration.ofSeconds(5);
  private static final String SEPARATOR = "_";

  /**
   * One login to a lineage.
   *
   * @param znode the name of its nexus's znode
   */
  public record Login(VolumeId lineage, String znode, long epoch) {

    public static Login of(VolumeId lineage, NexusLogin login) {
      return new Login(lineage, NexusEpochZnodes.name(login.nexus()), login.epoch());
    }

    private static Login parse(String[] words, int at) {
      return new Login(VolumeId.parse(words[at]), words[at + 1], Long.parseLong(words[at + 2]));
    }

    private String text() {
      return lineage + SEPARATOR + znode + SEPARATOR + epoch;
    }

    String path() {
      return NexusEpochZnodes.path(lineage) + "/" + znode;
    }
  }

  /** The login of a copy, and that of the session that sent it. */
  public record Tie(Login session, Login copy) {

    private static Tie parse(String name) {
      String[] words = name.split(SEPARATOR, -1);
      return new Tie(Login.parse(words, 0), Login.parse(words, 3));
    }

    private String path() {
      return TIES + "/" + session.text() + SEPARATOR + copy.text();
    }
  }

  private final CuratorFramework zookeeper;
  private final PeerRpc peers;

  public ExtendedCopyLogins(CuratorFramework zookeeper, PeerCalls peers) {
    this.zookeeper = zookeeper;
    this.peers = new PeerRpc(peers);
  }

  /**
   * To be called before the copy's first write. Fails if its session's login is no longer valid.
   */
  public CompletableFuture<Void> add(Tie tie) {
    return create(tie.path())
        .thenCompose(created -> isValid(tie.session()))
        .thenAccept(
            isValid -> {
              if (!isValid) {
                throw new CatalogRefusedException("the session has been replaced or revoked");
              }
            })
        .orTimeout(ZOOKEEPER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<?> create(String path) {
    return send(
            () -> zookeeper.create().creatingParentsIfNeeded().withMode(CreateMode.EPHEMERAL),
            path,
            new byte[0])
        .thenApply(expecting(Code.OK));
  }

  /** Removes the tie of a copy that has ended. */
  public void remove(Tie tie) {
    LoginZnodes.ask(zookeeper.delete().guaranteed(), tie.path());
  }

  /**
   * Revokes the copies of the lineage's invalid logins, and makes all servers fence them. A primary
   * that doesn't answer is not waited for: its successor reads the logins.
   */
  public CompletableFuture<Void> endOrphans(VolumeId lineage) {
    return revokeOrphans(lineage)
        .thenCompose(
            written -> written.isEmpty() ? completedFuture(null) : fenceEverywhere(written))
        .orTimeout(LoginZnodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The first half of {@link #endOrphans}; completes with the lineages that they wrote to. */
  CompletableFuture<Set<VolumeId>> revokeOrphans(VolumeId lineage) {
    return ties()
        .thenCompose(
            ties -> {
              Set<VolumeId> written = ConcurrentHashMap.newKeySet();
              return CompletableFuture.allOf(
                      ties.stream()
                          .filter(tie -> tie.session().lineage().equals(lineage))
                          .map(tie -> revokeIfOrphan(tie, written))
                          .toArray(CompletableFuture<?>[]::new))
                  .thenApply(revoked -> written);
            });
  }

  /** Revokes all copies to a lineage's disks. */
  CompletableFuture<Void> revokeCopiesTo(VolumeId lineage, Predicate<String> isOfDisk) {
    return ties()
        .thenCompose(
            ties ->
                CompletableFuture.allOf(
                    ties.stream()
                        .map(Tie::copy)
                        .filter(
                            copy -> copy.lineage().equals(lineage) && isOfDisk.test(copy.znode()))
                        .map(this::revoke)
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<Void> revokeIfOrphan(Tie tie, Set<VolumeId> written) {
    return isValid(tie.session())
        .thenCompose(
            isValid -> {
              if (isValid) {
                return completedFuture(null);
              }
              written.add(tie.copy().lineage());
              return revoke(tie.copy());
            });
  }

  private CompletableFuture<Void> revoke(Login copy) {
    return LoginZnodes.revoke(zookeeper, copy.path(), copy.epoch());
  }

  private CompletableFuture<Boolean> isValid(Login login) {
    return LoginZnodes.ask(zookeeper.checkExists(), login.path())
        .thenApply(found -> found.getStat() != null && found.getStat().getMzxid() == login.epoch());
  }

  private CompletableFuture<List<Tie>> ties() {
    return children(TIES).thenApply(names -> names.stream().map(Tie::parse).toList());
  }

  private CompletableFuture<Void> fenceEverywhere(Set<VolumeId> lineages) {
    return children(Membership.SERVERS)
        .thenCompose(
            servers -> {
              List<CompletableFuture<?>> answers = new ArrayList<>();
              for (String server : servers) {
                lineages.forEach(
                    id -> answers.add(AbandonedLogins.fenceAt(peers, new ServerId(server), id)));
              }
              return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                  .exceptionally(silent -> null);
            });
  }

  private CompletableFuture<List<String>> children(String path) {
    return LoginZnodes.ask(zookeeper.getChildren(), path)
        .thenApply(list -> list.getStat() == null ? List.of() : list.getChildren());
  }
}
