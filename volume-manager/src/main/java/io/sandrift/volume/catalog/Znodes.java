package io.sandrift.volume.catalog;

import io.sandrift.load.ensemble.ZnodeRequests;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.curator.RetryLoop;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/** Reads and changes many znodes with few requests. Blocks on ZooKeeper. */
public final class Znodes {

  /** Znodes read with one request: about half a megabyte, if they are partition maps. */
  public static final int PER_REQUEST = 250;

  /** ZooKeeper drops a client that sends it more than a megabyte at once (jute.maxbuffer). */
  private static final int MAX_TRANSACTION_BYTES = 1_000_000;

  private static final int MAX_ATTEMPTS = 20;

  private Znodes() {}

  /**
   * Carries out all of the operations, or none.
   *
   * @throws IllegalArgumentException if they are too large for ZooKeeper
   * @throws Exception if ZooKeeper fails or refuses
   */
  public static void commit(CuratorFramework zookeeper, List<CuratorOp> operations)
      throws Exception {
    commit(
        zookeeper, operations, "name fewer volumes, or delete some of their snapshots or clones");
  }

  /**
   * @param advice what to do if they are too large
   */
  static void commit(CuratorFramework zookeeper, List<CuratorOp> operations, String advice)
      throws Exception {
    DataOutputStream request = new DataOutputStream(OutputStream.nullOutputStream());
    new MultiOperationRecord(operations.stream().map(CuratorOp::get).toList())
        .serialize(new BinaryOutputArchive(request), "request");
    if (request.size() > MAX_TRANSACTION_BYTES) {
      throw new IllegalArgumentException(
          "the change takes "
              + request.size()
              + " bytes, and ZooKeeper accepts "
              + MAX_TRANSACTION_BYTES
              + " at once; "
              + advice);
    }
    zookeeper.transaction().forOperations(operations);
  }

  /** Makes an empty znode unless it exists, for a transaction that creates one beneath it. */
  public static void makeParent(CuratorFramework zookeeper, String path) throws Exception {
    if (zookeeper.checkExists().forPath(path) == null) {
      zookeeper.create().orSetData().creatingParentsIfNeeded().forPath(path, new byte[0]);
    }
  }

  /**
   * One znode, if it exists.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public static Optional<ChildData> find(CuratorFramework zookeeper, String path) {
    return read(zookeeper, List.of(path)).stream().findAny();
  }

  /**
   * Reads the znodes in the order given, and returns those that exist.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public static List<ChildData> read(CuratorFramework zookeeper, List<String> paths) {
    List<ChildData> found = new ArrayList<>();
    forEach(zookeeper, paths, found::add);
    return found;
  }

  /** As {@link #read}, without holding all of them in memory. */
  public static void forEach(
      CuratorFramework zookeeper, List<String> paths, Consumer<ChildData> action) {
    for (int from = 0; from < paths.size(); from += PER_REQUEST) {
      List<String> some = paths.subList(from, Math.min(from + PER_REQUEST, paths.size()));
      List<ChildData> found;
      try {
        found =
            RetryLoop.callWithRetry(
                zookeeper.getZookeeperClient(), () -> readAtOnce(zookeeper, some));
      } catch (Exception e) {
        throw unavailable(some.get(0), e);
      }
      found.forEach(action);
    }
  }

  /**
   * The names beneath a znode; none if it doesn't exist.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public static List<String> children(CuratorFramework zookeeper, String path) {
    try {
      return zookeeper.getChildren().forPath(path);
    } catch (KeeperException.NoNodeException e) {
      return List.of();
    } catch (Exception e) {
      throw unavailable(path, e);
    }
  }

  private static List<ChildData> readAtOnce(CuratorFramework zookeeper, List<String> paths)
      throws Exception {
    return found(
        paths,
        zookeeper
            .getZookeeperClient()
            .getZooKeeper()
            .multi(paths.stream().map(Op::getData).toList()));
  }

  /** The znodes that exist, among the results of one request that reads these paths. */
  public static List<ChildData> found(List<String> paths, List<OpResult> results)
      throws KeeperException {
    List<ChildData> found = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      if (results.get(i) instanceof OpResult.GetDataResult znode) {
        found.add(new ChildData(paths.get(i), znode.getStat(), znode.getData()));
      } else if (results.get(i) instanceof OpResult.ErrorResult error
          && error.getErr() != Code.NONODE.intValue()) {
        throw KeeperException.create(Code.get(error.getErr()), paths.get(i));
      }
    }
    return found;
  }

  /**
   * Makes requests to ZooKeeper. Unchecked exceptions pass unchanged.
   *
   * @param action completes "could not", for the message
   * @throws CatalogException if ZooKeeper fails
   */
  public static <T> T withZooKeeper(String action, Callable<T> requests) {
    try {
      return requests.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw e.getCause() instanceof CatalogException explained ? explained : failure(action, e);
    }
  }

  /**
   * As {@link #withZooKeeper}, but repeats the requests while concurrent changes make their
   * transaction fail. A short random pause lets one of the competitors finish.
   */
  public static <T> T retrying(String action, Callable<T> requests) {
    return withZooKeeper(
        action,
        () -> {
          for (int attempt = 1; ; attempt++) {
            try {
              return requests.call();
            } catch (KeeperException.BadVersionException
                | KeeperException.NodeExistsException
                | KeeperException.NoNodeException
                | KeeperException.NotEmptyException conflict) {
              if (attempt == MAX_ATTEMPTS) {
                throw new UnavailableException(
                    "could not %s: others changed it %d times meanwhile; repeat"
                        .formatted(action, MAX_ATTEMPTS),
                    conflict);
              }
              Thread.sleep(ThreadLocalRandom.current().nextInt(10 * attempt));
            }
          }
        });
  }

  /** Creates the exception for a read that ZooKeeper did not answer. */
  public static CatalogException unavailable(String path, Throwable cause) {
    return failure("read " + path, cause);
  }

  /** Creates the exception for a request that failed, and keeps an interrupt. */
  public static CatalogException failure(String action, Throwable cause) {
    ZnodeRequests.keepInterrupt(cause);
    return new UnavailableException(
        "could not " + action + " (" + cause + "); " + ZnodeRequests.advice(), cause);
  }
}
