package io.sandrift.server.hosting.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.versions.ClusterVersions;
import io.sandrift.volume.catalog.DeletionMarks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Computes the id of the current period in which cache marks can be trusted, called their
 * generation. A cache mark is a dirty flag in ZooKeeper, which a server sets before it acknowledges
 * a volume's writes from its cache. Older releases set no marks, so the id changes permanently
 * whenever a server starts with such a release.
 */
final class CacheMarkGeneration {

  private CacheMarkGeneration() {}

  /** Empty while a server may cache writes without a mark. */
  static CompletableFuture<Optional<String>> read(CuratorFramework zookeeper) {
    return LoginZnodes.ask(zookeeper.getChildren(), DeletionMarks.SERVERS)
        .thenCompose(
            list -> {
              if (list.getStat() == null || list.getChildren().isEmpty()) {
                return completedFuture(Optional.empty());
              }
              List<ServerId> servers =
                  list.getChildren().stream().sorted().map(ServerId::new).toList();
              List<String> paths =
                  servers.stream()
                      .flatMap(
                          id -> Stream.of(ClusterVersions.termPath(id), drained(id), running(id)))
                      .toList();
              return LoginZnodes.readBatch(zookeeper, paths).thenApply(found -> of(servers, found));
            });
  }

  private static Optional<String> of(List<ServerId> servers, List<ChildData> found) {
    Map<String, ChildData> znodes = new HashMap<>();
    found.forEach(znode -> znodes.put(znode.getPath(), znode));
    StringBuilder terms = new StringBuilder();
    for (ServerId server : servers) {
      Optional<ChildData> note = Optional.ofNullable(znodes.get(ClusterVersions.termPath(server)));
      Optional<String> term = note.flatMap(ClusterVersions::termOf);
      if (term.isEmpty()
          && (znodes.containsKey(running(server)) || !znodes.containsKey(drained(server)))) {
        return Optional.empty();
      }
      // A removed server counts with its last start.
      String its =
          term.orElseGet(() -> "left " + note.map(last -> last.getStat().getMzxid()).orElse(0L));
      if (!its.equals(ClusterVersions.FIRST_TERM)) {
        terms.append(server).append(' ').append(its).append('\n');
      }
    }
    return Optional.of(UUID.nameUUIDFromBytes(terms.toString().getBytes(UTF_8)).toString());
  }

  private static String drained(ServerId server) {
    return ZnodeTree.DRAINING.path() + "/" + server;
  }

  private static String running(ServerId server) {
    return Membership.SERVERS + "/" + server;
  }
}
