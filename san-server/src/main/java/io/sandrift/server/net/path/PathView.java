package io.sandrift.server.net.path;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Combines the running servers' {@link PathReport}s to say which network links are faulty, and
 * which servers a host should avoid. Immutable.
 */
public final class PathView {

  static final PathView NONE = new PathView(Map.of());

  private final Map<ServerId, PathReport> reports;
  private final Set<String> hosts = new TreeSet<>();

  PathView(Map<ServerId, PathReport> reports) {
    this.reports = new TreeMap<>(reports);
    reports.values().forEach(report -> hosts.addAll(report.hosts()));
  }

  Stream<String> hosts() {
    return hosts.stream();
  }

  /** Whether some server has a healthy path there for pings of this size; 0 for small ones. */
  boolean isReached(String address, int bytes) {
    return reports.values().stream()
        .anyMatch(report -> report.reached().getOrDefault(address, -1) >= bytes);
  }

  /**
   * Whether a host is better off at another server. One faulty path counts only against its own
   * host; a majority counts against the hosts that weren't measured, too.
   */
  public boolean isBadFor(String host, ServerId server) {
    PathReport its = of(server);
    return its.missed().containsKey(host)
        || (!its.reached().containsKey(host) && its.missesMost())
        || (lossyPeers(its) > 1
            && reports.values().stream().filter(each -> lossyPeers(each) > 1).count() == 1);
  }

  private static int lossyPeers(PathReport report) {
    return Collections.frequency(report.peers().values(), PathFault.LOSSY);
  }

  /** Whether more hosts would find a group portal at another server. Never true of all servers. */
  public boolean hasBetterHolderThan(ServerId server) {
    Set<String> missed = of(server).missed().keySet();
    return reports.values().stream()
        .anyMatch(
            other ->
                !other.isAside()
                    && other.missed().size() < missed.size()
                    && !Collections.disjoint(other.reached().keySet(), missed));
  }

  /**
   * Whether the server's own port keeps going down: its links to two running servers do, or to the
   * only one. Either end may say so.
   */
  public boolean flapsAt(ServerId server) {
    long links =
        reports.keySet().stream()
            .filter(other -> flaps(server, other) || flaps(other, server))
            .count();
    return links >= (reports.size() > 2 ? 2 : 1);
  }

  private boolean flaps(ServerId from, ServerId to) {
    return of(from).peers().get(to.value()) == PathFault.FLAPPING;
  }

  /** Whether a server has stepped aside behind a faulty link, and so can't judge the others. */
  public boolean isCutOff(ServerId server) {
    return of(server).isAside() && isBehindFault(server);
  }

  /** Whether another server has a faulty link to this one. */
  public boolean isBehindFault(ServerId server) {
    return reports.values().stream()
        .map(other -> other.peers().get(server.value()))
        .anyMatch(fault -> fault != null && fault != PathFault.LOSSY);
  }

  /** A server's faulty links in words. Of two servers that find the same, only the first tells. */
  public List<String> faultsAt(ServerId server) {
    List<String> words = new ArrayList<>();
    new TreeMap<>(of(server).peers())
        .forEach(
            (peer, fault) -> {
              if (server.value().compareTo(peer) < 0
                  || of(new ServerId(peer)).peers().get(server.value()) != fault) {
                words.add(fault.between("servers " + server, peer));
              }
            });
    Map<PathFault, List<String>> missed = new EnumMap<>(PathFault.class);
    new TreeMap<>(of(server).missed())
        .forEach(
            (address, fault) ->
                missed.computeIfAbsent(fault, first -> new ArrayList<>()).add(address));
    missed.forEach(
        (fault, addresses) ->
            words.add(
                fault.between(
                    "server " + server, String.join(", ", addresses) + " in the hosts' network")));
    return words;
  }

  private PathReport of(ServerId server) {
    return reports.getOrDefault(server, PathReport.NONE);
  }
}
