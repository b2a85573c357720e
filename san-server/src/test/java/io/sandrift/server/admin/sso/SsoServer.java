package io.sandrift.server.admin.sso;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.admin.cluster.UsersResource;
import io.sandrift.server.admin.cluster.ZooKeeperUsers;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.AdminServer;
import io.sandrift.server.admin.http.AuditLog;
import io.sandrift.server.admin.http.RequestAuthenticator;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.http.connection.RequestLimits;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/** An admin API with single sign-on and users, and the requests that tests send to it. */
final class SsoServer implements AutoCloseable {
  static final String ROOT = "the-token-of-root-on-a-server";
  static final String DASHBOARD = "http://127.0.0.1:8480/";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  record Reply(int status, JsonNode json) {
    String text(String field) {
      return json.path(field).asText();
    }

    Reply succeeded() {
      assertThat(status).as(json.toString()).isBetween(200, 204);
      return this;
    }

    void assertRefused(int expected, String... words) {
      assertThat(status).as(json.toString()).isEqualTo(expected);
      assertThat(text("detail")).contains(words);
    }
  }

  /** A stream of events that stays open until its token ends. */
  private static final class Stream implements AdminResource {
    @Override
    public void routes(AdminRoutes routes) {
      routes.events("/v1/stream", Role.VIEWER, exchange -> stream -> stream.send("open", "{}"));
    }
  }

  final SingleSignOn sso;

  /** How far this server's clock is ahead. */
  volatile Duration ahead = Duration.ZERO;

  private final MockProvider provider;
  private final ZooKeeperUsers users;
  private final AuditLog audit;
  private final AdminServer server;

  SsoServer(CuratorFramework zookeeper, MockProvider provider, Path directory) throws IOException {
    this.provider = provider;
    InstantSource clock = () -> Instant.now().plus(ahead);
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    sso =
        new SingleSignOn(
            new ServerId("alpha"), zookeeper, new byte[32], CheckedClock.trusting(clock));
    users = new ZooKeeperUsers(zookeeper);
    audit = new AuditLog(directory);
    List<AdminResource> resources =
        new ArrayList<>(
            sso.resources(
                () -> List.of("http://127.0.0.1:8480"), ZooKeeperStatus.ALWAYS, audit.trail()));
    resources.add(new UsersResource(users, clock));
    resources.add(new Stream());
    server =
        new AdminServer(
            new InetSocketAddress(loopback, 0),
            null,
            new RequestAuthenticator(loopback, true, users, sso.tokens(), ROOT, null, clock),
            audit,
            "alpha",
            RequestLimits.DEFAULTS,
            resources);
    users.start();
    sso.start();
    server.start();
  }

  /** The settings that fit the mock provider. */
  ObjectNode settings() {
    return json("{'roles': [{'role': 'viewer', 'group': 'staff'}, {'role': 'admin', 'group': 'storage-admins'}]}")
        .put("issuer", provider.issuer())
        .put("clientId", MockProvider.CLIENT)
        .put("clientSecret", MockProvider.SECRET)
        .put("deviceFlow", true);
  }

  /** Parses JSON that is written with single quotes. */
  static ObjectNode json(String text) {
    return (ObjectNode) AuditJson.parse(text.replace('\'', '"'));
  }

  Reply set(JsonNode settings) {
    return send(ROOT, "PUT", "/v1/sso", settings);
  }

  Reply begin(String redirect) {
    return send("", "POST", "/v1/login/browser", json("{}").put("redirect", redirect));
  }

  /** The request with which a tab finishes, once the person has signed in at the provider. */
  ObjectNode approved() {
    return approved(DASHBOARD);
  }

  ObjectNode approved(String redirect) {
    Reply begun = begin(redirect).succeeded();
    String url = begun.text("url");
    return json("{}")
        .put("ticket", begun.text("ticket"))
        .put("state", MockProvider.form(URI.create(url).getRawQuery()).get("state"))
        .put("code", provider.approve(url));
  }

  Reply finish(JsonNode request) {
    return send("", "POST", "/v1/login/browser/token", request);
  }

  Reply beginDevice() {
    return send("", "POST", "/v1/login/device", json("{}"));
  }

  Reply poll(String ticket) {
    return send("", "POST", "/v1/login/device/token", json("{}").put("ticket", ticket));
  }

  Reply signIn(SignIn.Flow flow) {
    return flow == SignIn.Flow.BROWSER
        ? finish(approved())
        : poll(beginDevice().succeeded().text("ticket"));
  }

  String token() {
    return signIn(SignIn.Flow.BROWSER).succeeded().text("token");
  }

  Reply whoami(String token) {
    return get(token, "/v1/whoami");
  }

  Reply get(String token, String path) {
    return send(token, "GET", path, null);
  }

  Reply send(String token, String method, String path, @Nullable JsonNode body) {
    return sendAsync(token, method, path, body).join();
  }

  CompletableFuture<Reply> sendAsync(
      String token, String method, String path, @Nullable JsonNode body) {
    return HTTP.sendAsync(request(token, method, path, body), HttpResponse.BodyHandlers.ofString())
        .thenApply(answer -> new Reply(answer.statusCode(), AuditJson.parse(answer.body())));
  }

  /** Returns once the stream is open. */
  HttpResponse<InputStream> openStream(String token) {
    return HTTP.sendAsync(
            request(token, "GET", "/v1/stream", null), HttpResponse.BodyHandlers.ofInputStream())
        .join();
  }

  private HttpRequest request(String token, String method, String path, @Nullable JsonNode body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .timeout(Duration.ofSeconds(60))
            .header("Content-Type", "application/json")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body.toString()));
    return (token.isEmpty() ? request : request.header("Authorization", "Bearer " + token)).build();
  }

  List<JsonNode> auditedOf(String user) {
    return audit.newest(
        new AuditQuery(Set.of(AuditKind.CHANGE), user, "", "", Instant.EPOCH, Instant.MAX, 1000));
  }

  List<JsonNode> audited(AuditKind... kinds) {
    return audit.newest(AuditQuery.newest(1000, kinds));
  }

  @Override
  public void close() {
    server.close();
    sso.close();
    users.close();
  }
}
