package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.sso.BrowserLoginRequest;
import io.sandrift.volume.api.sso.BrowserLoginView;
import io.sandrift.volume.api.sso.BrowserTokenRequest;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.api.sso.LoopbackRedirect;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Signs in with a browser that returns to this machine (RFC 8252). The provider's code reaches only
 * the machine of that browser, so a link that somebody else has sent gives them nothing.
 *
 * @param browser opens a page, if this machine can
 * @param notes receives what the person must read
 */
record BrowserLogin(AdminClient server, int port, Consumer<URI> browser, Consumer<String> notes) {

  /** How long a server accepts the ticket. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(2);

  LoginResultView signIn() {
    BrowserLoginView begun =
        server
            .post(
                "/v1/login/browser",
                new BrowserLoginRequest(LoopbackRedirect.at(port)),
                BrowserLoginView.class)
            .value();
    TokenPolling polling = new TokenPolling(server, TIMEOUT, notes);
    if (!begun.url().matches("https?://.*")) {
      throw new CommandFailure(ExitCode.FAILURE, server + " names no web page for the sign-in");
    }
    URI page = URI.create(begun.url());
    String state = RedirectListener.query(page).getOrDefault("state", "");
    Map<String, String> answer;
    try (RedirectListener listener =
        new RedirectListener(RedirectListener.localhost(), port, state)) {
      notes.accept("Sign in at " + page.toASCIIString());
      notes.accept(
          "If your browser is on another machine, first run there: ssh -N -L %d:127.0.0.1:%d THIS-MACHINE"
              .formatted(port, port));
      browser.accept(page);
      answer = listener.await(TIMEOUT);
    }
    String code = answer.get("code");
    if (code == null) {
      throw new CommandFailure(
          ExitCode.DENIED,
          ControlCharacters.escapeLine(
              "the identity provider has refused the sign-in (%s: %s)"
                  .formatted(
                      answer.getOrDefault("error", "no code"),
                      answer.getOrDefault("error_description", "no reason given"))));
    }
    return polling.await(
        "/v1/login/browser/token",
        new BrowserTokenRequest(begun.ticket(), state, code),
        REPEAT_INTERVAL);
  }
}
