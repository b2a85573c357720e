package io.sandrift.acceptance.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.deploy.csi.controller.AttachmentCalls;
import io.sandrift.deploy.csi.controller.ClusterApiClient;
import io.sandrift.deploy.csi.failover.KubernetesClient;
import io.sandrift.deploy.csi.failover.PodFailover;
import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.AdminOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Failover between a real server and an imitated Kubernetes with one node, pod and claim. */
@Tag("long")
class CsiFailoverIT {

  @TempDir private Path directory;
  private RestartableNode server;
  private HttpServer api;
  private AttachmentCalls attachments;
  private PodFailover failover;
  private long seconds;

  private volatile long renewals;
  private volatile String taints = "[]";
  private volatile String annotations = "{}";
  private volatile String volumesInUse = "[]";
  private volatile boolean hasPod = true;
  private volatile boolean refusesDeletions;

  @BeforeEach
  void start() throws Exception {
    server = new RestartableNode(directory.resolve("a"), "a", "");
    server.start();
    server.run("volume create k8s-data --size 1MiB");
    server.run("attachment create k8s-data worker");
    api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext("/", this::answer);
    api.start();
    AdminOption admin = CommandLine.populateCommand(new AdminOption(), "--admin", server.admin);
    attachments =
        new AttachmentCalls(new ClusterApiClient(admin.connectAll(), "", "k8s-"), Optional.empty());
    failover =
        new PodFailover(
            new KubernetesClient(
                URI.create("http://127.0.0.1:" + api.getAddress().getPort()),
                Files.writeString(directory.resolve("token"), "token"),
                SSLContext.getDefault()),
            attachments,
            () -> TimeUnit.SECONDS.toNanos(seconds));
  }

  @AfterEach
  void stop() {
    api.stop(0);
    server.close();
  }

  @Test
  void aPodStaysOnATaintedNodeUnlessItsMoveHasBegun() {
    taints = "[{'key':'csi.sandrift.io/fenced'}]";

    pass(40, true);

    assertThat(hasPod).isTrue();
    assertThat(taints).isEqualTo("[]");
  }

  @Test
  void aMoveIsFinishedAlthoughItsNodeHasReturned() {
    refusesDeletions = true;
    pass(24, false);
    assertThat(attachments.isAttached("k8s-data", "worker")).isFalse();
    assertThat(hasPod).isTrue();

    // Kubernetes attaches the volume again by itself, but the pod's mount stays dead.
    server.run("attachment create k8s-data worker");
    refusesDeletions = false;
    pass(20, true);

    assertThat(hasPod).isFalse();
  }

  @Test
  void aReturnedNodeKeepsItsTaintUntilKubeletHasUnstagedTheVolume() {
    pass(38, false);
    pass(10, true);
    volumesInUse = "['kubernetes.io/csi/csi.sandrift.io^k8s-data']";
    pass(60, true);
    assertThat(taints).contains("fenced");

    volumesInUse = "[]";
    pass(40, true);

    assertThat(taints).isEqualTo("[]");
  }

  @Test
  void aNodeThatIsLostAgainBetweenTwoCleanupsKeepsItsTaint() {
    taints = "[{'key':'csi.sandrift.io/fenced'}]";
    pass(10, true);
    pass(26, false);
    pass(4, true);

    assertThat(taints).contains("fenced");
  }

  private void pass(int time, boolean isNodeAlive) {
    for (long end = seconds + time;
        seconds < end;
        seconds += PodFailover.CHECK_INTERVAL.toSeconds()) {
      if (isNodeAlive) {
        renewals = seconds;
      }
      failover.checkNodes();
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode changes = Json.MAPPER.readTree(exchange.getRequestBody());
      if (changes.has("spec")) {
        taints = changes.at("/spec/taints").toString();
        annotations = changes.at("/metadata/annotations").toString();
      }
      boolean isDeletion = exchange.getRequestMethod().equals("DELETE");
      if (isDeletion && !refusesDeletions) {
        hasPod = false;
      }
      byte[] body =
          page(exchange.getRequestURI()).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(isDeletion && refusesDeletions ? 500 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Every list has its items on a second page. */
  private String page(URI uri) {
    String object = object(uri.getPath());
    return object.startsWith("{'items'") && !uri.toString().matches(".*limit=\\d+&continue=a%2Bb")
        ? "{'metadata':{'continue':'a+b'},'items':[]}"
        : object;
  }

  private String object(String path) {
    String node =
        """
        {'metadata':{'name':'worker','annotations':%s},'spec':{'taints':%s},
         'status':{'volumesInUse':%s,'conditions':[{'type':'Ready','status':'True'}]}}"""
            .formatted(annotations, taints, volumesInUse);
    String pod =
        """
        {'metadata':{'name':'db','namespace':'n','uid':'1',
         'labels':{'csi.sandrift.io/failover':'true'}},
         'spec':{'volumes':[{'persistentVolumeClaim':{'claimName':'claim'}}]},
         'status':{'phase':'Running'}}""";
    return switch (Path.of(path).getFileName().toString()) {
      case "leases" ->
          "{'items':[{'metadata':{'name':'worker'},'spec':{'renewTime':'%d'}}]}"
              .formatted(renewals);
      case "nodes" -> "{'items':[" + node + "]}";
      case "pods" -> "{'items':[" + (hasPod ? pod : "") + "]}";
      case "claim" -> "{'spec':{'volumeName':'volume'}}";
      case "volume" -> "{'spec':{'csi':{'driver':'csi.sandrift.io','volumeHandle':'k8s-data'}}}";
      default -> node;
    };
  }
}
