package io.sandrift.load.membership;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The record with which a server registers in the cluster.
 *
 * @param dataId identifies the server's data directory. Two processes with the same {@code id} and
 *     different {@code dataId}s are a configuration error; the same {@code dataId} means a restart
 * @param portals where initiators reach the server, each {@code host:port}; at least one
 * @param peer where it listens for other servers, {@code host:port}
 * @param admin where its admin API listens, {@code host:port}
 * @param weight its share of new placements, relative to other servers; above 0
 * @param services the types of service that it serves; empty means all
 * @param version the software's version
 * @param started when this process started
 * @param abilities names of the optional features it supports; a feature that older servers would
 *     misinterpret is used only once all servers support it
 * @param zone its failure domain; empty if it names none
 * @param accessDefaults a summary of the settings by which it admits hosts, without secrets; empty
 *     from release 0.8
 */
public record Member(
    ServerId id,
    UUID dataId,
    List<String> portals,
    String peer,
    String admin,
    double weight,
    Set<String> services,
    String version,
    Instant started,
    Set<String> abilities,
    String zone,
    String accessDefaults) {

  public Member {
    portals = List.copyOf(portals);
    services = Set.copyOf(services);
    abilities = Set.copyOf(abilities);
    if (!(weight > 0) || Double.isInfinite(weight)) {
      throw new IllegalArgumentException("member " + id + " has weight " + weight);
    }
    if (portals.isEmpty()) {
      throw new IllegalArgumentException("member " + id + " has no portal");
    }
  }

  /** Creates a member without optional abilities. */
  public Member(
      ServerId id,
      UUID dataId,
      List<String> portals,
      String peer,
      String admin,
      double weight,
      Set<String> services,
      String version,
      Instant started) {
    this(id, dataId, portals, peer, admin, weight, services, version, started, Set.of(), "", "");
  }

  /** Creates a member that doesn't say by which settings it admits hosts. */
  public Member(
      ServerId id,
      UUID dataId,
      List<String> portals,
      String peer,
      String admin,
      double weight,
      Set<String> services,
      String version,
      Instant started,
      Set<String> abilities,
      String zone) {
    this(id, dataId, portals, peer, admin, weight, services, version, started, abilities, zone, "");
  }

  /** Creates a member without a zone. */
  public Member(
      ServerId id,
      UUID dataId,
      List<String> portals,
      String peer,
      String admin,
      double weight,
      Set<String> services,
      String version,
      Instant started,
      Set<String> abilities) {
    this(id, dataId, portals, peer, admin, weight, services, version, started, abilities, "", "");
  }
}
