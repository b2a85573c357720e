package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * The ZooKeeper requests that restore detection and catalog recovery share, such as listing the
 * children of many znodes. They block, except for {@link #session}.
 */
public final class ZnodeTrees {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  private ZnodeTrees() {}

  /** The paths of these znodes' children. The requests overlap, since there may be thousands. */
  public static List<String> children(CuratorFramework zookeeper, List<ChildData> parents) {
    return asking(
        () -> {
          ZooKeeper session = zookeeper.getZookeeperClient().getZooKeeper();
          List<CompletableFuture<List<String>>> answers = new ArrayList<>();
          for (ChildData parent : parents) {
            if (parent.getStat().getNumChildren() > 0) {
              answers.add(children(session, parent.getPath()));
            }
          }
          List<String> paths = new ArrayList<>();
          for (CompletableFuture<List<String>> answer : answers) {
            paths.addAll(answer.get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
          }
          return paths;
        });
  }

  private static CompletableFuture<List<String>> children(ZooKeeper session, String parent) {
    CompletableFuture<List<String>> answer = new CompletableFuture<>();
    session.getChildren(
        parent,
        false,
        (code, path, context, names) -> {
          switch (KeeperException.Code.get(code)) {
            case OK -> answer.complete(names.stream().map(name -> parent + "/" + name).toList());
            case NONODE -> answer.complete(List.of());
            default ->
                answer.completeExceptionally(
                    KeeperException.create(KeeperException.Code.get(code), parent));
          }
        },
        null);
    return answer;
  }

  /** Makes later reads as new as the ensemble is now. */
  public static void sync(CuratorFramework zookeeper) {
    asking(
        () -> {
          QuorumSync.await(zookeeper.getZookeeperClient().getZooKeeper(), ANSWER_TIMEOUT);
          return true;
        });
  }

  /** The id of the client's present session; 0 while it has none. Doesn't block. */
  public static long session(CuratorFramework zookeeper) {
    try {
      return zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
    } catch (Exception closed) {
      return 0;
    }
  }

  /** Runs requests, and turns their failure into a {@link CatalogException}. */
  public static <T> T asking(Callable<T> requests) {
    return Znodes.withZooKeeper("reach the catalog", requests);
  }
}
