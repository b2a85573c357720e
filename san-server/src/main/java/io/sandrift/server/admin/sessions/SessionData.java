package io.sandrift.server.admin.sessions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.function.Predicate;

/** Adds to a session's JSON how much of its volume its server has now. Answers from memory. */
public record SessionData(CatalogCache catalogCache) {

  void addTo(ObjectNode view, SessionInfo session) {
    addTo(view, new ServerId(session.server()), partitions(session));
  }

  /** A copy that is still being filled counts as lacking. */
  static void addTo(ObjectNode view, ServerId server, List<PartitionState> partitions) {
    if (!partitions.isEmpty()) {
      view.putObject("data")
          .put("primaryShare", share(partitions, entry -> entry.primary().equals(server)))
          .put("lackingShare", share(partitions, entry -> !entry.inSync().contains(server)));
    }
  }

  /** The partitions of a session's volume; none if it has been deleted meanwhile. */
  List<PartitionState> partitions(SessionInfo session) {
    return catalogCache
        .volume(new VolumeName(session.volume().split(":", 2)[0]))
        .flatMap(volume -> catalogCache.map(volume.lineage()))
        .map(map -> map.unpack().entries())
        .orElse(List.of());
  }

  private static double share(List<PartitionState> all, Predicate<PartitionState> counts) {
    return Math.rint(1000.0 * all.stream().filter(counts).count() / all.size()) / 1000;
  }
}
