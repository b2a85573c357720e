package io.sandrift.acceptance.mirroring;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.StoppedClock;
import io.sandrift.client.DeviceUrl;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One site of {@link MirrorFaultsIT}: a cluster whose disks and clock can fail, and its admin API.
 * Requests go to its servers in turn. Safe for all threads.
 */
final class FaultySite implements AutoCloseable {

  /**
   * An answer of the admin API.
   *
   * @param status 0 if none came, so that the outcome is unknown
   */
  record Answer(int status, JsonNode body) {
    boolean isOk() {
      return status / 100 == 2;
    }
  }

  private record HiddenPause(long endedAt, Duration length) {}

  private final String name;
  private final RunJournal journal;
  private final Map<String, FaultyDisk> disks = new HashMap<>();
  private final StoppedClock clock;
  private final RunningCluster cluster;
  private final AtomicInteger turn = new AtomicInteger();
  private final AtomicLong traffic = new AtomicLong();
  private final Deque<HiddenPause> newestPausesFirst = new ConcurrentLinkedDeque<>();
  private Duration clockBehind;

  FaultySite(String name, boolean isLarge, FaultPlan plan, Path directory, RunJournal journal)
      throws Exception {
    this.name = name;
    this.journal = journal;
    Path home = Files.createDirectories(directory.resolve(name)).toRealPath();
    int servers = isLarge ? plan.servers() : 1;
    Path library = FaultyDisk.compile(home);
    for (int i = 1; i <= servers; i++) {
      disks.put("server-" + i, new FaultyDisk(library, home.resolve("server-" + i)));
    }
    clock = new StoppedClock(home);
    clockBehind = isLarge ? Duration.ZERO : plan.clockAhead().negated();
    clock.hide(clockBehind);
    cluster =
        RunningCluster.startCuttable(
            List.of(),
            this::environment,
            servers,
            home,
            "--volume-replicas",
            Integer.toString(isLarge ? plan.replicas() : 1),
            "--volume-cache-mode",
            plan.cacheMode());
  }

  private Map<String, String> environment(String server) {
    Map<String, String> variables = new HashMap<>(disks.get(server).environment());
    clock.environment().forEach((key, value) -> variables.merge(key, value, (a, b) -> a + ":" + b));
    // A lease relies on a clock that never stops.
    variables.put("SANDRIFT_REPLICATION_LEASE", "off");
    return variables;
  }

  String name() {
    return name;
  }

  RunningCluster cluster() {
    return cluster;
  }

  FaultyDisk disk(Server server) {
    return disks.get(server.id());
  }

  /** Returns the URL of a volume or a published snapshot, with all portals. */
  DeviceUrl url(String target) {
    List<Server> servers = new ArrayList<>(cluster.servers());
    Collections.rotate(servers, turn.incrementAndGet());
    String portals = servers.stream().map(Server::portal).collect(joining(","));
    return DeviceUrl.parse("iscsi://" + portals + "/" + VolumeName.TARGET_PREFIX + target + "/0");
  }

  /** Sends a request once. */
  Answer call(String method, String path, @Nullable Object body) throws Exception {
    List<Server> servers = cluster.servers();
    Server server = servers.get(turn.incrementAndGet() % servers.size());
    long began = System.nanoTime();
    Answer answer;
    try {
      HttpResponse<String> response = cluster.send(server, method, path, body).get();
      answer = new Answer(response.statusCode(), Json.MAPPER.readTree(response.body()));
    } catch (ExecutionException e) {
      answer = new Answer(0, new TextNode(e.getCause().toString()));
    }
    if (!method.equals("GET") && !path.endsWith("/sync")) {
      journal.note(
          "%s %s: %s %s %s -> %d after %d ms %s"
              .formatted(
                  name,
                  server.id(),
                  method,
                  path,
                  body == null ? "" : body,
                  answer.status(),
                  (System.nanoTime() - began) / 1_000_000,
                  answer.isOk() && !path.startsWith("/v1/mirrors") ? "" : answer.body()));
    }
    return answer;
  }

  /** Repeats a request until it succeeds. */
  JsonNode insist(String method, String path, @Nullable Object body) throws Exception {
    Answer[] last = new Answer[1];
    journal.await(
        name + " accepts " + method + " " + path,
        () -> {
          last[0] = call(method, path, body);
          return last[0].isOk();
        });
    return last[0].body();
  }

  /** Repeats a deletion until the thing is gone. */
  void delete(String path) throws Exception {
    journal.await(
        name + " deletes " + path,
        () -> {
          Answer answer = call("DELETE", path, null);
          return answer.isOk() || answer.status() == 404;
        });
  }

  /** Returns a mirror's status, if a server tells it. */
  Optional<MirrorView> status(String mirror) throws Exception {
    Answer answer = call("GET", "/v1/mirrors/" + mirror, null);
    return answer.isOk()
        ? Optional.of(AnswerJson.read(answer.body(), MirrorView.class))
        : Optional.empty();
  }

  /** Notes that a host or the other site has sent something here. */
  void countTraffic() {
    traffic.incrementAndGet();
  }

  long traffic() {
    return traffic.get();
  }

  /** Sets the site's clock back. All servers must have been paused for that long. */
  synchronized void hidePause(Duration length) throws IOException {
    clockBehind = clockBehind.plus(length);
    clock.hide(clockBehind);
    newestPausesFirst.push(new HiddenPause(System.nanoTime(), length));
  }

  /** Returns the {@link System#nanoTime} at which the site's clock showed so much less. */
  long before(long time, Duration byItsClock) {
    long result = time - byItsClock.toNanos();
    for (HiddenPause pause : newestPausesFirst) {
      if (pause.endedAt() > result) {
        result -= pause.length().toNanos();
      }
    }
    return result;
  }

  @Override
  public void close() throws Exception {
    try (cluster) {
      cluster.killAll();
    }
  }
}
