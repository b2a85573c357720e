package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.SettingsReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit log is forwarded to a real OpenSearch, through the bulk API of Elasticsearch. */
@Tag("long")
@Tag("security")
@Timeout(600)
class AuditCollectorsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;
  @TempDir Path home;
  private final int port = Ports.next();
  private final String index = "http://127.0.0.1:" + port + "/audit";
  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void eachEntryIsOneDocumentAndARefusedOneIsCounted() throws Exception {
    try (ReceiverProcess unused = startOpenSearch();
        RestartableNode node =
            RestartableNode.startAlone(directory.resolve("one"), new SettingsReader())) {
      // This index takes no entry whose status is above 127.
      String mapping = "{\"mappings\":{\"properties\":{\"sandrift.status\":{\"type\":\"TYPE\"}}}}";
      request("PUT", index + "-strict", mapping.replace("TYPE", "byte"));
      node.run("audit copy off");
      node.run("volume create db --size 1MiB");
      node.run("volume resize db --size 2MiB");
      node.run("notify add search --audit-webhook " + index + "/_bulk");
      node.run("notify add strict --audit-webhook " + index + "-strict/_bulk");

      node.eventually("audit status", "channel search +ok +0 +0");
      node.eventually("audit status", "channel strict +ok +0 +5");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(changes())
                      .containsExactlyInAnyOrderElementsOf(
                          IntStream.rangeClosed(1, 5).boxed().toList()));
    }
  }

  private List<Integer> changes() throws Exception {
    return request("GET", index + "/_search?size=100&q=sandrift.series:changes", "")
        .at("/hits/hits")
        .valueStream()
        .map(hit -> hit.at("/_source/sandrift/sequence").asInt())
        .toList();
  }

  private JsonNode request(String method, String url, String body) throws Exception {
    HttpResponse<String> answer =
        client.send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return Json.MAPPER.readTree(answer.body());
  }

  /** It writes to its home, and doesn't run as root. So it gets a copy, which nobody then owns. */
  private ReceiverProcess startOpenSearch() throws Exception {
    Program.OPENSEARCH.require();
    Path installed = Program.OPENSEARCH.location().getParent().getParent();
    Files.writeString(
        home.resolve("start"),
        """
        cp -r '%s'/. .
        export OPENSEARCH_JAVA_HOME='%s' OPENSEARCH_TMPDIR=$PWD
        export OPENSEARCH_JAVA_OPTS='-Xms256m -Xmx256m -XX:TieredStopAtLevel=1'
        if [ "$(id -u)" = 0 ]; then
          chown -R 65534:65534 .
          set -- setpriv --reuid=65534 --regid=65534 --clear-groups
        fi
        exec "$@" env PATH=/usr/bin:/bin bash bin/opensearch -Ediscovery.type=single-node \\
          -Enetwork.host=127.0.0.1 -Ehttp.port=%d -Etransport.port=%d \\
          -Ecluster.routing.allocation.disk.threshold_enabled=false
        """
            .formatted(installed, System.getProperty("java.home"), port, Ports.next()));
    return new ReceiverProcess(home, "sh start", port);
  }
}
