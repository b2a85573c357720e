package io.sandrift.load.link;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * What one session costs the links of all servers.
 *
 * <pre>
 * a read    primary ──▶ session's server ──▶ host      the first hop only if that has no copy
 * a write   host ──▶ session's server ──▶ primary ──▶ secondaries
 *                                                      the second hop only if that isn't the primary
 * </pre>
 *
 * @param server the session's
 * @param hosts that server's traffic with the host
 * @param peers each server's traffic with the other servers; includes the session's server
 */
public record LinkCost(ServerId server, Traffic hosts, Map<ServerId, Traffic> peers) {

  /**
   * @param isHostLocal whether the host runs on that server's machine, and so needs no link to it
   */
  public static LinkCost of(SessionTraffic session, ServerId server, boolean isHostLocal) {
    double read = session.readBytes();
    double written = session.writtenBytes();
    DataSpread data = session.data();
    DataSpread.Share own = data.at(server);
    // The partitions without a copy at the session's server are those that a handover leaves.
    DataSpread remote = data.afterHandover(server);

    Map<ServerId, Traffic> peers = new HashMap<>();
    peers.put(server, new Traffic(read * (1 - own.held()), written * (1 - own.led())));
    data.shares()
        .forEach(
            (holder, its) -> {
              Traffic replication =
                  new Traffic(
                      written * (its.held() - its.led()),
                      written * its.led() * (data.copies() - 1));
              Traffic forwarded =
                  holder.equals(server)
                      ? Traffic.NONE
                      : new Traffic(written * its.led(), read * remote.at(holder).led());
              peers.merge(holder, replication.plus(forwarded), Traffic::plus);
            });
    return new LinkCost(server, isHostLocal ? Traffic.NONE : new Traffic(written, read), peers);
  }

  /** The cost once the session has stayed at a server, and its data have followed it. */
  public static LinkCost settled(SessionTraffic session, ServerId server, boolean isHostLocal) {
    return of(session.with(session.following().after(session.data(), server)), server, isHostLocal);
  }

  /** The servers whose links the session uses. */
  public Set<ServerId> servers() {
    return peers.keySet();
  }

  /**
   * The traffic on a server's link to the other servers.
   *
   * @param carriesHosts whether the hosts use that link too
   */
  public Traffic on(ServerId other, boolean carriesHosts) {
    Traffic traffic = peers.getOrDefault(other, Traffic.NONE);
    return carriesHosts && other.equals(server) ? traffic.plus(hosts) : traffic;
  }
}
