package io.sandrift.deploy.csi.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.sandrift.volume.cli.AdminOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SnapshotCallsTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScheduledSnapshotGoesWithItsClaimUnlessItIsPublished(boolean isPublished)
      throws IOException {
    byte[] list =
        """
        {"snapshots": [{"lineage": "a", "number": 1, "taken": "2026-12-01T00:00:00Z",
          "sizeBytes": 512, "schedule": "1d", "published": %s}]}"""
            .formatted(isPublished)
            .getBytes(StandardCharsets.UTF_8);
    HttpServer api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    api.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, list.length);
            exchange.getResponseBody().write(list);
          }
        });
    api.start();
    try {
      AdminOption admin =
          CommandLine.populateCommand(
              new AdminOption(), "--admin", "127.0.0.1:" + api.getAddress().getPort());
      SnapshotCalls snapshots =
          new SnapshotCalls(new ClusterApiClient(admin.connectAll(), "", "k8s-"));

      assertThat(snapshots.areAllDisposable("k8s-a")).isEqualTo(!isPublished);
    } finally {
      api.stop(0);
    }
  }
}
