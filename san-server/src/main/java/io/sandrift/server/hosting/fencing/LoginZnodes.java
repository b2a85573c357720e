package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.expecting;
import static io.sandrift.load.ensemble.ZnodeRequests.send;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.server.block.ValidLogins;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.Backgroundable;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.Pathable;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * The logins to a volume that were valid at one moment, as read from ZooKeeper. For each nexus (an
 * iSCSI session's identity) it holds the current epoch, the fencing token by which writes of older
 * logins are rejected. The static methods read, revoke and delete the znodes of logins.
 *
 * @param epochs the epochs by znode name
 * @param lastListChange the transaction that last created or deleted such a znode. A login that
 *     isn't listed had ended by then, or begins later
 */
public record LoginZnodes(Map<String, Long> epochs, long lastListChange) implements ValidLogins {

  /** How long a login waits for ZooKeeper: through an election, and less than initiators wait. */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int READS_IN_ONE = 1000;
  private static final int READ_ATTEMPTS = 3;

  /**
   * Reads their current state.
   *
   * @param path of their parent
   */
  static CompletableFuture<ValidLogins> read(CuratorFramework zookeeper, String path) {
    return QuorumSync.send(zookeeper)
        .thenCompose(synced -> ask(zookeeper.getChildren(), path))
        .thenCompose(list -> epochs(zookeeper, path, list));
  }

  private static CompletableFuture<ValidLogins> epochs(
      CuratorFramework zookeeper, String path, CuratorEvent list) {
    if (list.getStat() == null) {
      return CompletableFuture.completedFuture(new LoginZnodes(Map.of(), 0));
    }
    return readAll(zookeeper, path, list.getChildren())
        .thenCompose(
            found -> {
              if (found.size() < list.getChildren().size()) {
                // A logout in between leaves no trace of its epoch: read again.
                return read(zookeeper, path);
              }
              Map<String, Long> epochs = new HashMap<>();
              found.forEach(
                  login ->
                      epochs.put(
                          ZKPaths.getNodeFromPath(login.getPath()), login.getStat().getMzxid()));
              return CompletableFuture.completedFuture(
                  new LoginZnodes(epochs, list.getStat().getPzxid()));
            });
  }

  /** Reads the znodes of the wanted names, many in one request. */
  static CompletableFuture<List<ChildData>> all(
      CuratorFramework zookeeper, String parent, Predicate<String> isWanted) {
    return ask(zookeeper.getChildren(), parent)
        .thenCompose(
            list ->
                readAll(
                    zookeeper,
                    parent,
                    list.getStat() == null
                        ? List.of()
                        : list.getChildren().stream().filter(isWanted).toList()));
  }

  /** Ends a login's epoch. A login or a logout that came first has ended it as well. */
  static CompletableFuture<Void> markLost(CuratorFramework zookeeper, ChildData login) {
    byte[] lost = LoginRecord.decode(login.getData()).encodeAsLost();
    return send(
            () -> zookeeper.setData().withVersion(login.getStat().getVersion()),
            login.getPath(),
            lost)
        .thenApply(expecting(Code.OK, Code.BADVERSION, Code.NONODE))
        .thenAccept(answer -> {});
  }

  /** Ends the login of that epoch as a logout would. Fails unless it is certain to have ended. */
  static CompletableFuture<Void> revoke(CuratorFramework zookeeper, String path, long epoch) {
    return readBatch(zookeeper, List.of(path))
        .thenCompose(
            found ->
                deleteAll(
                    zookeeper,
                    found.stream().filter(login -> login.getStat().getMzxid() == epoch).toList()))
        .thenCompose(
            isGone ->
                isGone
                    ? CompletableFuture.completedFuture(null)
                    : requireEnded(zookeeper, path, epoch));
  }

  /** After a failed deletion: another has ended the login, or ZooKeeper refuses. */
  private static CompletableFuture<Void> requireEnded(
      CuratorFramework zookeeper, String path, long epoch) {
    return readBatch(zookeeper, List.of(path))
        .thenAccept(
            found -> {
              if (found.stream().anyMatch(login -> login.getStat().getMzxid() == epoch)) {
                throw new UnavailableException("ZooKeeper doesn't delete " + path);
              }
            });
  }

  /** Deletes a znode unless it has changed; never fails. */
  static CompletableFuture<Void> delete(CuratorFramework zookeeper, ChildData login) {
    return ask(zookeeper.delete().withVersion(login.getStat().getVersion()), login.getPath())
        .handle((deleted, failure) -> null);
  }

  /**
   * Deletes all of them in one request, or none if one has changed; completes with which it was.
   */
  static CompletableFuture<Boolean> deleteAll(CuratorFramework zookeeper, List<ChildData> logins) {
    if (logins.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    List<Op> deletions =
        logins.stream()
            .map(login -> Op.delete(login.getPath(), login.getStat().getVersion()))
            .toList();
    return multi(zookeeper, deletions)
        .thenApply(results -> results.get(0) instanceof OpResult.DeleteResult);
  }

  /** Leaves out those that are gone. */
  private static CompletableFuture<List<ChildData>> readAll(
      CuratorFramework zookeeper, String parent, List<String> names) {
    List<String> paths = names.stream().map(name -> parent + "/" + name).toList();
    List<CompletableFuture<List<ChildData>>> batches = new ArrayList<>();
    for (int from = 0; from < paths.size(); from += READS_IN_ONE) {
      batches.add(
          readBatch(
              zookeeper,
              paths.subList(from, Math.min(paths.size(), from + READS_IN_ONE)),
              READ_ATTEMPTS));
    }
    return CompletableFuture.allOf(batches.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> batches.stream().flatMap(batch -> batch.join().stream()).toList());
  }

  /**
   * Retries after a connection loss. Curator retries only its own requests, so a sync through
   * Curator is used to wait for the next connection.
   */
  private static CompletableFuture<List<ChildData>> readBatch(
      CuratorFramework zookeeper, List<String> paths, int attempts) {
    return readBatch(zookeeper, paths)
        .exceptionallyCompose(
            failure ->
                attempts > 1
                        && failure.getCause() instanceof KeeperException.ConnectionLossException
                    ? QuorumSync.send(zookeeper)
                        .thenCompose(synced -> readBatch(zookeeper, paths, attempts - 1))
                    : CompletableFuture.failedFuture(failure));
  }

  /** One request; not repeated if the connection is lost. */
  static CompletableFuture<List<ChildData>> readBatch(
      CuratorFramework zookeeper, List<String> paths) {
    return multi(zookeeper, paths.stream().map(Op::getData).toList())
        .thenApply(results -> found(paths, results));
  }

  private static CompletableFuture<List<OpResult>> multi(
      CuratorFramework zookeeper, List<Op> operations) {
    CompletableFuture<List<OpResult>> answer = new CompletableFuture<>();
    try {
      zookeeper
          .getZookeeperClient()
          .getZooKeeper()
          .multi(
              operations,
              (code, path, context, results) -> {
                if (results == null) {
                  answer.completeExceptionally(
                      KeeperException.create(Code.get(code), operations.get(0).getPath()));
                } else {
                  answer.complete(results);
                }
              },
              null);
    } catch (Exception e) {
      answer.completeExceptionally(e);
    }
    return answer;
  }

  private static List<ChildData> found(List<String> paths, List<OpResult> results) {
    try {
      return Znodes.found(paths, results);
    } catch (KeeperException e) {
      throw new CompletionException(e);
    }
  }

  /** Sends a request; the answer has no stat if there is no such znode. */
  public static CompletableFuture<CuratorEvent> ask(
      Backgroundable<? extends Pathable<?>> request, String path) {
    return send(() -> request, path).thenApply(expecting(Code.OK, Code.NONODE));
  }

  @Override
  public long asOf() {
    return epochs.values().stream().reduce(lastListChange, Math::max);
  }

  @Override
  public boolean allows(String nexus, long epoch) {
    return epoch >= epochs.getOrDefault(NexusEpochZnodes.name(nexus), lastListChange + 1);
  }
}
