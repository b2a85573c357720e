package io.sandrift.deploy.csi.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.load.json.Json;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * A minimal client for the Kubernetes API, with only the requests that pod failover needs. The
 * usual client libraries are larger than all of Sandrift's other dependencies together.
 */
public final class KubernetesClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PAGE_ITEMS = 200;
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  /** An answer that brings less within each timeout counts as stalled. */
  private static final int MIN_PROGRESS_BYTES = 4096;

  private final URI server;
  private final Path tokenFile;
  private final HttpSender http;

  /**
   * @param tokenFile read for each request, because Kubernetes renews it
   */
  public KubernetesClient(URI server, Path tokenFile, SSLContext tls) {
    this.server = server;
    this.tokenFile = tokenFile;
    this.http = HttpSender.direct(tls, TIMEOUT);
  }

  /**
   * The API's address in a pod's environment. Its name would need DNS, which a lost node may run.
   */
  public static URI address(Map<String, String> environment) {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "kubernetes.default.svc");
    return URI.create(
        "https://%s:%s"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host,
                environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")));
  }

  JsonNode get(String path) {
    return send("GET", path, "application/json", "");
  }

  /** Reads a list in pages, because that of a large cluster's nodes doesn't fit into memory. */
  void forEach(String path, Consumer<JsonNode> each) {
    String first = path + (path.contains("?") ? "&" : "?") + "limit=" + PAGE_ITEMS;
    String next = "";
    do {
      JsonNode page =
          get(
              next.isEmpty()
                  ? first
                  : first + "&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8));
      page.path("items").forEach(each);
      next = page.at("/metadata/continue").asText("");
    } while (!next.isEmpty());
  }

  /** Changes an object, unless it has changed since it was read. */
  void patch(String path, JsonNode read, ObjectNode changes) {
    changes.withObject("/metadata").set("resourceVersion", read.at("/metadata/resourceVersion"));
    send("PATCH", path, "application/merge-patch+json", changes.toString());
  }

  /** Deletes an object without grace, and never a successor of the same name. */
  void deleteAtOnce(String path, String uid) {
    ObjectNode options = Json.MAPPER.createObjectNode().put("gracePeriodSeconds", 0);
    options.putObject("preconditions").put("uid", uid);
    send("DELETE", path, "application/json", options.toString());
  }

  private JsonNode send(String method, String path, String type, String body) {
    try {
      HttpRequest.Builder request =
          http.request(server.resolve(path))
              .header("Authorization", "Bearer " + Files.readString(tokenFile).strip())
              .header("Content-Type", type)
              .method(method, HttpRequest.BodyPublishers.ofString(body));
      HttpAnswer answer =
          http.send(request, MAX_ANSWER_BYTES, TIMEOUT, MIN_PROGRESS_BYTES).requireComplete();
      if (answer.status() >= 300) {
        throw CsiException.unavailable(
            "Kubernetes answers "
                + method
                + " "
                + path
                + " with "
                + answer.status()
                + ": "
                + Words.shortened(new String(answer.body(), StandardCharsets.UTF_8), 300));
      }
      return Json.MAPPER.readTree(answer.body());
    } catch (IOException e) {
      throw CsiException.unavailable("Kubernetes doesn't answer at " + server + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CsiException.unavailable("the driver is stopping");
    }
  }
}
