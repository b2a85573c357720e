package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asks all servers for the I/O that volumes had in the last second, and adds it up. Blocks for a
 * second at most.
 */
public final class VolumeTrafficQuery {

  private static final String TOPIC = "admin.traffic";

  /** Short, since lists of volumes wait for it. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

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

  /** Asks once, and gives the fields {@code limits} and {@code use} of each of these volumes. */
  public Function<Volume, ObjectNode> fieldsOf(List<Volume> volumes) {
    GatheredReplies answers = ask(volumes);
    return volume -> fields(volume, answers);
  }

  /** The same for one volume, with the servers that are {@code missing}. */
  ObjectNode of(Volume volume) {
    GatheredReplies answers = ask(List.of(volume));
    return fields(volume, answers).set("missing", answers.missing());
  }

  Optional<NeighbourLimit> temporaryLimitOf(Volume volume) {
    return qos.loweredFor(volume.name().value());
  }

  private GatheredReplies ask(List<Volume> volumes) {
    ArrayNode names = Json.MAPPER.createArrayNode();
    volumes.forEach(volume -> names.add(volume.status().target().value()));
    return GatheredReplies.from(peers.askAll(servers.get(), TOPIC, names, TIMEOUT));
  }

  private ObjectNode fields(Volume volume, GatheredReplies answers) {
    Traffic sum =
        answers.views().stream()
            .map(answer -> answer.path(volume.status().target().value()))
            .filter(JsonNode::isObject)
            .map(use -> Json.MAPPER.convertValue(use, Traffic.class))
            .reduce(Traffic.NONE, Traffic::plus);
    ObjectNode fields = Json.MAPPER.createObjectNode();
    fields.set("limits", qos.classes().inForce(volume).json());
    return fields.set("use", sum.json());
  }

  private JsonNode here(JsonNode names) {
    ObjectNode answer = Json.MAPPER.createObjectNode();
    for (JsonNode name : names) {
      Traffic use = qos.useOf(name.asText());
      if (!use.equals(Traffic.NONE)) {
        answer.set(name.asText(), Json.MAPPER.valueToTree(use));
      }
    }
    return answer;
  }
}
