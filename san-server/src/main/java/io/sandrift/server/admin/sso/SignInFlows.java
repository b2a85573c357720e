package io.sandrift.server.admin.sso;

import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.admin.sso.SignIn.Flow;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.api.sso.BrowserLoginView;
import io.sandrift.volume.api.sso.DeviceLoginView;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.api.sso.LoopbackRedirect;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The two ways to sign in: the authorization code flow, which returns to the dashboard or to a
 * command, and the device flow (RFC 8628). Each begins with a {@link Ticket}, and ends with a
 * token. Methods wait for the provider, and throw a {@link Problem} to refuse. Safe for all
 * threads.
 */
final class SignInFlows {
  static final Duration TICKET_LIFETIME = Duration.ofMinutes(10);

  /** How long a nonce outlasts its ticket, for servers whose clocks are behind. */
  private static final Duration NONCE_MARGIN = Duration.ofMinutes(10);

  private final SsoTables tables;
  private final Function<SsoSettings, Provider> providers;
  private final SecretCipher cipher;
  private final InstantSource clock;
  private final UnfinishedGrants unfinished;

  SignInFlows(
      SsoTables tables,
      Function<SsoSettings, Provider> providers,
      SecretCipher cipher,
      InstantSource clock) {
    this.tables = tables;
    this.providers = providers;
    this.cipher = cipher;
    this.clock = clock;
    this.unfinished = new UnfinishedGrants(clock);
  }

  /**
   * @param address the dashboard's address in the browser, or a command's on loopback
   */
  BrowserLoginView beginInBrowser(String address) {
    SsoSettings settings = settings(Flow.BROWSER);
    String redirect = LoopbackRedirect.matches(address) ? address : dashboard(address, settings);
    Ticket ticket =
        new Ticket(
            settings.generation(),
            clock.instant().plus(TICKET_LIFETIME),
            new Nonce().getValue(),
            new CodeVerifier().getValue(),
            new State().getValue(),
            redirect,
            "");
    return new BrowserLoginView(
        providers.apply(settings).authorizationUrl(ticket).toString(),
        ticket.seal(cipher, Flow.BROWSER));
  }

  private static String dashboard(String address, SsoSettings settings) {
    String redirect = Problem.checked(422, () -> Addresses.redirect(address));
    if (!settings.redirects().contains(redirect)) {
      throw SignInProblems.refused(
          "%s isn't among the redirect addresses; open the dashboard at one that 'sandrift sso show' lists, or have an admin add this one"
              .formatted(redirect));
    }
    return redirect;
  }

  LoginResultView finishInBrowser(String sealed, String state, String code, String from) {
    SsoSettings settings = settings(Flow.BROWSER);
    Ticket ticket = open(sealed, Flow.BROWSER, settings);
    if (!Tokens.same(Tokens.hash(ticket.state()), Tokens.hash(state))) {
      throw SignInProblems.refused(
          "the provider's answer belongs to another sign-in (its state differs); begin it again");
    }
    if (code.isBlank()) {
      throw new Problem(422, "field 'code' is empty");
    }
    Provider provider = providers.apply(settings);
    Provider.Grant grant = unfinished.take(ticket).orElseGet(() -> provider.redeem(ticket, code));
    return admit(person(provider, grant, settings, ticket), settings, ticket, Flow.BROWSER, from);
  }

  DeviceLoginView beginOnDevice() {
    SsoSettings settings = settings(Flow.DEVICE);
    CodeVerifier verifier = new CodeVerifier();
    DeviceAuthorizationSuccessResponse begun = providers.apply(settings).beginDeviceFlow(verifier);
    long seconds = Math.min(begun.getLifetime(), TICKET_LIFETIME.toSeconds());
    Ticket ticket =
        new Ticket(
            settings.generation(),
            clock.instant().plusSeconds(seconds),
            new Nonce().getValue(),
            verifier.getValue(),
            "",
            "",
            begun.getDeviceCode().getValue());
    return new DeviceLoginView(
        begun.getVerificationURI().toString(),
        begun.getUserCode().getValue(),
        ticket.seal(cipher, Flow.DEVICE),
        Math.max(1, begun.getInterval()),
        seconds);
  }

