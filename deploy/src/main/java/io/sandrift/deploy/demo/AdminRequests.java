package io.sandrift.deploy.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.balance.BalanceView;
import io.sandrift.volume.api.balance.PlannerView;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.monitoring.LoadView;
import io.sandrift.volume.api.monitoring.ServerLoadView;
import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The demo's HTTP client for one server's admin API. All methods block. */
record AdminRequests(HostPort admin) {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Whether the server answers a request. Connecting isn't enough, because a paused server accepts
   * connections too.
   */
  boolean answers() {
    try {
      HttpURLConnection request = open("/health/live", PROBE_TIMEOUT);
      try {
        return request.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        request.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Creates the volume unless another server has done so, and waits until this server presents it.
   */
  void create(VolumeName name, long sizeBytes, Map<String, Object> properties) throws IOException {
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", name.value())
            .put("sizeBytes", sizeBytes)
            .put("replicas", DemoCluster.REPLICAS);
    properties.forEach((field, value) -> request.set(field, Json.MAPPER.valueToTree(value)));
    send("POST", "/v1/volumes", request.toString());
  }

  /** Gives a server these directories as disks, in place of its data directory. */
  void useDisks(String server, List<Path> directories) throws IOException {
    ObjectNode request =
        JsonNodeFactory.instance.objectNode().put("server", server).put("directory", true);
    ArrayNode paths = request.putArray("paths");
    directories.forEach(directory -> paths.add(directory.toString()));
    send("POST", "/v1/disks", request.toString());
    send("POST", "/v1/disks/" + server + "/data-dir/drain", "{}");
  }

  /**
   * Whether this server has load reports from at least that many servers, all with about the same
   * capacity.
   */
  boolean knowsEqualCapacities(int servers) throws IOException {
    LongSummaryStatistics bytes = new LongSummaryStatistics();
    for (ServerLoadView server : get("/v1/load", LoadView.class).servers()) {
      bytes.accept(server.measuredOrZero().usage().capacityBytes());
    }
    return bytes.getCount() >= servers && bytes.getMin() > 0.9 * bytes.getMax();
  }

  /** The planner's decisions in words, the oldest first. */
  List<String> decisions() throws IOException {
    List<String> lines = new ArrayList<>();
    for (PlannerView.DecisionRow each : planner().decisions()) {
      lines.add(
          0,
          "%tT the planner %s: %s (%s)"
              .formatted(
                  each.at().toEpochMilli(),
                  each.advice() ? "advises" : "decides",
                  each.action(),
                  each.reason()));
    }
    return lines;
  }

  /** False also if the server doesn't answer. */
  boolean hasEndedDrains() {
    try {
      return get("/v1/disks", DisksView.class).disks().stream()
          .noneMatch(disk -> disk.state().is(DiskView.State.DRAINING));
    } catch (IOException e) {
      return false;
    }
  }

  boolean isMovingData() throws IOException {
    return !planner().moves().isEmpty();
  }

  private PlannerView planner() throws IOException {
    return get("/v1/balance", BalanceView.class).planner();
  }

  /** The servers that are saturated or impaired, in words. */
  private List<String> overloadedServers() throws IOException {
    List<String> overloadedServers = new ArrayList<>();
    for (ServerLoadView server : get("/v1/load", LoadView.class).servers()) {
      if (server.impairment() != null) {
        overloadedServers.add(server.impairment().summary());
      } else if (server.pressure() > 1) {
        overloadedServers.add(server.server() + " is saturated");
      }
    }
    return overloadedServers;
  }

  /** Returns all problems and warnings that the dashboard shows. */
  List<String> troubles() throws IOException {
    List<String> troubles = overloadedServers();
    ClusterStatusView.Diagnosis diagnosis = get("/v1/cluster", ClusterStatusView.class).diagnosis();
    troubles.addAll(diagnosis.problems());
    troubles.addAll(diagnosis.warnings());

    return troubles;
  }

  MirrorView mirror(String name) throws IOException {
    return get("/v1/mirrors/" + name, MirrorView.class);
  }

  /** The value of a metric without labels. */
  long counter(String metric) throws IOException {
    return new String(fetch("/metrics"), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith(metric + " "))
        .map(line -> (long) Double.parseDouble(line.substring(metric.length())))
        .findFirst()
        .orElseThrow(() -> new IOException(admin + " has no metric " + metric));
  }

  private <T extends Record> T get(String path, Class<T> type) throws IOException {
    return AnswerJson.read(get(path), type);
  }

  private JsonNode get(String path) throws IOException {
    return Json.MAPPER.readTree(fetch(path));
  }

  private byte[] fetch(String path) throws IOException {
    HttpURLConnection request = open(path, RESPONSE_TIMEOUT);
    try (InputStream answer = request.getInputStream()) {
      return answer.readAllBytes();
    } catch (SocketTimeoutException e) {
      throw silence("GET", path, e);
    } finally {
      request.disconnect();
    }
  }

  /** The server that takes the new hosts of this class, if its policy has chosen one. */
  Optional<String> intake(String serviceClass) throws IOException {
    return Optional.ofNullable(get("/v1/policies/" + serviceClass, PolicyView.class).intake())
        .map(PolicyView.Intake::server);
  }

  void setPolicy(String serviceClass, String json) throws IOException {
    send("PUT", "/v1/policies/" + serviceClass, json);
  }

  private void send(String method, String path, String json) throws IOException {
    HttpURLConnection request = open(path, RESPONSE_TIMEOUT);
    try {
      request.setRequestMethod(method);
      request.setRequestProperty("Content-Type", "application/json");
      request.setDoOutput(true);
      request.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
      if (request.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST) {
        InputStream why =
            Objects.requireNonNullElse(request.getErrorStream(), InputStream.nullInputStream());
        throw new IOException(
            admin
                + " refuses "
                + method
                + " "
                + path
                + ": "
                + new String(why.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (SocketTimeoutException e) {
      throw silence(method, path, e);
    } finally {
      request.disconnect();
    }
  }

  private IOException silence(String method, String path, IOException cause) {
    return new IOException(
        "%s didn't answer %s %s within %d s"
            .formatted(admin, method, path, RESPONSE_TIMEOUT.toSeconds()),
        cause);
  }

  private HttpURLConnection open(String path, Duration limit) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create("http://" + admin + path).toURL().openConnection();
    request.setRequestProperty("Accept", "application/json");
    request.setConnectTimeout((int) limit.toMillis());
    request.setReadTimeout((int) limit.toMillis());
    return request;
  }
}
