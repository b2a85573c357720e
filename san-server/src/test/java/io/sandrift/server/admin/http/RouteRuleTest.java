package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.admin.http.connection.RequestLimits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The caller is a viewer with the prefix {@code k8s-}. */
class RouteRuleTest {

  private static final String TOKEN = "the-token-of-the-user-with-a-prefix";
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private static AdminServer server;

  private static final class Ruled implements AdminResource {
    @Override
    public void routes(AdminRoutes routes) {
      routes
          .page("/v1/volumes/{name}/silent", Role.VIEWER, Exchange::done)
          .page("/v1/volumes/{name}/open", Role.VIEWER.orPrefix(), Exchange::done)
          .page("/for-admins", Role.ADMIN.orPrefix(), Exchange::done);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    FakeUsers users = new FakeUsers();
    users.add(
        new User(
            "csi",
            Role.VIEWER,
            Tokens.hash(TOKEN),
            Instant.EPOCH,
            Instant.EPOCH,
            new Scope("k8s-", 0),
            null,
            null));
    server =
        new AdminServer(
            new InetSocketAddress(loopback, 0),
            null,
            new RequestAuthenticator(
                loopback, true, users, SignInTokens.NONE, null, null, InstantSource.system()),
            new MutationHandler(entry -> {}, "alpha", InstantSource.system()),
            RequestLimits.DEFAULTS,
            List.of(new Ruled()));
    server.start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/volumes/k8s-a/silent, 403",
    "/v1/volumes/k8s-a/open,   204",
    "/v1/volumes/other/open,   403",
    "/for-admins,              403"
  })
  void aUserWithAPrefixGetsOnlyWhatARouteOpensToIt(String path, int status) throws Exception {
    assertThat(get(path).statusCode()).isEqualTo(status);
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return CLIENT.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .header("Authorization", "Bearer " + TOKEN)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
