package io.sandrift.acceptance.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A real Prometheus with the shipped alert rules. Their waits and windows are cut to seconds. */
final class RunningPrometheus implements AutoCloseable {

  static final Path RULES = Path.of("observability/alerts.yaml");

  private final HttpClient http = HttpClient.newHttpClient();
  private final String address;
  private final Process process;

  /**
   * @param targets HOST:PORT of the servers' admin APIs
   */
  RunningPrometheus(Path directory, List<String> targets) throws IOException {
    Program.PROMETHEUS.require();
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("alerts.yaml"),
        Files.readString(RULES)
            .replaceAll("for: \\d+m", "for: 3s")
            .replaceAll("\\[\\d+[mh]]", "[12s]"));
    Files.writeString(
        directory.resolve("prometheus.yaml"),
        """
        global: {scrape_interval: 3s, scrape_timeout: 3s, evaluation_interval: 1s}
        rule_files: [alerts.yaml]
        scrape_configs:
          - job_name: sandrift
            static_configs:
              - targets: %s
        """
            .formatted(new ObjectMapper().writeValueAsString(targets)));
    address = Ports.nextAddress();
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=prometheus.yaml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + address)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
  }

  /** The names of the alerts that fire, without "Sandrift". */
  Set<String> firing() throws Exception {
    Set<String> names = new TreeSet<>();
    for (JsonNode alert : get("alerts").path("alerts")) {
      if (alert.path("state").asText().equals("firing")) {
        names.add(alert.at("/labels/alertname").asText().replace("Sandrift", ""));
      }
    }
    return names;
  }

  /** How many servers it has read. */
  int serversUp() throws Exception {
    return get("query?query=sum(up)").at("/result/0/value/1").asInt();
  }

  private JsonNode get(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
            .timeout(Duration.ofSeconds(30))
            .build();
    return new ObjectMapper()
        .readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
        .path("data");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
