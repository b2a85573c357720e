package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code sandrift sso}: the commands that configure single sign-on, and manage sign-ins. */
@Command(
    name = "sso",
    description = "Let people sign in with the company's account (OpenID Connect).",
    subcommands = {
      SsoSetCommand.class,
      SsoShowCommand.class,
      SsoListCommand.class,
      SsoEndCommand.class,
      SsoOffCommand.class
    },
    footer = {"  sandrift sso show", "  sandrift sso list", "  sandrift sso end ann@example.com"})
public final class SsoCommand {
  static final String SSO = "/v1/sso";
  static final String SIGN_INS = SSO + "/sign-ins";

  static TextTable table(SsoView sso) {
    SsoView.Settings settings = sso.settings();
    TextTable table = TextTable.ofPairs().row("Single sign-on", settings == null ? "off" : "on");
    if (settings == null) {
      return table;
    }
    table
        .row("Issuer", settings.issuer())
        .row("Provider", provider(sso.provider()))
        .row("Authority", settings.privateAuthority() ? "private" : "the system's")
        .row("Client", client(settings))
        .row("Scopes", ("openid profile email " + String.join(" ", settings.scopes())).strip())
        .row("Claim", settings.claim());
    for (SsoView.Rule rule : settings.roles()) {
      table.row(
          "Role " + rule.role(), rule.group() == null ? "e-mail " + rule.email() : rule.group());
    }
    table
        .row("Sign-ins last", Words.rounded(Duration.ofSeconds(settings.lifetimeSeconds())))
        .row("Device flow", deviceFlow(settings));
    settings.redirects().forEach(address -> table.row("Redirect", address));
    return table.wrapLastColumn();
  }

  private static String client(SsoView.Settings settings) {
    String method = settings.secretMethod() == null ? "" : ", method " + settings.secretMethod();
    return settings.clientId()
        + (settings.confidential() ? " (with a secret" + method + ")" : " (public)");
  }

  private static String deviceFlow(SsoView.Settings settings) {
    return (settings.deviceFlow() ? "on (its codes can be phished)" : "off")
        + (settings.deviceClientId() == null
            ? ""
            : ", with the public client " + settings.deviceClientId());
  }

  private static String provider(SsoView.@Nullable Check check) {
    if (check == null) {
      return "checked every 30 s; see 'sandrift sso show'";
    }
    return check.error() == null
        ? "answered server %s at %s".formatted(check.server(), check.checked())
        : "FAILING at server %s: %s".formatted(check.server(), check.error());
  }
}
