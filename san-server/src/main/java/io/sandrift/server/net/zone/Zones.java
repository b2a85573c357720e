package io.sandrift.server.net.zone;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.UnavailableException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * Looks up the zone (failure domain) of a running server or a host, and keeps the {@link
 * ZoneSettings} in ZooKeeper. The empty name means no zone. Thread-safe; only {@link #change}
 * blocks.
 */
public final class Zones implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final String KEY = "settings";

  private final Membership membership;
  private final Function<String, Optional<ServerId>> serverAt;
  private final ZnodeTable<ZoneSettings> table;

  /**
   * @param serverAt finds the server on the machine of the host at an address
   */
  public Zones(
      CuratorFramework zookeeper,
      Membership membership,
      Function<String, Optional<ServerId>> serverAt) {
    this.membership = membership;
    this.serverAt = serverAt;
    this.table =
        ZnodeTable.single(
            zookeeper,
            ZnodeTree.ZONES.path(),
            KEY,
            new ZnodeTable.Format<>(
                settings -> Json.stored(FORMAT, settings),
                znode -> Json.readStored(znode.getData(), FORMAT, ZoneSettings.class),
                UnavailableException::new));
    table.start();
  }

  /** A server that names no zone registers with the host of its peer address instead. */
  public static String nameOf(Member server) {
    String host = server.peer().substring(0, Math.max(0, server.peer().lastIndexOf(':')));
    return host.equals(server.zone()) || host.equals("[" + server.zone() + "]")
        ? ""
        : server.zone();
  }

  public String of(ServerId server) {
    return membership.find(server).map(Zones::nameOf).orElse("");
  }

  /**
   * The zone of the server on the host's own machine, or else that of its subnet.
   *
   * @param host an IP address, as Java writes it
   */
  public String ofHost(String host) {
    return serverAt(host)
        .map(this::of)
        .filter(zone -> !zone.isEmpty())
        .orElseGet(() -> settings().zoneOf(host));
  }

  /** The server on the machine of the host at an address. */
  public Optional<ServerId> serverAt(String host) {
    return serverAt.apply(host);
  }

  /** The running servers of each zone. */
  public Map<String, List<ServerId>> servers() {
    Map<String, List<ServerId>> all =
        membership.members().stream()
            .sorted(Comparator.comparing(Member::id))
            .collect(
                Collectors.groupingBy(
                    Zones::nameOf,
                    HashMap::new,
                    Collectors.mapping(Member::id, Collectors.toList())));
    all.remove("");
    return all;
  }

  /** Unless one was set: of just two zones the larger, or else that of the first server. */
  public String preferred() {
    Map<String, List<ServerId>> zones = settings().preferred().isEmpty() ? servers() : Map.of();
    if (zones.size() != 2) {
      return settings().preferred();
    }
    return zones.entrySet().stream()
        .min(
            Comparator.<Map.Entry<String, List<ServerId>>>comparingInt(
                    zone -> -zone.getValue().size())
                .thenComparing(zone -> zone.getValue().get(0)))
        .orElseThrow()
        .getKey();
  }

  public ZoneSettings settings() {
    return table.cached(KEY).orElse(ZoneSettings.NONE);
  }

  public void change(UnaryOperator<ZoneSettings> change) {
    table.update(KEY, before -> Optional.of(change.apply(before.orElse(ZoneSettings.NONE))));
  }

  @Override
  public void close() {
    table.close();
  }
}
