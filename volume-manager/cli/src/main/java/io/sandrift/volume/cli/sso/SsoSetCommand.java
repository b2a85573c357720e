package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.sso.LoopbackRedirect;
import io.sandrift.volume.api.sso.SsoRequest;
import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code sandrift sso set}, which switches single sign-on on, or changes it. */
@Command(
    name = "set",
    description = {
      "Switch single sign-on on, or change its settings.",
      "Options that you leave out keep their values. Sign-ins that the new settings don't allow end at once.",
      "It asks first if your own sign-in would end, or if the provider refuses the client."
    },
    exitCodeList = "4:the change could lock people out, and --yes is missing",
    footer = {
      "  sandrift sso set --issuer https://id.example.com/realms/it --client-id sandrift \\",
      "      --role admin=/storage-admins --role viewer=/staff",
      "  sandrift sso set --lifetime 4h"
    })
final class SsoSetCommand implements Runnable {

  private enum Switch {
    on,
    off
  }

  @Option(names = "--issuer", paramLabel = "URL", description = "The provider's issuer, exactly.")
  private @Nullable String issuer;

  @Option(names = "--client-id", paramLabel = "ID", description = "This cluster's id there.")
  private @Nullable String clientId;

  @Option(
      names = "--client-secret-file",
      paramLabel = "FILE",
      description =
          "File with the client's secret, readable only by you. A new issuer or client id needs it again.")
  private @Nullable Path secretFile;

  @Option(names = "--no-client-secret", description = "Forget the secret, for a public client.")
  private boolean forgetsSecret;

  @Option(
      names = "--secret-method",
      paramLabel = "auto|basic|post",
      description =
          "Send the secret in the header (basic) or in the form (post). At first, the provider's description decides (auto).")
  private @Nullable String secretMethod;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description =
          "Trust the authority in this PEM file instead of the system's. An empty file undoes that.")
  private @Nullable Path authority;

  @Option(
      names = "--role",
      paramLabel = "ROLE=GROUP",
      description =
          "Give a role to a group; repeatable. The highest match wins. Replaces all former rules, including those of --email.")
  private List<String> groups = new ArrayList<>();

  @Option(
      names = "--email",
      paramLabel = "ROLE=ADDRESS",
      description =
          "Give a role to a verified e-mail address; repeatable. Replaces all former rules, including those of --role.")
  private List<String> emails = new ArrayList<>();

  @Option(
      names = "--claim",
      paramLabel = "NAME",
      description = "The claim that lists the groups (at first: groups).")
  private @Nullable String claim;

  @Option(
      names = "--scope",
      paramLabel = "NAME",
      description =
          "Also request this scope; repeatable. Replaces the former ones, and '' removes them.")
  private List<String> scopes = new ArrayList<>();

  @Option(
      names = "--redirect",
      paramLabel = "URL",
      description =
          "An address at which people open the dashboard; repeatable. Replaces the former ones (at first: the running servers' and the shared address).")
  private List<String> redirects = new ArrayList<>();

  @Option(
      names = "--device-flow",
      paramLabel = "on|off",
      description =
          "Whether 'sandrift login' shows a code for a browser on any machine (at first: off). Such codes can be phished.")
  private @Nullable Switch deviceFlow;

  @Option(
      names = "--device-client-id",
      paramLabel = "ID",
      description =
          "A public client for the device flow, which then sends no secret; '' undoes that.")
  private @Nullable String deviceClientId;

  @Option(
      names = "--lifetime",
      paramLabel = "TIME",
      description = "How long new sign-ins last, from 1m to 7d (at first: 8h).")
  private @Nullable String lifetime;

  @Mixin private Consent.Always consent = new Consent.Always();
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    SsoRequest body = body();
    Answer<SsoView> answer = set(shared.connect(), body);
    shared.print(answer, SsoCommand::table);
    SsoView.Settings settings = answer.value().settings();
    if (shared.isTable() && settings != null && (clientId != null || !redirects.isEmpty())) {
      shared.note(
          "Register these redirect addresses at the provider: "
              + String.join(" ", settings.redirects())
              + " "
              + LoopbackRedirect.at(LoopbackRedirect.DEFAULT_PORT));
    }
  }

  private Answer<SsoView> set(AdminClient server, SsoRequest body) {
    try {
      return server.put(SsoCommand.SSO, body, SsoView.class);
    } catch (CommandFailure e) {
      if (!(e.getCause() instanceof AdminClient.Refused refused
          && refused.type().equals("would-lock-out"))) {
        throw e;
      }
      shared.note("Warning: " + e.getMessage() + ".");
      consent.require(() -> "Change the settings anyway?", ExitCode.CONFLICT);
      return server.put(SsoCommand.SSO, body.forced(), SsoView.class);
    }
  }

  private SsoRequest body() {
    if (forgetsSecret && secretFile != null) {
      throw shared.misuse("give either --client-secret-file or --no-client-secret");
    }
    List<SsoRequest.Rule> rules = new ArrayList<>();
    groups.forEach(text -> rules.add(rule(text, /* isEmail= */ false)));
    emails.forEach(text -> rules.add(rule(text, /* isEmail= */ true)));
    try {
      String secret = secretFile == null ? null : SecretFile.newSecret(secretFile);
      return new SsoRequest(
          Optional.ofNullable(issuer),
          Optional.ofNullable(clientId),
          forgetsSecret ? "" : secret,
          Optional.ofNullable(authority == null ? null : TextFile.read(authority)),
          Optional.ofNullable(claim),
          rules.isEmpty() ? null : rules,
          scopes.isEmpty() ? null : scopes.stream().filter(scope -> !scope.isEmpty()).toList(),
          redirects.isEmpty() ? null : redirects,
          Optional.ofNullable(deviceFlow).map(Switch.on::equals),
          Optional.ofNullable(lifetime).map(this::seconds),
          Optional.ofNullable(deviceClientId),
          Optional.ofNullable(secretMethod),
          Optional.empty());
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  private long seconds(String typed) {
    try {
      return Durations.parse(typed).toSeconds();
    } catch (IllegalArgumentException e) {
      throw shared.misuse("--lifetime " + e.getMessage());
    }
  }

  private SsoRequest.Rule rule(String text, boolean isEmail) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2) {
      throw shared.misuse(
          "'%s' names no role; write --role admin=GROUP, or --email viewer=ADDRESS"
              .formatted(text));
    }
    Optional<String> whom = Optional.of(parts[1]);
    return isEmail
        ? new SsoRequest.Rule(parts[0], Optional.empty(), whom)
        : new SsoRequest.Rule(parts[0], whom, Optional.empty());
  }
}
