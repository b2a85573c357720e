package io.sandrift.acceptance.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Single sign-on at a real LemonLDAP::NG, with the accounts of its demonstration. It gives groups
 * and names only at its UserInfo endpoint.
 */
@Tag("long")
@Timeout(300)
class LemonLdapIT {
  @TempDir static Path directory;
  private static ProviderFixture fixture;

  @BeforeAll
  @Timeout(300)
  static void start() throws Exception {
    Program.LEMONLDAP.require();
    Path share = Program.LEMONLDAP.location().resolve("../../..").normalize();
    fixture = new ProviderFixture(directory);
    Path settings = directory.resolve("lemonldap-ng.ini");
    Files.writeString(settings, fixture.template("lemonldap-ng.ini", share));
    Files.writeString(
        directory.resolve("lmConf-1.json"), fixture.template("lemonldap-ng.json", share));
    fixture.startProvider(
        "/.well-known/openid-configuration",
        Map.of(
            "LLNG_DEFAULTCONFFILE",
            settings.toString(),
            "PERL5LIB",
            share.resolve("perl5").toString()),
        "plackup",
        "--env=deployment",
        "--listen=127.0.0.1:" + fixture.port,
        share.resolve("lemonldap-ng/portal/htdocs/index.psgi").toString());
    fixture.set(
        0,
        ProviderFixture.SECRET,
        "--issuer " + fixture.url + " --role admin=timelords --role viewer=users");
  }

  @AfterAll
  static void stop() throws Exception {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void groupsFromUserInfoDecideTheRole() throws Exception {
    assertThat(login("dwho")).contains("Signed in as sso:dwho (admin)");
    assertThat(login("rtyler")).contains("Signed in as sso:rtyler (viewer)");

    fixture.run(0, "user list --token-file " + fixture.token("dwho"));
    fixture.run(6, "user list --token-file " + fixture.token("rtyler"));
  }

  @Test
  void aWrongSecretIsNotStored() throws Exception {
    assertThat(fixture.set(4, "a-wrong-secret", "")).contains("nobody could sign in");
  }

  @Test
  void anAdminGivesUpTheirOwnRoleOnlyIfTheyConfirmIt() throws Exception {
    login("dwho");
    String change = "sso set --role viewer=users --token-file " + fixture.token("dwho");

    assertThat(fixture.run(4, change)).contains("end your own sign-in", "--yes");
    fixture.run(0, change + " --yes");

    fixture.run(6, "volume list --token-file " + fixture.token("dwho"));
    fixture.run(0, "sso set --role admin=timelords --role viewer=users");
  }

  /** A demonstration account's password is its name. */
  private static String login(String user) throws Exception {
    try (RunningLogin login = fixture.login(user)) {
      assertThat(
              new Visitor().submit(login.page(), "user=%1$s&password=%1$s".formatted(user)).body())
          .contains("You can close this tab");
      return login.finish(0);
    }
  }
}
