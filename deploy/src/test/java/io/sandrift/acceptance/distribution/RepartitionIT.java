package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Partitions move between servers while the volume is written and read, and servers are killed. */
@Tag("D1")
@Tag("S12")
@Tag("S3")
@Tag("long")
class RepartitionIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long MIB = 1 << 20;
  private static final int FEW_PARTITIONS = 4;
  private static final long FEW_BYTES = 8 * MIB;
  private static final int HOT_DEPTH = 8;

  private static final InitiatorOptions PATIENT =
      InitiatorOptions.DEFAULT
          .withQueueDepth(16)
          .withTimeouts(
              Duration.ofSeconds(5),
              Duration.ofSeconds(20),
              Duration.ofMinutes(3),
              Duration.ofMinutes(3));

  /**
   * The steps at which the source server dies. A capitalised step names a message that has just
   * arrived.
   */
  private static final List<String> SOURCE_STEPS =
      Proofs.sampleOrAll(
          List.of("handing-over", "retired"),
          List.of("growing", "placed", "leading", "handing-over", "Open", "retired"));

  /** The steps at which the destination server dies. */
  private static final List<String> DESTINATION_STEPS =
      Proofs.sampleOrAll(
          List.of("Write", "Complete"),
          List.of("placed", "Write", "Complete", "Release", "leading", "giving-back"));

  @TempDir Path directory;
  private final HttpClient http = HttpClient.newHttpClient();
  private int moves;

  /** One cluster, as an operator would use it. A knee of 1 makes a single session a load. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aServerJoinsAndIsRemovedAndHotPartitionsAreSpreadUnderVerifiedWrites() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(2, directory, "--load-knee", "1")) {
      cluster.sandrift("policy", "set", "default", "round-robin");
      // With two copies on two servers, no hot partition could move.
      cluster.createSingleCopy("v", 24 * MIB, 24);
      try (VerifiedLoad load = load(cluster, 24 * MIB)) {
        load.awaitSteps(1);
        cluster.join("server-0");
        String added = run(cluster, "{\"add\":[\"server-0\"]}");
        awaitState(cluster, added, "done");
        awaitPartitions(cluster, "server-0", 7, 9);
        JsonNode plan = JSON.readTree(body(cluster.server(1), plans(added))).path("plan");
        assertThat(plan.path("bytes").asLong())
            .isPositive()
            .isLessThanOrEqualTo(plan.path("leastBytes").asLong() * 105 / 100);
        load.awaitSteps(1);

        String paused = run(cluster, "{\"remove\":[\"server-0\"],\"bytesPerSecond\":200000}");
        post(cluster, plans(paused) + "/pause", "{}");
        awaitState(cluster, paused, "paused");
        post(cluster, plans(paused) + "/cancel", "{}");
        awaitState(cluster, paused, "cancelled");
        awaitPartitions(cluster, "server-0", 7, 9);

        String undone = post(cluster, plans(added) + "/undo", "{}").path("id").asText();
        awaitState(cluster, undone, "done");
        awaitPartitions(cluster, "server-0", 0, 0);
        awaitState(cluster, run(cluster, "{\"add\":[\"server-0\"]}"), "done");
        awaitPartitions(cluster, "server-0", 7, 9);

        removeAServerThatAClientUses(cluster);
        load.awaitSteps(1);
        load.verify();
      }
      spreadHotPartitions(cluster);
    }
  }

  private void removeAServerThatAClientUses(RunningCluster cluster) throws Exception {
    cluster.createVolume("w", 16 * MIB, 6);
    RunningCluster.Server leaving = server(cluster, "server-0");
    try (Initiator initiator = new Initiator(PATIENT);
        BlockDevice device =
            initiator.open(
                DeviceUrl.parse(
                    "iscsi://"
                        + String.join(",", cluster.server(1).portal(), leaving.portal())
                        + "/iqn.2026-11.io.sandrift:w/0"));
        VerifiedLoad used = VerifiedLoad.start(device, 5)) {
      JsonNode session = session(cluster, "w");
      if (!session.path("server").asText().equals(leaving.id())) {
        cluster.sandrift("session", "move", session.path("id").asText(), "--to", leaving.id());
      }
      await()
          .atMost(TIMEOUT)
          .until(() -> session(cluster, "w").path("server").asText().equals(leaving.id()));

      assertThat(cluster.sandrift("server", "remove", leaving.id())).contains("can be stopped now");
      awaitPartitions(cluster, leaving.id(), 0, 0);
      assertThat(session(cluster, "w").path("server").asText()).isNotEqualTo(leaving.id());
      assertThat(cluster.sandrift("server", "remove", leaving.id())).contains("can be stopped now");
      HttpResponse<String> refused =
          send(cluster.server(1), "/v1/repartition/plan", "{\"add\":[\"server-0\"]}");
      assertThat(refused.statusCode()).isEqualTo(409);
      assertThat(refused.body()).contains("sandrift server undrain server-0");

      leaving.kill();
      await().atMost(TIMEOUT).until(() -> !cluster.sandrift("server", "list").contains("server-0"));
      used.awaitSteps(100);
    }
  }

  /** One session writes durably to a few units, all in partitions of the session's own server. */
  private void spreadHotPartitions(RunningCluster cluster) throws Exception {
    InitiatorOptions options = PATIENT.withQueueDepth(HOT_DEPTH);
    try (Initiator initiator = new Initiator(options);
        BlockDevice device = initiator.open(DeviceUrl.parse(cluster.server(1).url("v")))) {
      String busy = session(cluster, "v").path("server").asText();
      List<Integer> hot =
          partitions(cluster).entrySet().stream()
              .filter(partition -> partition.getValue().equals(busy))
              .map(Map.Entry::getKey)
              .limit(4)
              .toList();
      AtomicBoolean isOver = new AtomicBoolean();
      CompletableFuture<Void> load =
          CompletableFuture.allOf(
              IntStream.range(0, HOT_DEPTH)
                  .mapToObj(i -> writeOn(device, hot.get(i % hot.size()) * MIB, isOver))
                  .toArray(CompletableFuture[]::new));
      ObjectNode plan = awaitPlanThatMoves(cluster, hot);
      plan.remove(List.of("expectedSeconds", "expectedBytesPerSecond"));
      String whole = JSON.createObjectNode().set("plan", plan).toString();
      String id = post(cluster, "/v1/repartition/plans", whole).path("id").asText();
      awaitState(cluster, id, "done");
      Map<Integer, String> owners = partitions(cluster);
      assertThat(hot)
          .as("of %s after %s", owners, plan)
          .anyMatch(partition -> !owners.get(partition).equals(busy));
      isOver.set(true);
      load.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static CompletableFuture<Void> writeOn(
      BlockDevice device, long offset, AtomicBoolean isOver) {
    return device
        .writeDurablyAsync(offset, ByteBuffer.allocate(4096))
        .thenComposeAsync(
            done ->
                isOver.get()
                    ? CompletableFuture.completedFuture(null)
                    : writeOn(device, offset, isOver));
  }

  /** At first, earlier load that is still in the averages may justify a move too. */
  private ObjectNode awaitPlanThatMoves(RunningCluster cluster, List<Integer> hot) {
    String request = "{\"rebalance\":\"load\",\"volumes\":[\"v\"]}";
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> (ObjectNode) post(cluster, "/v1/repartition/plan", request),
            plan ->
                hot.stream()
                    .anyMatch(
                        partition ->
                            plan.findValues("partition").contains(new IntNode(partition))));
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aServerKilledAtAnyStepOfAMoveLosesNothingAndTheMoveIsMade() throws Exception {
    Path fault = directory.resolve("fault");
    try (RunningCluster cluster =
        RunningCluster.startWith(
            List.of("-Dsandrift.fault.file=" + fault), 2, directory, "--peer-patience", "60s")) {
      // Few partitions suffice, because only the partition that is being moved matters.
      cluster.createSingleCopy("v", FEW_BYTES, FEW_PARTITIONS);
      try (VerifiedLoad load = load(cluster, FEW_BYTES)) {
        load.awaitSteps(1);
        String source = "server-1";
        for (String step : SOURCE_STEPS) {
          source = moveAll(cluster, fault, step, source, source);
          load.awaitSteps(1);
        }
        for (String step : DESTINATION_STEPS) {
          source = moveAll(cluster, fault, step, source, other(source));
          load.awaitSteps(1);
        }
        load.verify();
        awaitNoLeftovers(cluster);
      }
    }
  }

  /**
   * Moves all of a server's partitions to the other server, and restarts the server that dies
   * during the move.
   *
   * @return the server that has the partitions now
   */
  private String moveAll(
      RunningCluster cluster, Path fault, String step, String source, String victim)
      throws Exception {
    RunningCluster.Server dying = server(cluster, victim);
    RunningCluster.Server asked = server(cluster, other(victim));
    CacheModes.set(asked.admin(), "v", CacheModes.inTurn(moves++ / 2));
    String plan =
        run(asked, "{\"remove\":[\"" + source + "\"]}", () -> arm(fault, victim + " " + step));
    await().atMost(TIMEOUT).until(() -> !dying.isAlive());
    assertThat(fault).as(step).doesNotExist();
    dying.restart();
    awaitState(asked, plan, "done");
    String taker = other(source);
    await(step)
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(partitions(asked).values()).hasSize(FEW_PARTITIONS).containsOnly(taker));
    return other(source);
  }

  private static void arm(Path fault, String step) throws Exception {
    Path whole = fault.resolveSibling("fault.new");
    Files.writeString(whole, step);
    Files.move(whole, fault);
  }

  private static String other(String server) {
    return server.equals("server-1") ? "server-2" : "server-1";
  }

  private static RunningCluster.Server server(RunningCluster cluster, String id) {
    return cluster.servers().stream()
        .filter(server -> server.id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  /** Waits until servers have freed their data of partitions that moved to other servers. */
  private void awaitNoLeftovers(RunningCluster cluster) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> {
              long allocated = 0;
              for (RunningCluster.Server server : cluster.servers()) {
                allocated +=
                    JSON.readTree(cluster.get(server, "/v1/server"))
                        .path("store")
                        .path("allocatedBytes")
                        .asLong();
              }
              return allocated <= FEW_BYTES;
            });
  }

  // ---- Load and plans.

  private VerifiedLoad load(RunningCluster cluster, long bytes) throws Exception {
    Initiator initiator = new Initiator(PATIENT);
    String portals = cluster.server(1).portal() + "," + cluster.server(2).portal();
    BlockDevice device =
        initiator.open(DeviceUrl.parse("iscsi://" + portals + "/iqn.2026-11.io.sandrift:v/0"));
    return VerifiedLoad.mixed(initiator, device, bytes);
  }

  private static String plans(String id) {
    return "/v1/repartition/plans/" + id;
  }

  private interface Before {
    void act() throws Exception;
  }

  private String run(RunningCluster cluster, String request) throws Exception {
    return run(cluster.servers().get(0), request, () -> {});
  }

  private String run(RunningCluster.Server asked, String request, Before before) throws Exception {
    // A server that was just started is not registered at once.
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .until(
            () ->
                send(
                            asked,
                            "/v1/repartition/plan",
                            request.replaceFirst(",\"bytesPerSecond\":\\d+", ""))
                        .statusCode()
                    == 200);
    before.act();
    HttpResponse<String> begun = send(asked, "/v1/repartition/plans", request);
    assertThat(begun.statusCode()).as(begun.body()).isEqualTo(202);
    return JSON.readTree(begun.body()).path("id").asText();
  }

  private JsonNode post(RunningCluster cluster, String path, String body) throws Exception {
    HttpResponse<String> answer = send(cluster.servers().get(0), path, body);
    assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
    return JSON.readTree(answer.body());
  }

  private HttpResponse<String> send(RunningCluster.Server server, String path, String body)
      throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + server.admin() + path))
            .timeout(Duration.ofSeconds(60))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void awaitState(RunningCluster cluster, String plan, String state) throws Exception {
    awaitState(cluster.servers().get(0), plan, state);
  }

  private void awaitState(RunningCluster.Server asked, String plan, String state) throws Exception {
    String[] last = {""};
    try {
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(200))
          .ignoreExceptions()
          .until(
              () -> {
                last[0] = body(asked, plans(plan));
                return JSON.readTree(last[0]).path("state").asText().equals(state);
              });
    } catch (RuntimeException e) {
      throw new AssertionError("plan " + plan + " is not " + state + ":\n" + last[0], e);
    }
  }

  /** The session that uses a volume, once it is the only one. */
  private JsonNode session(RunningCluster cluster, String volume) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () ->
                JSON.readTree(body(cluster.server(1), "/v1/sessions?volume=" + volume))
                    .path("sessions"),
            sessions -> sessions.size() == 1)
        .get(0);
  }

  /**
   * Waits until a server is the primary of the given number of partitions of "v". Maps take a
   * moment to propagate.
   */
  private void awaitPartitions(RunningCluster cluster, String server, int least, int most) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(Collections.frequency(partitions(cluster).values(), server))
                    .as("partitions of %s", server)
                    .isBetween(least, most));
  }

  private Map<Integer, String> partitions(RunningCluster cluster) throws Exception {
    return partitions(cluster.server(1));
  }

  /** Returns the primary of each partition of "v". */
  private Map<Integer, String> partitions(RunningCluster.Server asked) throws Exception {
    Map<Integer, String> owners = new TreeMap<>();
    for (JsonNode partition : JSON.readTree(body(asked, "/v1/volumes/v/load")).path("partitions")) {
      owners.put(partition.path("partition").asInt(), partition.path("server").asText());
    }
    return owners;
  }

  private String body(RunningCluster.Server server, String path) throws Exception {
    return http.send(
            HttpRequest.newBuilder(URI.create("http://" + server.admin() + path))
                .timeout(Duration.ofSeconds(60))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
