package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which servers report "not ready" to an orchestrator because their replicas are out of
 * sync. This keeps the orchestrator from stopping another server, which may hold the only current
 * replicas.
 *
 * <p>Logins reach only ready servers. So if all servers are behind, the first by id stays ready;
 * the others still hold the orchestrator back. A replica that waits for a stopped server doesn't
 * count, or a cluster that starts one server after another would never come up.
 */
public final class ResyncReadiness {

  private final Map<ServerId, Integer> volumesBehind = new HashMap<>();
  private final Set<ServerId> working;

  /**
   * @param running the registered servers
   * @param working those of them whose disks aren't known to have failed
   */
  public ResyncReadiness(List<Redundancy> volumes, Set<ServerId> running, Set<ServerId> working) {
    this.working = working;
    volumes.forEach(
        volume ->
            volume.behind(running).forEach(server -> volumesBehind.merge(server, 1, Integer::sum)));
  }

  /** How many volumes lack their copy at this server. */
  public int volumesAt(ServerId server) {
    return volumesBehind.getOrDefault(server, 0);
  }

  public boolean isReady(ServerId server) {
    return volumesAt(server) == 0
        || (working.contains(server)
            && volumesBehind.keySet().containsAll(working)
            && Collections.min(working).equals(server));
  }
}
