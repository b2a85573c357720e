package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.sso.DeviceLoginView;
import io.sandrift.volume.api.sso.DeviceTokenRequest;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.api.sso.SignInView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.Audience;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LoginFile;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift login}. It uses the device flow (RFC 8628), so the browser may be on
 * another machine, as it is over SSH.
 */
@Command(
    name = "login",
    description = {
      "Sign in with the company's account, and save the token for later commands to this cluster.",
      "It shows a code, which you enter in a browser on any machine."
    },
    exitCodeList = "4:single sign-on is off, or the file holds another token",
    footer = "  sandrift login --admin https://192.0.2.100:8480 --admin-ca authority.pem")
public final class LoginCommand implements Runnable {
  private static final Duration SLOW_DOWN = Duration.ofSeconds(5);
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE HH:mm", Locale.US);

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminOption options = shared.options();
    if (options.wouldHideRootsToken()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "root on a server needs no sign-in, and an expired one would lock root out while the provider is down; sign in as yourself, or name a file with --token-file");
    }
    AdminClient server = options.connectWithoutToken();
    LoginFile file = options.loginFile(server);
    file.prepare();
    DeviceLoginView begun =
        server.post("/v1/login/device", ApiRequest.empty(), DeviceLoginView.class).value();
    shared.note("Open %s and enter %s.".formatted(begun.url(), begun.userCode()));
    LoginResultView result = await(server, begun);
    SignInView signIn = Objects.requireNonNull(result.signIn());
    save(file, server, Objects.requireNonNull(result.token()));
    if (shared.isTable()) {
      String until = TIME.format(signIn.expires().atZone(ZoneId.systemDefault()));
      shared
          .out()
          .println(
              ControlCharacters.escapeLine(
                  "Signed in as %s (%s) until %s.".formatted(signIn.name(), signIn.role(), until)));
    } else {
      shared.print(AnswerJson.write(signIn), TextTable::ofPairs);
    }
    if (options.prefersTokenVariable()) {
      shared.note("Commands use SANDRIFT_TOKEN instead of this sign-in, until you unset it.");
    }
  }

  /** Also ends the sign-in that the new one replaces, since 'logout' could no longer end it. */
  private void save(LoginFile file, AdminClient server, String token) {
    String earlier = file.isFor(server) ? file.token() : null;
    file.write(token, audience(server.withToken(token)));
    if (earlier != null) {
      try {
        LogoutCommand.end(server.withToken(earlier));
      } catch (CommandFailure e) {
        shared.note("Your earlier sign-in stays valid until it expires: " + e.getMessage());
      }
    }
  }

  private static Audience audience(AdminClient server) {
    try {
      return Audience.ofCluster(server);
    } catch (CommandFailure e) {
      return Audience.of(server);
    }
  }

  private static LoginResultView await(AdminClient server, DeviceLoginView begun) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(begun.expiresInSeconds());
    Duration pause = Duration.ofSeconds(begun.intervalSeconds());
    while (System.nanoTime() + pause.toNanos() - deadline < 0) {
      sleep(pause);
      LoginResultView result = poll(server, begun.ticket());
      if (result.token() != null) {
        return result;
      }
      pause = result.slowDown() ? pause.plus(SLOW_DOWN) : pause;
    }
    throw new CommandFailure(
        ExitCode.DENIED, "the code wasn't confirmed in time; repeat 'sandrift login'");
  }

  private static LoginResultView poll(AdminClient server, String ticket) {
    try {
      return server
          .post("/v1/login/device/token", new DeviceTokenRequest(ticket), LoginResultView.class)
          .value();
    } catch (CommandFailure e) {
      if (e.getCause() instanceof AdminClient.Refused refused && refused.status() == 429) {
        return new LoginResultView(null, null, true);
      }
      throw e;
    }
  }

  private static void sleep(Duration time) {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILURE, "the sign-in was interrupted", e);
    }
  }
}
