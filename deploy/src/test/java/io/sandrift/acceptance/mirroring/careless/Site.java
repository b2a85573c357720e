package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.StoppedClock;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One site: a single server with its own ZooKeeper, so that its data directory is all it has. */
final class Site implements AutoCloseable {
  static final int CAPACITY_MIB = 96;

  private final String name;
  private final RunningCluster cluster;
  private final Server server;
  private final Path data;
  private final Path image;

  Site(String name, Path directory, StoppedClock clock) throws Exception {
    this.name = name;
    cluster = RunningCluster.startElsewhere(0, directory, "--store-capacity", CAPACITY_MIB + "MiB");
    server = cluster.addStopped(name);
    clock.environment().forEach(server::setVariable);
    data = cluster.dataOf(server);
    image = directory.resolve(name + "-image");
  }

  String name() {
    return name;
  }

  String admin() {
    return server.admin();
  }

  String portal() {
    return server.portal();
  }

  /** Changes a setting, by the name of its variable, from the next start on. */
  void set(String variable, String value) {
    server.setVariable(variable, value);
  }

  /** Begins a start. The server forgets its earlier clock, so that it believes the present one. */
  void launch() throws IOException {
    Files.deleteIfExists(data.resolve("clock.json"));
    cluster.launchAll();
  }

  void awaitReady() throws InterruptedException {
    cluster.awaitReady();
  }

  void stop() throws InterruptedException {
    server.terminate();
  }

  /** Copies the data directory at one moment, as a hypervisor's snapshot does. */
  void takeImage() throws Exception {
    server.pause();
    try {
      replace(image, data);
    } finally {
      server.resume();
    }
  }

  /** Kills the server, and starts it on the last image. */
  void restoreImage() throws Exception {
    server.kill();
    replace(data, image);
    launch();
    awaitReady();
  }

  private static void replace(Path target, Path source) throws Exception {
    if (Files.exists(target)) {
      FaultyDisk.delete(target);
    }
    Tool.run(Duration.ofMinutes(1), "cp", "-a", source.toString(), target.toString())
        .expectSuccess();
  }

  /** Returns the answer of the admin API, or nothing if that refuses. */
  Optional<JsonNode> call(String method, String path, @Nullable Object body) throws Exception {
    HttpResponse<String> answer = cluster.send(server, method, "/v1/" + path, body).get();
    return answer.statusCode() / 100 == 2
        ? Optional.of(Json.MAPPER.readTree(answer.body()))
        : Optional.empty();
  }

  /** Returns the elements of a list in the answer to a GET. */
  List<JsonNode> list(String path, String field) throws Exception {
    List<JsonNode> elements = new ArrayList<>();
    call("GET", path, null)
        .orElseThrow(() -> new AssertionError(name + " refuses GET " + path))
        .path(field)
        .forEach(elements::add);
    return elements;
  }

  List<MirrorStatus> mirrors() throws Exception {
    return list("mirrors", "mirrors").stream().map(json -> new MirrorStatus(this, json)).toList();
  }

  /** Returns a mirror's status after a poll of the other site. */
  Optional<MirrorStatus> status(String mirror) throws Exception {
    return call("GET", "mirrors/" + mirror + "?refresh=true", null)
        .map(json -> new MirrorStatus(this, json));
  }

  List<ListedVolume> volumes() throws Exception {
    return list("volumes", "volumes").stream().map(json -> new ListedVolume(this, json)).toList();
  }

  Optional<ListedVolume> volume(String volume) throws Exception {
    return call("GET", "volumes/" + volume, null).map(json -> new ListedVolume(this, json));
  }

  List<ListedSnapshot> snapshots() throws Exception {
    return list("snapshots?sizes=false", "snapshots").stream().map(ListedSnapshot::new).toList();
  }

  List<JsonNode> trash() throws Exception {
    return list("trash", "volumes");
  }

  void saveLog(Path directory) throws IOException {
    cluster.saveLogs(directory);
  }

  @Override
  public String toString() {
    return name;
  }

  @Override
  public void close() throws Exception {
    try (cluster) {
      if (Files.exists(data)) {
        server.kill();
      }
    }
  }
}
