package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells how much of a session's volume its server has now. Answers from memory. */
public record SessionData(CatalogCache catalogCache) {

  SessionView.@Nullable Data of(SessionInfo session) {
    return of(new ServerId(session.server()), partitions(session));
  }

  /** A copy that is still being filled counts as lacking. */
  static SessionView.@Nullable Data of(ServerId server, List<PartitionState> partitions) {
    return partitions.isEmpty()
        ? null
        : new SessionView.Data(
            share(partitions, entry -> entry.primary().equals(server)),
            share(partitions, entry -> !entry.inSync().contains(server)));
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
