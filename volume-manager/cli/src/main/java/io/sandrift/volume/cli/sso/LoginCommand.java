package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sso.LoginFlowsView;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.api.sso.LoopbackRedirect;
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
import java.io.IOException;
import java.net.URI;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift login}. It uses a browser and a loopback redirect, or the device flow
 * at a cluster that has switched that on.
 */
@Command(
    name = "login",
    description = {
      "Sign in with the company's account, and save the token for later commands to this cluster.",
      "It opens the provider's page in your browser (environment: BROWSER). If the cluster has the device flow on, it shows a code instead."
    },
    exitCodeList = "4:single sign-on is off, or the file holds another token",
    footer = "  sandrift login --admin https://192.0.2.100:8480 --admin-ca authority.pem")
public final class LoginCommand implements Runnable {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE HH:mm", Locale.US);

  @Option(names = "--browser", description = "Use the browser even if the device flow is on.")
  private boolean prefersBrowser;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Wait for the browser at http://localhost:PORT/login, which the provider must allow (default: "
              + LoopbackRedirect.DEFAULT_PORT
              + ").")
  private int port = LoopbackRedirect.DEFAULT_PORT;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if (port < 1 || port > 65535) {
      throw shared.misuse("--port " + port + " isn't from 1 to 65535");
    }
    AdminOption options = shared.options();
    if (options.wouldHideRootsToken()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "root on a server needs no sign-in, and an expired one would lock root out while the provider is down; sign in as yourself, or name a file with --token-file");
    }
    AdminClient server = options.connectWithoutToken();
    LoginFile file = options.loginFile(server);
    file.prepare();
    LoginResultView result = signIn(server);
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

  private LoginResultView signIn(AdminClient server) {
    LoginFlowsView flows = server.get("/v1/login/flows", LoginFlowsView.class).value();
    if (flows.device() && !prefersBrowser) {
      return new DeviceLogin(server, shared::note).signIn();
    }
    if (flows.browser() && !flows.loopback()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the server at %s is of release 0.8, where a command can sign in only with the device flow; upgrade it, or use the dashboard"
              .formatted(server));
    }
    return new BrowserLogin(server, port, this::open, shared::note).signIn();
  }

  /** Without a desktop, xdg-open would start a text browser that nobody sees. */
  private void open(URI page) {
    String program = Objects.toString(System.getenv("BROWSER"), "");
    if (program.isEmpty()
        && System.getenv("DISPLAY") == null
        && System.getenv("WAYLAND_DISPLAY") == null) {
      return;
    }
    try {
      new ProcessBuilder(program.isEmpty() ? "xdg-open" : program, page.toASCIIString())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      shared.note("Open that address yourself: " + e.getMessage());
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
}
