package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.WebhookReceiver;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A support bundle of two server processes, into which secrets of every kind were put. */
@Tag("long")
@Timeout(300)
class SupportBundleIT {
  private static final String DATA = "planted-volume-data";

  @TempDir Path directory;

  private String secretFile(String kind) throws IOException {
    Path file = directory.resolve(kind);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.writeString(file, "planted-" + kind + "-0123456789\n").toString();
  }

  @Test
  void theBundleHasEveryServerButNoSecretAndNoData() throws Exception {
    try (WebhookReceiver receiver = new WebhookReceiver();
        RunningCluster cluster =
            RunningCluster.startWith(
                List.of("-Dsome.key=planted-property"),
                2,
                directory,
                "--cluster-secret-file",
                secretFile("cluster"),
                "--admin-token-file",
                secretFile("admin"),
                "--chap-user",
                "all",
                "--chap-secret-file",
                secretFile("chap"),
                "--chap-target-user",
                "target",
                "--chap-target-secret-file",
                secretFile("target"))) {
      cluster.createVolume("db", 1 << 20, 2);
      run(cluster, "access chap db --user host --secret-file " + secretFile("host"));
      run(cluster, "access chap db --user db --mutual --secret-file " + secretFile("mutual"));
      write(cluster.server(2).url("db").replace("://", "://host%planted-host-0123456789@"));
      String token =
          Json.MAPPER
              .readTree(run(cluster, "user create ann --role viewer -o json"))
              .path("token")
              .asText();
      run(
          cluster,
          "notify add hook --webhook "
              + receiver
                  .url("/planted-path?key=planted-query")
                  .replace("://", "://ann:planted-login@"));
      run(cluster, "notify add alive --heartbeat " + receiver.url("/planted-heartbeat"));
      run(cluster, "notify test");
      run(
          cluster,
          "notify add ops --mail a@example.com --from b@example.com --smtp 127.0.0.1:1 --user b --password-file "
              + secretFile("smtp"));
      Path key = directory.resolve("nas.key");
      Path nas = Files.createDirectory(directory.resolve("nas"));
      run(cluster, "backup target add nas file://" + nas + " --key-file " + key);
      String backupKey = Files.readString(key).strip();
      // Users paste secrets where none belongs.
      run(
          cluster,
          "notify silence --for 1h --reason "
              + String.join(
                  ",",
                  token,
                  backupKey,
                  "planted-cluster-0123456789",
                  "planted-admin-0123456789",
                  "planted-smtp-0123456789"));

      run(cluster, "support-bundle " + directory.resolve("bundle.zip"));

      Map<String, String> files = unzip(directory.resolve("bundle.zip"));
      files.forEach(
          (name, text) ->
              assertThat(text)
                  .as(name)
                  .doesNotContain("planted", backupKey, token, Tokens.hash(token), "sealedSecret"));
      assertThat(Json.MAPPER.readTree(files.get("manifest.json")).path("missing")).isEmpty();
      assertThat(files.get("audit.json")).contains("Set a CHAP user");
      assertThat(files.get("backups.json")).contains("\"nas\"");
      assertThat(files.get("volumes.json")).contains("\"db\"");
      for (String server : List.of("server-1", "server-2")) {
        assertThat(files.get("servers/" + server + "/log.txt"))
            .contains("Registered as /sandrift/servers/" + server);
        assertThat(files.get("servers/" + server + "/workers.json")).contains("\"history\"");
        assertThat(files.get("servers/" + server + "/threads.txt")).contains("\"notify\"");
        assertThat(files.get("servers/" + server + "/settings.json"))
            .contains("\"server.id\" : \"" + server);
        assertThat(files.get("servers/" + server + "/system.json"))
            .contains("version", "-Dsome.key=(hidden)");
        String path = "/v1/servers/" + server;
        assertThat(cluster.get(cluster.server(1), path + "/log"))
            .contains("Registered as /sandrift/servers/" + server)
            .doesNotContain("planted", backupKey, token);
        assertThat(cluster.get(cluster.server(1), path + "/settings"))
            .containsPattern("\"server.id\" ?: ?\"" + server)
            .doesNotContain("planted");
      }
    }
  }

  @Test
  void onlyAnAdminReadsAServersLogAndSettings() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(1, directory)) {
      String token =
          Json.MAPPER
              .readTree(run(cluster, "user create bob --role operator -o json"))
              .path("token")
              .asText();

      assertThat(status(cluster, token, "log")).isEqualTo(403);
      assertThat(status(cluster, token, "settings")).isEqualTo(403);
      assertThat(status(cluster, token, "usage")).isEqualTo(200);
    }
  }

  private static int status(RunningCluster cluster, String token, String part) throws Exception {
    URI uri = URI.create("http://" + cluster.liveAdmin() + "/v1/servers/server-1/" + part);
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token).build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private static String run(RunningCluster cluster, String command) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, command);
  }

  private static void write(String url) throws IOException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(DeviceUrl.parse(url))) {
      device.write(0, ByteBuffer.wrap(DATA.repeat(4096).getBytes(StandardCharsets.US_ASCII)));
    }
  }

  /** The texts by their paths below the bundle's directory. */
  private static Map<String, String> unzip(Path file) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        files.put(
            entry.getName().split("/", 2)[1],
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return files;
  }
}
