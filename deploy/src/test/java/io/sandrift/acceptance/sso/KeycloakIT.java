package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Single sign-on at a real Keycloak, in Chromium and with {@code sandrift login}. */
@Tag("long")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KeycloakIT {
  private static final Duration SOON = Duration.ofMinutes(3);

  @TempDir static Path directory;
  @TempDir static Path files;
  private static RunningCluster cluster;
  private static Keycloak keycloak;
  private static Browser browser;
  private static Dashboard dashboard;
  private static Path rootToken;

  /** Everything that must appear in no log. */
  private static final List<String> SECRETS = new ArrayList<>(List.of(Keycloak.CLIENT_SECRET));

  @BeforeAll
  @Timeout(900)
  static void start() throws Exception {
    Program.KEYCLOAK.require();
    Program.CHROMIUM.require();
    cluster = RunningCluster.start(1, directory);
    rootToken =
        secretFile(
            "root",
            Json.MAPPER
                .readTree(
                    cluster.sandrift("user", "create", "rescue", "--role", "admin", "-o", "json"))
                .path("token")
                .asText());
    cluster.join("server-2", "--admin-require-token");
    keycloak = Keycloak.start(files, "http://" + admin() + "/");
    browser = Browser.start(files);
    dashboard = new Dashboard(browser, admin());
    String output =
        run(
            rootToken,
            0,
            "sso set --issuer %s --client-id sandrift --client-secret-file %s --role admin=/storage-admins --role viewer=/staff"
                .formatted(keycloak.issuer(), secretFile("client-secret", Keycloak.CLIENT_SECRET)));
    assertThat(output)
        .containsPattern("Register these redirect addresses.* http://" + admin() + "/");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable part : Arrays.asList(browser, keycloak, cluster)) {
      if (part != null) {
        part.close();
      }
    }
  }

  @Test
  @Order(1)
  void anAdminSignsInOnTheDashboardAndOutAgain() throws Exception {
    openSignInPage("/users");
    browser.click("#sso");
    enterPassword("ann");

    dashboard.awaitText("#who", "sso:ann@example.com (admin)");
    dashboard.awaitText("[data-key=Sign-ins]", "sso:ann@example.com");
    dashboard.awaitText("[data-key='Single sign-on']", "answered at");
    assertThat(browser.script("return location.href").asText())
        .isEqualTo("http://" + admin() + "/#/users");
    Path token =
        secretFile(
            "of-tab", browser.script("return sessionStorage.getItem('sandrift.token')").asText());
    browser.click(".account .row button:last-child");
    dashboard.awaitCount("#sso", 1);
    assertThat(run(token, 6, "volume list")).contains("run 'sandrift login'");
  }

  @Test
  @Order(2)
  void aPersonWithoutAGroupIsToldWhichClaimIsMissing() throws Exception {
    openSignInPage("/");
    browser.click("#sso");
    enterPassword("eve");

    dashboard.awaitText("#sso-refusal", "the provider gives no claim 'groups'");
    Awaitility.await()
        .atMost(SOON)
        .until(() -> run(rootToken, 0, "audit --kind login -o json").contains("no claim 'groups'"));
  }

  @Test
  @Order(3)
  void aTabRefusesAnAnswerWithAnotherState() throws Exception {
    openSignInPage("/");
    browser.click("#sso");
    dashboard.awaitCount("#username", 1);

    browser.go("http://" + admin() + "/?code=planted-code&state=planted");

    dashboard.awaitText("#sso-refusal", "its state differs");
    assertThat(browser.script("return location.search").asText()).isEmpty();
    SECRETS.add("planted-code");
  }

  @Test
  @Order(4)
  void aViewerSignsInOnTheCommandLineAndOutAgain() throws Exception {
    Path token = files.resolve("config/bob");

    // He is in /lab/storage-admins, which is another group than /storage-admins.
    assertThat(login("bob", token)).contains("Signed in as sso:bob@example.com (viewer) until");

    run(token, 0, "volume list");
    run(token, 6, "user list");
    Path copy = secretFile("copy", Files.readAllLines(token).get(0));
    assertThat(run(token, 0, "logout")).contains("Signed out");
    assertThat(token).doesNotExist();
    run(copy, 6, "volume list");
  }

  @Test
  @Order(5)
  void whenAnAdminLeavesTheirSignInsAndTokensAreFound() throws Exception {
    Path token = files.resolve("ann");
    login("ann", token);
    run(token, 0, "user create backup --role operator");

    assertThat(run(rootToken, 0, "sso list")).containsPattern("sso:ann@example.com +admin");
    run(rootToken, 0, "sso end ann@example.com");

    run(token, 6, "volume list");
    assertThat(run(rootToken, 0, "user list")).containsPattern("backup .* sso:ann@example.com");
    assertThat(run(rootToken, 0, "audit --user sso:ann@example.com"))
        .contains("signed in as admin", "backup");
  }

  @Test
  @Order(6)
  void endingASignInOnThePageUsersSignsItsTabOut() throws Exception {
    openSignInPage("/users");
    browser.click("#sso");
    enterPassword("ann");

    dashboard.plan("end-sign-in");
    dashboard.submit();

    dashboard.awaitCount("#sso", 1);
  }

  @Test
  @Order(7)
  void loginAndLogoutLeaveAUsersTokenAlone() throws Exception {
    String before = Files.readString(rootToken);

    assertThat(run(rootToken, 4, "login")).contains("move it away");
    run(rootToken, 3, "logout");

    assertThat(rootToken).hasContent(before);
  }

  @Test
  @Order(8)
  void aTabRefusesAnAnswerThatItDidNotAskFor() throws Exception {
    leaveKeycloak();

    browser.go("http://" + admin() + "/?code=planted-code&state=planted");

    dashboard.awaitText("#sso-refusal", "wasn't begun in this tab");
  }

  @Test
  @Order(9)
  void aVerifiedAddressGivesARoleToAPersonWithoutGroups() throws Exception {
    run(
        rootToken,
        0,
        "sso set --role viewer=/staff --email operator=Eve@example.com --scope phone --lifetime 2h");

    assertThat(login("eve", files.resolve("eve"))).contains("sso:eve@example.com (operator)");
    JsonNode settings =
        Json.MAPPER.readTree(run(rootToken, 0, "sso show -o json")).path("settings");
    assertThat(settings.path("lifetimeSeconds").asLong()).isEqualTo(7200);
    assertThat(settings.path("scopes").toString()).isEqualTo("[\"phone\"]");
  }

  @Test
  @Order(10)
  void theDeviceFlowWorksOnceItIsSwitchedOn() throws Exception {
    assertThat(run(rootToken, 0, "sso set --device-flow on")).containsPattern("Device flow +on");
    Path token = files.resolve("on-device");

    try (RunningLogin login = new RunningLogin(admin(), token)) {
      MatchResult shown = login.pageAndCode();
      SECRETS.add(shown.group(2));
      leaveKeycloak();
      browser.go(shown.group(1));
      browser.choose("device_user_code", shown.group(2));
      browser.click("form [type=submit]");
      enterPassword("bob");
      browser.click("[name=accept]");

      assertThat(login.finish(0)).contains("sso:bob@example.com (viewer)");
    }
    run(rootToken, 0, "sso set --device-flow off");
    run(token, 6, "volume list");
  }

  @Test
  @Order(10)
  void aWrongSecretIsNotStored() throws Exception {
    assertThat(
            run(
                rootToken,
                4,
                "sso set --client-secret-file " + secretFile("wrong", "a-wrong-secret")))
        .contains("nobody could sign in", "--yes");
  }

  @Test
  @Order(11)
  void withoutTheProviderOnlyNewSignInsFailAndAnAlertOpens() throws Exception {
    Path token = files.resolve("bob");
    login("bob", token);

    keycloak.close();

    assertThat(run(files.resolve("none"), 1, "login"))
        .contains(keycloak.issuer(), "can't be reached");
    run(token, 0, "volume list");
    Awaitility.await()
        .atMost(SOON)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> cluster.get(cluster.server(1), "/v1/alerts").contains("SsoProviderFailing"));
    assertThat(run(rootToken, 0, "sso show")).contains("FAILING");
    run(rootToken, 0, "sso off --yes");
    run(token, 6, "volume list");
  }

  @Test
  @Order(12)
  void noSecretIsInALogOrASupportBundle() throws Exception {
    StringBuilder all =
        new StringBuilder(run(rootToken, 0, "audit --kind all --limit 1000 -o json"));
    cluster.servers().forEach(server -> all.append(server.output()));
    Path bundle = files.resolve("bundle.zip");
    run(rootToken, 0, "support-bundle " + bundle);
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(bundle))) {
      while (zip.getNextEntry() != null) {
        all.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }

    // The header of every token of Keycloak begins with "eyJhbGci".
    assertThat(all.toString())
        .contains("sso:bob@example.com")
        .doesNotContain(SECRETS)
        .doesNotContain("eyJhbGci");
  }

  /** The server that asks for tokens. */
  private static String admin() {
    return cluster.server(2).admin();
  }

  private static String run(Path token, int exitCode, String command) {
    return Sandrift.runHere(admin(), exitCode, command + " --token-file " + token);
  }

  private static Path secretFile(String name, String secret) throws IOException {
    SECRETS.add(secret);
    Path file = files.resolve(name);
    DurableFiles.replacePrivate(file, secret.getBytes(StandardCharsets.UTF_8), null);
    return file;
  }

  private static void openSignInPage(String page) throws Exception {
    leaveKeycloak();
    browser.go("http://" + admin() + "/#" + page);
  }

  /** Otherwise Keycloak would take the next person for the last one. */
  private static void leaveKeycloak() throws Exception {
    browser.go(keycloak.issuer() + "/.well-known/openid-configuration");
    browser.deleteCookies();
  }

  private static void enterPassword(String user) throws Exception {
    browser.choose("username", user);
    browser.choose("password", Keycloak.PASSWORD);
    browser.click("#kc-login");
  }

  /** Runs {@code sandrift login}, signs in at its page, and returns its output. */
  private static String login(String user, Path token) throws Exception {
    try (RunningLogin login = new RunningLogin(admin(), token)) {
      leaveKeycloak();
      browser.go(login.page());
      enterPassword(user);
      String output = login.finish(0);
      SECRETS.add(Files.readAllLines(token).get(0));
      return output;
    }
  }
}
