package io.sandrift.server.net.zone;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The zone settings that administrators have made with {@code cluster zones}. Immutable.
 *
 * @param preferred the zone that keeps serving in a network split; empty for the default
 * @param hosts the subnets of each zone's hosts
 */
public record ZoneSettings(String preferred, Map<String, List<Subnet>> hosts) {
  public static final ZoneSettings NONE = new ZoneSettings("", Map.of());

  public ZoneSettings {
    hosts = Map.copyOf(hosts);
  }

  public ZoneSettings preferring(String zone) {
    return new ZoneSettings(zone, hosts);
  }

  /** Gives a zone just these subnets. Another zone that had one of them loses it. */
  public ZoneSettings withHosts(String zone, Collection<Subnet> subnets) {
    Map<String, List<Subnet>> all = new TreeMap<>(hosts);
    all.replaceAll(
        (other, its) ->
            its.stream()
                .filter(each -> subnets.stream().noneMatch(each::hasSameAddresses))
                .toList());
    all.put(zone, List.copyOf(subnets));
    all.values().removeIf(List::isEmpty);
    return new ZoneSettings(preferred, all);
  }

  /** The zone with the smallest subnet that has the address; empty if there is none. */
  String zoneOf(String host) {
    InetAddress address =
        hosts.isEmpty() ? null : NetUtil.createInetAddressFromIpAddressString(host);
    return hosts.entrySet().stream()
        .flatMap(zone -> zone.getValue().stream().map(subnet -> Map.entry(zone.getKey(), subnet)))
        .filter(each -> each.getValue().contains(address))
        .max(Comparator.comparingInt(each -> each.getValue().bits()))
        .map(Map.Entry::getKey)
        .orElse("");
  }
}
