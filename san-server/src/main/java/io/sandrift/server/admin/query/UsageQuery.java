package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.ServedVolumes.Requests;
import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Asks each server how much space and how many sessions volumes have there, and how full its store
 * is. A server that doesn't answer within {@link #TIMEOUT} is reported as missing, with the reason.
 */
public final class UsageQuery {

  /** The most that a request waits for other servers. */
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final String VOLUMES = "admin.volumes";
  private static final String USE = "admin.use";
  private static final String STORE = "admin.store";

  private final ServerStatus status;
  private final ServedVolumes served;
  private final PeerQueries peers;

  /**
   * One server's share of a volume.
   *
   * @param extentBytes the size of its extents, written or not
   * @param missing why it isn't known; empty if it is
   */
  public record Share(
      long allocatedBytes,
      long extentBytes,
      Savings savings,
      int sessions,
      Requests requests,
      boolean isOnline,
      String missing) {}

  public enum Figure {
    ALLOCATED_BYTES,
    SESSIONS
  }

  /** Also registers the handler for other servers' queries. */
  public UsageQuery(
      ServerStatus status, ServedVolumes served, Supplier<List<Volume>> all, PeerQueries peers) {
    this.status = Objects.requireNonNull(status);
    this.served = Objects.requireNonNull(served);
    this.peers = Objects.requireNonNull(peers);
    peers.serve(VOLUMES, (from, question) -> volumes(question));
    peers.serve(STORE, (from, question) -> store(question));
    serveUse(all);
  }

  /** Registers the handler for other servers' {@link #ofAll} queries. */
  private void serveUse(Supplier<List<Volume>> volumes) {
    peers.serve(
        USE,
        (from, question) -> {
          ArrayNode pairs = JsonNodeFactory.instance.arrayNode();
          Figure figure = Figure.valueOf(question.path("figure").asText());
          for (Volume volume : volumes.get()) {

            long value =
                figure == Figure.SESSIONS ? served.sessions(volume) : served.allocatedBytes(volume);
            if (value > 0) {
              pairs.add(volume.id().toString()).add(value);
            }
          }
          return pairs;
        });
  }

  /** One figure of all volumes, to sort by. Leaves out zeros, and servers that are silent. */
  public Map<VolumeId, Long> ofAll(Figure figure) {
    Map<VolumeId, Long> sums = new HashMap<>();
    JsonNode question = JsonNodeFactory.instance.objectNode().put("figure", figure.name());
    for (JsonNode pairs : GatheredReplies.ask(status, peers, USE, question).views()) {
      for (int i = 0; i < pairs.size(); i += 2) {
        sums.merge(VolumeId.parse(pairs.path(i).asText()), pairs.path(i + 1).asLong(), Long::sum);
      }
    }
    return sums;
  }

  /** Every member's share of one volume, by server. */
  public Map<ServerId, Share> of(VolumeId volume) {
    Map<ServerId, Share> shares = new LinkedHashMap<>();
    ObjectNode question = JsonNodeFactory.instance.objectNode();
    question.putArray("ids").add(volume.toString());
    peers
        .askAll(status.running(), VOLUMES, question, TIMEOUT)
        .forEach((server, reply) -> shares.put(server, share(reply, volume)));
    return shares;
  }

  /** The usage of each of these volumes, summed over the servers that answer. */
  public Map<VolumeId, Share> totals(Collection<VolumeId> volumes) {
    ObjectNode question = JsonNodeFactory.instance.objectNode();
    var ids = question.putArray("ids");
    volumes.forEach(id -> ids.add(id.toString()));
    Map<ServerId, PeerQueries.Reply> replies =
        peers.askAll(status.running(), VOLUMES, question, TIMEOUT);
    Map<VolumeId, Share> totals = new LinkedHashMap<>();
    for (VolumeId id : volumes) {
      totals.put(id, total(replies.values().stream().map(reply -> share(reply, id)).toList()));
    }
    return totals;
  }

  /** Every member's store, sessions and dead disks, by server. */
  public Map<ServerId, PeerQueries.Reply> stores() {
    return peers.askAll(
        status.running(), STORE, JsonNodeFactory.instance.objectNode().put("disks", true), TIMEOUT);
  }

  /** The space of those of these servers that answer. */
  public Map<ServerId, ServerStatus.StoreSpace> spaceAt(Collection<ServerId> servers) {
    List<ServerId> asked = status.running().stream().filter(servers::contains).toList();
    Map<ServerId, ServerStatus.StoreSpace> spaces = new LinkedHashMap<>();
    peers
        .askAll(asked, STORE, JsonNodeFactory.instance.objectNode(), TIMEOUT)
        .forEach(
            (server, reply) -> {
              JsonNode store = reply.view();
              if (store != null) {
                spaces.put(
                    server,
                    new ServerStatus.StoreSpace(
                        store.path("capacityBytes").asLong(),
                        store.path("allocatedBytes").asLong()));
              }
            });
    return spaces;
  }

  public static Share total(Collection<Share> shares) {
    long bytes = 0;
    long extentBytes = 0;
    Savings savings = Savings.NONE;
    int sessions = 0;
    Requests requests = Requests.NONE;
    boolean isOnline = false;
    List<String> missing = new ArrayList<>();
    for (Share share : shares) {
      bytes += share.allocatedBytes();
      extentBytes += share.extentBytes();
      savings = savings.plus(share.savings());
      sessions += share.sessions();
      requests = requests.plus(share.requests());
      isOnline |= share.isOnline();
      if (!share.missing().isEmpty()) {
        missing.add(share.missing());
      }
    }
    return new Share(
        bytes, extentBytes, savings, sessions, requests, isOnline, String.join("; ", missing));
  }

  private JsonNode volumes(JsonNode question) {
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    for (JsonNode id : question.path("ids")) {
      ServedVolumes.Served here = served.served(VolumeId.parse(id.asText()));
      Savings savings = served.savings(VolumeId.parse(id.asText()));
      answer
          .putObject(id.asText())
          .put("allocatedBytes", here.allocatedBytes())
          .put("extentBytes", served.extentBytes(VolumeId.parse(id.asText())))
          .put("plainBytes", savings.plainBytes())
          .put("storedBytes", savings.storedBytes())
          .put("sessions", here.sessions())
          .put("localRequests", here.requests().local())
          .put("requests", here.requests().all())
          .put("online", here.online());
    }
    return answer;
  }

  private JsonNode store(JsonNode question) {
    ServerStatus.StoreSpace space = status.store();
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    if (question.has("disks")) {
      status.deadDisks().forEach(answer.putArray("deadDisks")::add);
      status.diskNotes().forEach(answer.putArray("diskNotes")::add);
    }
    return answer
        .put("capacityBytes", space.capacityBytes())
        .put("allocatedBytes", space.allocatedBytes())
        .put("sessions", status.sessions())
        .put("damage", status.damage().orElse(""));
  }

  private static Share share(PeerQueries.Reply reply, VolumeId volume) {
    JsonNode view = reply.view();
    if (view == null) {
      return new Share(0, 0, Savings.NONE, 0, Requests.NONE, false, reply.missing());
    }
    JsonNode share = view.path(volume.toString());
    return new Share(
        share.path("allocatedBytes").asLong(),
        share.path("extentBytes").asLong(),
        new Savings(share.path("plainBytes").asLong(), share.path("storedBytes").asLong()),
        share.path("sessions").asInt(),
        new Requests(share.path("localRequests").asLong(), share.path("requests").asLong()),
        share.path("online").asBoolean(),
        "");
  }
}
