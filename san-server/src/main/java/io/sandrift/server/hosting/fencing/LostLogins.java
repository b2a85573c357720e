package io.sandrift.server.hosting.fencing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.hosting.lun.LoginFence;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Detects and revokes lost logins: those whose server can't end them, because it is dead, hung or
 * cut off. The host gets a unit attention for the loss when it logs in again. Safe for all threads;
 * nothing here blocks.
 */
public final class LostLogins {

  private static final Topic<byte[], byte[]> TOPIC = Topic.binary("logins.alive");
  private static final byte[] NOTHING = {};

  /** Maximum wait for a login: a spurious unit attention costs only one retried command. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration ZOOKEEPER_TIMEOUT = Duration.ofSeconds(5);

  private final ServerId self;
  private final CuratorFramework zookeeper;
  private final PeerRpc peers;
  private final BooleanSupplier isDiskHung;

  /**
   * @param isDiskHung whether the disk has hung for long; doesn't block
   */
  public LostLogins(
      ServerId self, CuratorFramework zookeeper, PeerCalls peers, BooleanSupplier isDiskHung) {
    this.isDiskHung = isDiskHung;
    this.self = self;
    this.zookeeper = zookeeper;
    this.peers = new PeerRpc(peers);
  }

  /**
   * Starts confirming to other servers that this server's logins are alive. Call it once the
   * volumes are open, which marks those of an earlier process as lost.
   */
  public void start() {
    peers.serve(
        TOPIC,
        (from, request) ->
            isDiskHung.getAsBoolean()
                ? CompletableFuture.failedFuture(
                    new PeerException(PeerException.Reason.REFUSED, "its disk hangs"))
                : completedFuture(NOTHING));
  }

  /**
   * Whether the nexus's last login was lost, and with it the pending unit attentions. Call this
   * just before the next epoch is taken: ZooKeeper answers in order.
   *
   * @return never fails
   */
  public CompletableFuture<Boolean> wasLost(VolumeId volume, String nexus) {
    return LoginZnodes.ask(zookeeper.getData(), NexusEpochZnodes.path(volume, nexus))
        .thenCompose(
            found ->
                found.getStat() == null
                    ? completedFuture(false)
                    : isLost(LoginRecord.decode(found.getData())))
        .orTimeout(ZOOKEEPER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unknown -> true);
  }

  /** The server of a nexus's last login, as of a moment after this call; empty after a logout. */
  public CompletableFuture<Optional<ServerId>> serverOf(VolumeId volume, String nexus) {
    String path = NexusEpochZnodes.path(volume, nexus);
    return QuorumSync.send(zookeeper)
        .thenCompose(synced -> LoginZnodes.ask(zookeeper.getData(), path))
        .thenApply(
            found ->
                found.getStat() == null
                    ? Optional.empty()
                    : Optional.of(LoginRecord.decode(found.getData()).server()));
  }

  CompletableFuture<Boolean> isLost(LoginRecord last) {
    if (last.isLost() || last.server().equals(self)) {
      return completedFuture(last.isLost());
    }
    return peers
        .ask(last.server(), TOPIC, NOTHING, ANSWER_TIMEOUT)
        .thenApply(alive -> false)
        .completeOnTimeout(true, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The fence of one target's logical unit. */
  public LoginFence fence(HostedLineage volume, NexusScope scope) {
    String parent = NexusEpochZnodes.path(volume.spec().id());
    return new LoginFence() {
      @Override
      public Set<ServerId> primaries() {
        return volume.map().entries().stream()
            .map(PartitionState::primary)
            .collect(Collectors.toSet());
      }

      @Override
      public CompletableFuture<Void> revokeExceptAt(Set<ServerId> servers) {
        return QuorumSync.send(zookeeper)
            .thenCompose(synced -> LoginZnodes.all(zookeeper, parent, scope::contains))
            .thenCompose(logins -> revokeAll(logins, servers));
      }

      @Override
      public CompletableFuture<Void> fenceRevoked() {
        return LostLogins.this.fenceRevoked(volume);
      }
    };
  }

  /** See {@link LoginFence#fenceRevoked}. */
  public CompletableFuture<Void> fenceRevoked(HostedLineage volume) {
    return LoginZnodes.read(zookeeper, NexusEpochZnodes.path(volume.spec().id()))
        .thenCompose(
            valid -> {
              CompletableFuture<Void> quiet = volume.gates().admitOnly(valid);
              return isHungAndOutOfSync(volume.map()) ? completedFuture(null) : quiet;
            });
  }

  /**
   * Whether fencing needn't wait for this server, because its disk hangs and it is in no in-sync
   * set. Its writes in flight then change no replica that counts, and it reads the logins before it
   * becomes primary again.
   */
  public boolean isHungAndOutOfSync(PartitionMap map) {
    return isDiskHung.getAsBoolean()
        && map.entries().stream().noneMatch(entry -> entry.inSync().contains(self));
  }

  private CompletableFuture<Void> revokeAll(List<ChildData> logins, Set<ServerId> spared) {
    return CompletableFuture.allOf(
        logins.stream()
            .filter(login -> !stays(login, spared))
            .map(login -> LoginZnodes.markLost(zookeeper, login))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** A server's own nexus to the volume is kept too, as nothing would log it in again. */
  private static boolean stays(ChildData login, Set<ServerId> spared) {
    LoginRecord place = LoginRecord.decode(login.getData());
    return place.isLost()
        || spared.contains(place.server())
        || NexusEpochZnodes.isOwnNexus(login.getPath(), place.server());
  }
}
