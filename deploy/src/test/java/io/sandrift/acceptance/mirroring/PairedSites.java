package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Two single servers in the test's process that are paired. West reaches east through a proxy. */
final class PairedSites implements AutoCloseable {

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  final BackupSite east;
  final BackupSite west;
  final CuttableProxy link;

  PairedSites(Path files, String capacityOfWest) throws Exception {
    east = new BackupSite(files.resolve("east"));
    west = new BackupSite(files.resolve("west"), capacityOfWest);
    link = new CuttableProxy(URI.create("http://" + east.admin()).getPort());
    west.run("mirror pair east " + token() + " --as west");
  }

  /** A token with which west can pair again. */
  String renewal() throws Exception {
    String request =
        "{\"replaces\":\"west\",\"addresses\":[\"http://127.0.0.1:" + link.port() + "\"]}";
    return Json.MAPPER
        .readTree(send(east, "POST", "/v1/pair-tokens", "", request).body())
        .path("token")
        .asText();
  }

  String token() throws IOException {
    return east.json("mirror token --address http://127.0.0.1:" + link.port())
        .path("token")
        .asText();
  }

  /**
   * Creates a volume of 8 MiB with data, and a mirror of the same name, and waits for its first
   * copy.
   */
  void mirrorNewVolume(String name) throws IOException {
    east.run("volume create " + name + " --size 8MiB --partitions 4");
    east.write(name, MIB, 2 * MIB, name.hashCode());
    east.run("mirror create " + name + " " + name + " --to west --every 1h --no-wait");
    awaitState(west, name, "ok");
  }

  static void awaitState(BackupSite site, String mirror, String state) {
    site.eventually(
        "mirror status -o json",
        "(?s)\"name\" ?: ?\"" + mirror + "\",[^{]*?\"state\" ?: ?\"" + state);
  }

  /** The content of a volume in the standby's newest point. */
  static byte[] standbyContent(BackupSite site, String mirror, String volume) throws IOException {
    String suffix = "-" + UUID.randomUUID().toString().substring(0, 8);
    site.run("mirror test " + mirror + " --suffix=" + suffix);
    return site.content(volume + suffix);
  }

  void assertSameAfterSync(String mirror, String volume) throws IOException {
    west.run("mirror sync " + mirror);
    assertThat(Arrays.mismatch(standbyContent(west, mirror, volume), east.content(volume)))
        .as("the first byte of %s that differs at the standby", volume)
        .isEqualTo(-1);
  }

  static HttpResponse<String> send(
      BackupSite site, String method, String path, String token, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + site.admin() + path))
            .timeout(Duration.ofSeconds(60))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** The data that a site has fetched so far. */
  static long copiedBytes(BackupSite site) throws Exception {
    Matcher metric =
        Pattern.compile("(?m)^sandrift_mirror_copied_bytes\\S* (\\S+)")
            .matcher(send(site, "GET", "/metrics", "", "").body());
    assertThat(metric.find()).isTrue();
    return (long) Double.parseDouble(metric.group(1));
  }

  @Override
  public void close() throws IOException {
    west.close();
    east.close();
    link.close();
  }

  /** Waits until the worst of a mirror's problems has this cause, and returns its advice. */
  static String awaitCause(BackupSite site, String mirror, String cause) throws IOException {
    site.eventually(
        "mirror status " + mirror + " -o json", "\"state\"[^{]*?\"cause\" ?: ?\"" + cause + "\"");
    return site.json("mirror status " + mirror).path("advice").asText();
  }

  /** The names of a site's points, oldest first. */
  static List<String> points(BackupSite site, String mirror) throws IOException {
    return site.json("mirror status " + mirror).path("points").findValuesAsText("name");
  }
}
