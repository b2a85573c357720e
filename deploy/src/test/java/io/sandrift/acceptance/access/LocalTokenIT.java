package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.OpenRequest;
import io.sandrift.volume.api.access.Revocation;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.files.LocalToken;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Who may use the admin API of a server that has the default settings. */
@Tag("long")
@Tag("security")
class LocalTokenIT {
  @TempDir private static Path data;
  private static RestartableNode server;

  @BeforeAll
  static void start() throws Exception {
    server =
        RestartableNode.startAlone(
            data,
            new SettingsReader()
                .flag(
                    ServerSettings.ADMIN_REQUIRE_TOKEN,
                    ServerSettings.ADMIN_REQUIRE_TOKEN.defaultText()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void aCallerWithoutATokenIsRefusedAndToldWhatToDo() throws Exception {
    HttpResponse<String> answer = send(request());

    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(answer.body()).contains("sandrift user create", file().toString());
  }

  @Test
  void onlyTheServersUserCanReadTheToken() throws Exception {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
  }

  @Test
  void theServersUserNeedsNoOptionAndIsNotAuditedAsRefused() {
    server.run("volume create db --size 1MiB");

    server.eventually("audit -o json", "/v1/volumes");
    assertThat(server.run("audit -o json")).doesNotContain("needs a token");
  }

  @Test
  void aRequestThatIsSentOnlyOnceFindsTheTokenToo() {
    server.run("volume create once --size 1MiB");

    client()
        .putOnce(
            "/v1/volumes/once/access/open",
            new OpenRequest(true, Revocation.NONE),
            AccessView.class);
  }

  @Test
  void aRestartEndsTheTokenAndACommandContinuesWithTheNext() throws Exception {
    AdminClient client = client();
    client.get("/v1/volumes");
    String old = Files.readAllLines(file()).get(0);

    server.close();
    server.start();

    assertThat(send(request().header("Authorization", "Bearer " + old)).statusCode())
        .isEqualTo(401);
    assertThat(client.get("/v1/volumes").has("volumes")).isTrue();
  }

  private static AdminClient client() {
    return CommandLine.populateCommand(new AdminOption(), "--admin", server.admin)
        .connectAll()
        .get(0);
  }

  private static Path file() {
    return LocalToken.in(data).file();
  }

  private static HttpRequest.Builder request() {
    return HttpRequest.newBuilder(URI.create("http://" + server.admin + "/v1/volumes"));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
