package io.sandrift.deploy.simulation;

import io.sandrift.deploy.simulation.SimulatedNetwork.Flow;
import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.placement.HomeServer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A host with one session and a volume of its own, whose partitions it uses evenly. */
final class SimulatedHost {

  static final int PARTITIONS = 12;
  static final double COMMAND_BYTES = 64 << 10;

  /** A new volume uses this many servers, like a real one. */
  private static final int WIDTH = 6;

  final String session;
  final VolumeName volume;
  final VolumeId lineage;
  final Locality locality;
  final double readShare;

  /** The bytes per second that it wants; infinite if it works as fast as it can. */
  double demand;

  /** What the planner says would follow its session. */
  Following following;

  private final SimulatedNetwork network;
  private final List<List<ServerId>> partitions = new ArrayList<>();
  private ServerId server;
  private Instant since;

  // Derived from the partitions and the server.
  private DataSpread spread;
  private Flow flow;

  /**
   * @param servers those that may hold its volume, beginning with the home of a local one
   */
  SimulatedHost(
      int number,
      LinkScenario scenario,
      SimulatedNetwork network,
      List<ServerId> servers,
      ServerId server,
      Instant since) {
    this.session = "%012x".formatted(number);
    this.volume = new VolumeName("v" + number);
    this.lineage = new VolumeId(new UUID(0, number));
    this.locality = scenario.locality();
    this.following = locality == Locality.STRIPED ? Following.PRIMARIES : Following.COPIES;
    this.readShare = scenario.readShare(number);
    this.network = network;
    this.server = server;
    this.since = since;
    int width = Math.min(WIDTH, servers.size());
    for (int p = 0; p < PARTITIONS; p++) {
      int primary = locality == Locality.LOCAL ? 0 : p % width;
      int stripe = locality == Locality.LOCAL ? p : p / width;
      List<ServerId> holders = new ArrayList<>(List.of(servers.get(primary)));
      for (int copy = 1; copy < scenario.copies(); copy++) {
        holders.add(servers.get((primary + 1 + (stripe + copy) % (width - 1)) % width));
      }
      partitions.add(List.copyOf(holders));
    }
    this.spread = DataSpread.of(partitions);
    this.flow = route();
  }

  ServerId server() {
    return server;
  }

  Instant since() {
    return since;
  }

  DataSpread spread() {
    return spread;
  }

  Flow flow() {
    return flow;
  }

  /** The servers of a partition, the primary first. */
  List<ServerId> holders(int partition) {
    return partitions.get(partition);
  }

  Map<ServerId, Integer> primaryCounts() {
    Map<ServerId, Integer> counts = new HashMap<>();
    partitions.forEach(holders -> counts.merge(holders.get(0), 1, Integer::sum));
    return counts;
  }

  @Nullable ServerId homeServer() {
    return locality == Locality.STRIPED
        ? null
        : HomeServer.of(primaryCounts(), PARTITIONS).orElse(null);
  }

  void moveTo(ServerId other, Instant now) {
    server = other;
    since = now;
    reroute();
  }

  void handOver(int partition, ServerId to) {
    place(
        partition,
        holders(partition).stream().sorted(Comparator.comparing(it -> !it.equals(to))).toList());
  }

  /** The primary role moves with the primary's copy. */
  void replaceCopy(int partition, ServerId from, ServerId to) {
    place(partition, holders(partition).stream().map(it -> it.equals(from) ? to : it).toList());
  }

  private void place(int partition, List<ServerId> holders) {
    partitions.set(partition, holders);
    spread = DataSpread.of(partitions);
    reroute();
  }

  /** The last second's figures stay, since the servers have yet to report them. */
  private void reroute() {
    Flow before = flow;
    flow = route();
    flow.rate = before.rate;
    flow.latencySeconds = before.latencySeconds;
  }

  private Flow route() {
    LinkCost ofAByte =
        LinkCost.of(
            new SessionTraffic(readShare, 1 - readShare, spread, Following.NOTHING), server, false);
    Flow routed = new Flow(0);
    ofAByte.servers().stream()
        .sorted()
        .forEach(each -> routed.crossing(network.link(each), ofAByte.on(each, true)));
    return routed;
  }
}
