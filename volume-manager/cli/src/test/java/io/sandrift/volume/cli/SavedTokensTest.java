package io.sandrift.volume.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** To which servers the tokens in a user's files are sent. */
@Tag("security")
class SavedTokensTest {
  private static final String SECOND_OF_EAST = "192.0.2.12:8480";

  private final AdminClient west = AdminClient.at("http://198.51.100.1:8480", null, null);
  private HttpServer server;
  private AdminClient east;
  private SavedTokens tokens;
  @TempDir private Path directory;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/servers",
        exchange -> {
          String listed = "{'id':'a','admin':'%s','state':'alive','draining':false,'sessions':0}";
          byte[] answer =
              ("{'servers':[" + listed + "," + listed + "]}")
                  .formatted(SECOND_OF_EAST, "127.0.0.1:1")
                  .replace('\'', '"')
                  .getBytes(UTF_8);
          boolean isKnown =
              "Bearer of-east".equals(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.sendResponseHeaders(isKnown ? 200 : 401, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    server.start();
    east = AdminClient.at("127.0.0.1:" + server.getAddress().getPort(), null, null);
    tokens = new SavedTokens(directory);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aSignInIsNotSentToAnotherCluster() {
    signInAtEast();

    assertThat(tokens.tokenFor(west)).isEmpty();
  }

  @Test
  void eachClusterKeepsItsSignIn() {
    signInAtEast();
    tokens.loginAt(west).write("of-west", Audience.of(west));

    assertThat(tokens.tokenFor(east)).contains("of-east");
    assertThat(tokens.tokenFor(west)).contains("of-west");
  }

  @Test
  void aSignInWorksAtTheClustersOtherServers() {
    signInAtEast();

    assertThat(tokens.tokenFor(AdminClient.at("http://" + SECOND_OF_EAST, null, null)))
        .contains("of-east");
  }

  @Test
  void aLoopbackAddressBehindATunnelIsNotThisMachines() {
    signInAtEast();

    assertThat(tokens.tokenFor(AdminClient.at("127.0.0.1:1", null, null))).isEmpty();
  }

  @Test
  void aNamedFileWithAnotherClustersSignInIsRefused() {
    LoginFile file = new LoginFile(directory.resolve("named"));
    file.write("of-west", Audience.of(west));
    AdminOption options =
        CommandLine.populateCommand(
            new AdminOption(), "--admin=" + east, "--token-file=" + file.path());

    assertThatThrownBy(options::connectAll).hasMessageContaining("holds a sign-in at " + west);
  }

  @Test
  void aUsersTokenStaysWithTheClusterThatHasAcceptedIt() throws IOException {
    saveUsersToken("of-east");

    assertThat(tokens.tokenFor(east)).contains("of-east");
    assertThat(tokens.tokenFor(west)).isEmpty();
    assertThat(tokens.tokenFor(east)).contains("of-east");
  }

  @Test
  void aRefusalSaysWhyTheUsersTokenWasNotSent() throws IOException {
    saveUsersToken("of-west");

    assertThatThrownBy(() -> tokens.withheldFrom(east).get("/v1/servers"))
        .hasMessageContaining("wasn't sent")
        .hasMessageEndingWith("delete " + directory.resolve("token-cluster"));
  }

  @Test
  void aRefusalDoesNotTieAUsersTokenToACluster() throws IOException {
    saveUsersToken("of-west");

    assertThat(tokens.tokenFor(east)).contains("of-west");
    assertThat(directory.resolve("token-cluster")).doesNotExist();
  }

  @Test
  void aSignInOfUnknownOriginIsSentNowhere() throws IOException {
    saveUsersToken("of-west\n# Written by 'sandrift login'.\n");

    assertThat(tokens.tokenFor(east)).isEmpty();
  }

  private void signInAtEast() {
    tokens.loginAt(east).write("of-east", Audience.ofCluster(east.withToken("of-east")));
  }

  private void saveUsersToken(String text) throws IOException {
    DurableFiles.replacePrivate(directory.resolve("token"), text.getBytes(UTF_8), null);
  }
}
