package io.sandrift.deploy.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.balance.BalanceView;
import io.sandrift.volume.api.balance.PlannerView;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.disks.DiskAdditionRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.monitoring.LoadView;
import io.sandrift.volume.api.monitoring.ServerLoadView;
import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The demo's requests to one server's admin API. All methods block, and fail with an {@link
 * IOException}, like the demo's other steps.
 */
record AdminRequests(HostPort admin) {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Whether the server answers a request. Connecting isn't enough, because a paused server accepts
   * connections too.
   */
  boolean answers() {
    try {
      call(client -> client.withTimeout(PROBE_TIMEOUT).get("/health/live"));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Creates the volume unless another server has done so, and waits until this server presents it.
   */
  void create(VolumeName name, long sizeBytes, Map<String, Object> properties) throws IOException {
    PropertyValues values =
        PropertyValues.NONE
            .with(VolumeProperties.SIZE, sizeBytes)
            .with(VolumeProperties.REPLICAS, DemoCluster.REPLICAS)
            .with(PropertyValues.of(VolumeProperties.ALL, Json.MAPPER.valueToTree(properties)));
    call(client -> client.post("/v1/volumes", VolumeRequest.of(name.value(), values)));
  }

  /** Gives a server these directories as disks, in place of its data directory. */
  void useDisks(String server, List<Path> directories) throws IOException {
    DiskAdditionRequest request =
        new DiskAdditionRequest(
            Optional.of(server),
            directories.stream().map(Path::toString).toList(),
            /* directory= */ true,
            /* diskClass= */ null,
            /* allowPlain= */ false);
    call(client -> client.post("/v1/disks", request));
    call(client -> client.post("/v1/disks/" + server + "/data-dir/drain", ApiRequest.empty()));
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
    byte[] page = call(client -> client.download("/metrics"));
    return new String(page, StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith(metric + " "))
        .map(line -> (long) Double.parseDouble(line.substring(metric.length())))
        .findFirst()
        .orElseThrow(() -> new IOException(admin + " has no metric " + metric));
  }

  /** The server that takes the new hosts of this class, if its policy has chosen one. */
  Optional<String> intake(String serviceClass) throws IOException {
    return Optional.ofNullable(get("/v1/policies/" + serviceClass, PolicyView.class).intake())
        .map(PolicyView.Intake::server);
  }

  void setPolicy(String serviceClass, String json) throws IOException {
    ApiRequest policy = new ApiRequest.Verbatim((ObjectNode) Json.MAPPER.readTree(json));
    call(client -> client.put("/v1/policies/" + serviceClass, policy));
  }

  private <T extends Record> T get(String path, Class<T> type) throws IOException {
    return call(client -> client.get(path, type).value());
  }

  private <T> T call(Function<AdminClient, T> request) throws IOException {
    try {
      return request.apply(AdminClient.plain(admin.toString()).withTimeout(RESPONSE_TIMEOUT));
    } catch (CommandFailure e) {
      // The client's advice on a silent server is to start a demo.
      throw new IOException(
          e.exitCode() == ExitCode.UNREACHABLE && e.getCause() instanceof IOException cause
              ? admin + " doesn't answer (" + cause.getMessage() + ")"
              : admin + ": " + e.getMessage(),
          e);
    }
  }
}