  LoginResultView pollOnDevice(String sealed, String from) {
    SsoSettings settings = settings(Flow.DEVICE);
    Ticket ticket = open(sealed, Flow.DEVICE, settings);
    Provider provider = providers.apply(settings);
    Provider.Poll poll =
        unfinished
            .take(ticket)
            .map(kept -> new Provider.Poll(kept, false))
            .orElseGet(() -> provider.poll(ticket));
    return poll.grant() == null
        ? new LoginResultView(null, null, poll.slowDown())
        : admit(
            person(provider, poll.grant(), settings, ticket), settings, ticket, Flow.DEVICE, from);
  }

  /**
   * Asks UserInfo only for what the ID token lacks. While that endpoint is unavailable, a missing
   * claim is no answer, so it neither refuses the person nor ends their other sign-ins.
   */
  private Person person(
      Provider provider, Provider.Grant grant, SsoSettings settings, Ticket ticket) {
    boolean decidesRole = settings.mapping().lacksClaimOf(grant.person());
    if (!decidesRole && !grant.person().lacksName()) {
      return grant.person();
    }
    try {
      return provider.withUserInfo(grant);
    } catch (Problem problem) {
      if (!SignInProblems.isUnavailable(problem)) {
        throw problem;
      }
      if (!decidesRole) {
        return grant.person();
      }
      unfinished.keep(ticket, grant);
      throw problem;
    }
  }

  private SsoSettings settings(Flow flow) {
    SsoSettings settings =
        tables
            .settings()
            .orElseThrow(
                () ->
                    new Problem(
                        409,
                        "sso-off",
                        "single sign-on is off; use a token, or have an admin run 'sandrift sso set'"));
    if (flow == Flow.DEVICE && !settings.deviceFlow()) {
      throw new Problem(
          409,
          "sso-off",
          "the device flow is switched off; 'sandrift login' of release 0.9 or later needs none, or an admin runs 'sandrift sso set --device-flow on'");
    }
    return settings;
  }

  private Ticket open(String sealed, Flow flow, SsoSettings settings) {
    Ticket ticket = Ticket.open(sealed, cipher, flow);
    if (!clock.instant().isBefore(ticket.expires())) {
      throw SignInProblems.refused("this sign-in wasn't finished in time; begin it again");
    }
    if (!ticket.generation().equals(settings.generation())) {
      throw SignInProblems.refused("the settings of single sign-on have changed; begin again");
    }
    return ticket;
  }

  /**
   * Nothing is stored for a person without a role, since a provider may admit the whole world. The
   * provider's answer also applies to the person's earlier sign-ins.
   */
  private LoginResultView admit(
      Person person, SsoSettings settings, Ticket ticket, Flow flow, String from) {
    RoleMapping mapping = settings.mapping();
    List<RoleMapping.Rule> matched = mapping.matching(person);
    Optional<Role> granted = mapping.roleOf(matched);
    tables.reassess(person.subject(), granted.orElse(Role.ANYONE), matched);
    Role role = granted.orElseThrow(() -> SignInProblems.refused(mapping.refusalOf(person)));
    if (!tables.use(ticket.nonce(), ticket.expires().plus(NONCE_MARGIN))) {
      throw SignInProblems.refused("this sign-in's nonce has been used already; begin it again");
    }
    String token = Tokens.make();
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    SignIn signIn =
        new SignIn(
            Tokens.hash(token),
            settings.generation(),
            settings.client().issuer(),
            person.subject(),
            person.name(),
            role,
            matched,
            flow,
            from,
            now,
            now.plusSeconds(settings.lifetimeSeconds()));
    tables.add(signIn);
    return new LoginResultView(signIn.view(), token, false);
  }
}
