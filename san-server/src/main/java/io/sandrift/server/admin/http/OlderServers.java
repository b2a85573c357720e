package io.sandrift.server.admin.http;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.volume.text.Words;
import java.util.Set;

/** Refuses requests that need a feature which some server lacks. May block on ZooKeeper. */
@FunctionalInterface
public interface OlderServers {

  /** As {@code ClusterVersions} names them. */
  Set<ServerId> lacking(Feature feature);

  /**
   * @param what can't be done, as in "volumes can't be renamed"
   * @throws Problem 409 if a server lacks the feature
   */
  default void requireNone(Feature feature, String what) {
    Set<ServerId> older = lacking(feature);
    if (!older.isEmpty()) {
      throw new Problem(
          409,
          "older-servers",
          "%s until every server runs this version; upgrade or remove %s"
              .formatted(what, Words.listed(older)));
    }
  }
}
