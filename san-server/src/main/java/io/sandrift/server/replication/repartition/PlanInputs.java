package io.sandrift.server.replication.repartition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.ServerFacts;
import io.sandrift.volume.repartition.VolumeFacts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the input for planning moves of partitions between servers. It queries every server for
 * its partitions' size and traffic, and answers such queries. Thread-safe; {@link #take} blocks.
 */
final class PlanInputs implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PlanInputs.class);

  private static final Topic<byte[], byte[]> TOPIC = Topic.binary("repartition.standing");
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  private final ServerId self;
  private final HostedLineages volumes;
  private final PeerRpc calls;
  private final StoreCapacity room;
  private final Repartitioner.Servers cluster;
  private final Duration interval;
  private final PartitionRates rates = new PartitionRates();
  private final Worker thread;

  /**
   * What one server says.
   *
   * @param usedBytes by volume and partition, also of those for which another server reports
   * @param rates likewise
   */
  private record Answer(
      long capacityBytes,
      long freeBytes,
      Map<String, Long> roomByClass,
      Map<VolumeId, Map<Integer, Long>> usedBytes,
      Map<VolumeId, Map<Integer, PartitionRate>> rates) {}

  /**
   * @param interval between two samples of the traffic of this server's partitions
   */
  PlanInputs(Repartitioner.Local local, Repartitioner.Servers servers, Duration interval) {
    this.thread = Worker.deferrable("repartition-survey");
    this.self = local.self();
    this.volumes = local.volumes();
    this.room = local.room();
    this.calls = new PeerRpc(servers.calls());
    this.cluster = servers;
    this.interval = interval;
  }

  void start() {
    calls.serve(TOPIC, (from, request) -> answer());
    thread.every(
        Duration.ZERO, interval, () -> rates.measure(volumes.allHosted(), System.nanoTime()));
  }

  @Override
  public void close() {
    thread.finish();
  }

  /**
   * Collects the cluster's state from the servers. A registered server that doesn't answer counts
   * as down.
   *
   * @param catalog all existing lineages
   */
  ClusterFacts take(List<LineageSpec> catalog) {
    Map<ServerId, Answer> answers = ask();
    List<ServerFacts> servers = new ArrayList<>();
    SystemLoad view = cluster.load().get();
    for (Member member : cluster.members().get()) {
      Answer answer = answers.get(member.id());
      if (answer != null) {
        ServerLoad known = view.find(member.id());
        servers.add(
            new ServerFacts(
                member.id(),
                member.weight(),
                answer.capacityBytes,
                answer.freeBytes,
                known == null ? 0 : known.pressure().ofPartitions(),
                cluster.isDraining().test(member.id()),
                member.zone(),
                answer.roomByClass));
      }
    }
    List<VolumeFacts> standings = new ArrayList<>();
    for (LineageSpec volume : catalog) {
      PartitionMap map = volumes.mapOf(volume.id()).orElse(null);
      if (map == null) {
        continue;
      }
      List<PartitionFacts> partitions = new ArrayList<>();
      for (int p = 0; p < map.size(); p++) {
        ServerId owner = reporter(map.entry(p), answers.keySet());
        Answer answer = answers.get(owner);
        long used = largestCopy(volume.id(), p, map.entry(p), answers);
        double operations = 0;
        if (answer != null) {
          PartitionRate rate = answer.rates.getOrDefault(volume.id(), Map.of()).get(p);
          operations = rate == null ? 0 : rate.operationsPerSecond();
        }
        partitions.add(PartitionFacts.of(map.entry(p), volume.replicas(), used, operations));
      }
      standings.add(
          new VolumeFacts(
              volume.name(),
              volume.id(),
              partitions,
              volume.diskClass(),
              cluster.withoutClass().apply(volume.diskClass()),
              volume.sizeBytes()));
    }
    return new ClusterFacts(servers, standings);
  }

  /** The traffic of each partition of a volume, by number; unreported partitions are omitted. */
  Map<Integer, PartitionRate> rates(VolumeId volume) {
    Map<Integer, PartitionRate> all = new TreeMap<>();
    ask().values().forEach(answer -> all.putAll(answer.rates.getOrDefault(volume, Map.of())));
    return all;
  }

  /** Each server compresses in its own time, and a rebuild is as large as its source. */
  private static long largestCopy(
      VolumeId volume, int partition, PartitionState entry, Map<ServerId, Answer> answers) {
    return Stream.concat(entry.inSync().stream(), Stream.of(entry.primary()))
        .map(answers::get)
        .filter(Objects::nonNull)
        .mapToLong(its -> its.usedBytes.getOrDefault(volume, Map.of()).getOrDefault(partition, 0L))
        .max()
        .orElse(0);
  }

  private Map<ServerId, Answer> ask() {
    Map<ServerId, CompletableFuture<byte[]>> asked = new HashMap<>();
    for (Member member : cluster.members().get()) {
      asked.put(member.id(), calls.ask(member.id(), TOPIC, new byte[0], ANSWER_TIMEOUT));
    }
    Map<ServerId, Answer> answers = new HashMap<>();
    asked.forEach(
        (server, answer) -> {
          try {
            answers.put(
                server,
                decode(answer.get(ANSWER_TIMEOUT.toMillis() + 1000, TimeUnit.MILLISECONDS)));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            LOG.warn("server {} did not report its partitions: {}", server, cause.getMessage());
          } catch (TimeoutException | IOException e) {
            LOG.warn("server {} did not report its partitions: {}", server, String.valueOf(e));
          }
        });
    return answers;
  }

  // ---- This server's own answer.

  private CompletableFuture<byte[]> answer() {
    return thread
        .submit(() -> Json.MAPPER.writeValueAsBytes(encode()))
        .exceptionallyCompose(
            e ->
                CompletableFuture.failedFuture(
                    new PeerException(
                        PeerException.Reason.REFUSED, "server " + self + " can't say: " + e)));
  }

  private ObjectNode encode() throws IOException {
    ObjectNode node =
        Json.MAPPER
            .createObjectNode()
            .put("capacityBytes", room.capacityBytes())
            .put("freeBytes", Math.max(0, room.freeBytes()));
    room.roomByClass().forEach(node.putObject("roomByClass")::put);
    ArrayNode all = node.putArray("volumes");
    for (HostedLineage volume : volumes.allHosted()) {
      ObjectNode its = all.addObject().put("id", volume.spec().id().toString());
      ArrayNode partitions = its.putArray("partitions");
      long[] used = volume.extents().bytesByPartition(volume.layout());
      for (int p = 0; p < used.length; p++) {
        if (volume.gates().owns(p)) {
          PartitionRate rate = rates.of(volume.spec().id(), p);
          partitions
              .addArray()
              .add(p)
              .add(used[p])
              .add(rate.operationsPerSecond())
              .add(rate.bytesPerSecond());
        } else if (used[p] > 0) {
          its.withArrayProperty("copies").addArray().add(p).add(used[p]);
        }
      }
    }
    Set<ServerId> present =
        cluster.members().get().stream().map(Member::id).collect(Collectors.toSet());
    for (VolumeId id : volumes.known().ids()) {
      if (volumes.hosted(id).isEmpty()) {
        volumes.known().find(id).ifPresent(closed -> encode(closed, present, all));
      }
    }
    return node;
  }

  /** The server that reports on a partition. A closed volume may name a primary that is gone. */
  private static ServerId reporter(PartitionState entry, Set<ServerId> present) {
    return entry.inSync().stream().filter(present::contains).findFirst().orElse(entry.primary());
  }

  /** Leaves out empty partitions and all rates, which are read as 0. */
  private void encode(KnownLineage closed, Set<ServerId> present, ArrayNode all) {
    ExtentUsage extents = closed.extents().filter(some -> some.unitLimit() > 0).orElse(null);
    if (extents == null) {
      return;
    }
    ObjectNode its = all.addObject().put("id", closed.id().toString());
    long[] used = extents.bytesByPartition(closed.layout());
    PartitionMap map = closed.map().unpack();
    for (int p = 0; p < used.length; p++) {
      if (used[p] > 0) {
        boolean reports = reporter(map.entry(p), present).equals(self);
        its.withArrayProperty(reports ? "partitions" : "copies").addArray().add(p).add(used[p]);
      }
    }
  }

  private static Answer decode(byte[] bytes) throws IOException {
    JsonNode node = Json.MAPPER.readTree(bytes);
    Map<VolumeId, Map<Integer, Long>> used = new HashMap<>();
    Map<VolumeId, Map<Integer, PartitionRate>> rates = new HashMap<>();
    for (JsonNode volume : node.path("volumes")) {
      VolumeId id = VolumeId.parse(volume.path("id").asText());
      for (JsonNode copy : volume.path("copies")) {
        used.computeIfAbsent(id, key -> new HashMap<>())
            .put(copy.path(0).asInt(), copy.path(1).asLong());
      }
      for (JsonNode partition : volume.path("partitions")) {
        int number = partition.path(0).asInt();
        used.computeIfAbsent(id, key -> new HashMap<>()).put(number, partition.path(1).asLong());
        rates
            .computeIfAbsent(id, key -> new HashMap<>())
            .put(
                number,
                new PartitionRate(partition.path(2).asDouble(), partition.path(3).asDouble()));
      }
    }
    Map<String, Long> byClass = new HashMap<>();
    node.path("roomByClass")
        .properties()
        .forEach(each -> byClass.put(each.getKey(), each.getValue().asLong()));
    return new Answer(
        node.path("capacityBytes").asLong(), node.path("freeBytes").asLong(), byClass, used, rates);
  }
}
