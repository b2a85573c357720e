package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.volumes.LimitsView;
import io.sandrift.volume.api.volumes.TrafficView;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asks all servers for the I/O that volumes had in the last second, and adds it up. Blocks for a
 * second at most.
 */
public final class VolumeTrafficQuery {

  private static final Topic<String[], Rates> TOPIC =
      Topic.json("admin.traffic", String[].class, Rates.class);

  /** Short, since lists of volumes wait for it. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The I/O at one server, without the volumes that have none. */
  record Rates(@JsonValue Map<String, Traffic> byTarget) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Rates {}
  }

  private final Qos qos;
  private final Supplier<Set<ServerId>> servers;
  private final PeerQueries peers;

  /** Also registers the handler for other servers' queries. */
  public VolumeTrafficQuery(Qos qos, Supplier<Set<ServerId>> servers, PeerQueries peers) {
    this.qos = qos;
    this.servers = servers;
    this.peers = peers;
    peers.serve(TOPIC, (from, names) -> here(names));
  }

  /** Asks once, and gives the I/O of each of these volumes. */
  public Function<Volume, TrafficView> of(List<Volume> volumes) {
    GatheredReplies<Rates> answers = ask(volumes);
    return volume -> sum(volume, answers);
  }

  /** A volume's own limits, and its class's for those that it lacks. */
  public LimitsView limitsInForce(Volume volume) {
    return LimitsView.of(qos.classes().inForce(volume));
  }

  Optional<NeighbourLimit> temporaryLimitOf(Volume volume) {
    return qos.loweredFor(volume.name().value());
  }

  GatheredReplies<Rates> ask(List<Volume> volumes) {
    String[] names =
        volumes.stream().map(volume -> volume.status().target().value()).toArray(String[]::new);
    return GatheredReplies.from(peers.askAll(servers.get(), TOPIC, names, TIMEOUT));
  }

  static TrafficView sum(Volume volume, GatheredReplies<Rates> answers) {
    Traffic sum =
        answers.views().stream()
            .map(
                answer ->
                    answer.byTarget().getOrDefault(volume.status().target().value(), Traffic.NONE))
            .reduce(Traffic.NONE, Traffic::plus);
    return view(sum);
  }

  /** Rounds rates as the admin API shows them. */
  static TrafficView view(Traffic rates) {
    double seconds = rates.busySeconds() + rates.heldSeconds();
    return new TrafficView(
        Math.round(rates.commands()),
        Math.round(rates.bytes()),
        rates.commands() == 0 ? 0 : Math.round(1e6 * seconds / rates.commands()),
        seconds == 0 ? 0 : Math.round(100 * rates.heldSeconds() / seconds) / 100.0);
  }

  private Rates here(String[] names) {
    Map<String, Traffic> rates = new LinkedHashMap<>();
    for (String name : names) {
      Traffic use = qos.useOf(name);
      if (!use.equals(Traffic.NONE)) {
        rates.put(name, use);
      }
    }
    return new Rates(rates);
  }
}
