package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Single sign-on at a real Glewlwyd, whose pages the test replaces by calls of its API. */
@Tag("long")
@Timeout(300)
class GlewlwydIT {
  /** That of a new installation's admin. The test's people have it too. */
  private static final String PASSWORD = "password";

  @TempDir static Path directory;
  private static ProviderFixture fixture;
  private static Visitor admin;

  @BeforeAll
  @Timeout(300)
  static void start() throws Exception {
    Program.GLEWLWYD.require();
    Path usr = Program.GLEWLWYD.location().resolve("../..").normalize();
    fixture = new ProviderFixture(directory);
    Path schema = usr.resolve("share/dbconfig-common/data/glewlwyd/install/sqlite3");
    Tool.Result made =
        Tool.run(Sandrift.DEADLINE, "sqlite3", directory + "/glewlwyd.db", ".read " + schema);
    assertThat(made.exitCode()).as(made.output()).isZero();
    Files.createDirectory(directory.resolve("no-modules"));
    Path settings =
        Files.writeString(
            directory.resolve("glewlwyd.conf"), fixture.template("glewlwyd.conf", usr));
    fixture.startProvider("/config", Map.of(), "glewlwyd", "--config-file=" + settings);
    configure(fixture.template("glewlwyd-plugin.json", usr));
    fixture.set(
        0,
        ProviderFixture.SECRET,
        "--issuer %s --role admin=storage --role viewer=staff --device-flow on"
            .formatted(api("oidc")));
  }

  private static void configure(String plugin) throws Exception {
    admin = visitor("admin");
    admin.call("POST", api("mod/plugin/"), plugin);
    admin.call(
        "PUT",
        api("mod/user/database"),
        "{'module': 'database', 'name': 'database', 'order_rank': 0, 'parameters': {'use-glewlwyd-connection': true, 'data-format': {'groups': {'multiple': true, 'read': true, 'write': true}}}}");
    admin.call("PUT", api("mod/user/database/reset"), "{}");
    admin.call(
        "POST",
        api("client/"),
        "{'client_id': 'sandrift', 'confidential': true, 'password': '%s', 'scope': [], 'redirect_uri': ['%s'], 'authorization_type': ['code', 'device_authorization'], 'token_endpoint_auth_method': ['client_secret_basic']}"
            .formatted(ProviderFixture.SECRET, RunningLogin.REDIRECT));
    for (String user : List.of("ann", "bob")) {
      admin.call(
          "POST",
          api("user/"),
          "{'username': '%s', 'password': '%s', 'scope': ['openid'], 'groups': ['storage', 'staff']}"
              .formatted(user, PASSWORD));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void aDemotedAdminsEarlierSignInEnds() throws Exception {
    assertThat(login("ann", "earlier")).contains("Signed in as sso:ann (admin)");
    fixture.run(0, "user list --token-file " + fixture.token("earlier"));
    admin.call("PUT", api("user/ann"), "{'scope': ['openid'], 'groups': ['staff']}");

    assertThat(login("ann", "later")).contains("Signed in as sso:ann (viewer)");

    fixture.run(6, "volume list --token-file " + fixture.token("earlier"));
  }

  @Test
  void theDeviceFlowWorksWithTheClientsSecret() throws Exception {
    try (RunningLogin login = fixture.login("bob")) {
      MatchResult shown = login.pageAndCode();
      consenting("bob").get(shown.group(1) + "?code=" + shown.group(2) + "&g_continue");

      assertThat(login.finish(0)).contains("Signed in as sso:bob (admin)");
    }
  }

  private static String login(String user, String file) throws Exception {
    try (RunningLogin login = fixture.login(file, "--browser")) {
      assertThat(consenting(user).get(login.page() + "&g_continue").body())
          .contains("You can close this tab");
      return login.finish(0);
    }
  }

  private static Visitor consenting(String user) throws Exception {
    Visitor visitor = visitor(user);
    visitor.call("PUT", api("auth/grant/sandrift"), "{'scope': 'openid'}");
    return visitor;
  }

  private static Visitor visitor(String user) throws Exception {
    Visitor visitor = new Visitor();
    visitor.call(
        "POST", api("auth/"), "{'username': '%s', 'password': '%s'}".formatted(user, PASSWORD));
    return visitor;
  }

  private static String api(String path) {
    return fixture.url + "/api/" + path;
  }
}
