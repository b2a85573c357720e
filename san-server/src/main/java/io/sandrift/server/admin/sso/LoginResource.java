package io.sandrift.server.admin.sso;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AddressRateLimiter;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.audit.RefusedLogin;
import io.sandrift.volume.api.sso.BrowserLoginRequest;
import io.sandrift.volume.api.sso.BrowserTokenRequest;
import io.sandrift.volume.api.sso.DeviceTokenRequest;
import io.sandrift.volume.api.sso.LoginFlowsView;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.api.sso.SignInView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves {@code /v1/login}, where people sign in, and {@code /v1/logout}.
 *
 * <p>Anybody can call the routes of a sign-in. So they are rate-limited, and they aren't audited as
 * requests, which would let a flood displace real changes. Instead, a successful sign-in is
 * recorded as a change, and a refused one among the refused logins.
 */
final class LoginResource implements AdminResource {

  /** A command that waits for its user makes 12 requests a minute. */
  static final int MAX_REQUESTS_PER_MINUTE = 120;

  private static final String PATH = "/v1/login";

  private final SignInFlows flows;
  private final SsoTables tables;
  private final ZooKeeperStatus zookeeper;
  private final AuditTrail audit;
  private final ServerId self;
  private final InstantSource clock;
  private final AddressRateLimiter requests;

  LoginResource(
      SignInFlows flows,
      SsoTables tables,
      ZooKeeperStatus zookeeper,
      AuditTrail audit,
      ServerId self,
      InstantSource clock) {
    this.flows = flows;
    this.tables = tables;
    this.zookeeper = zookeeper;
    this.audit = audit;
    this.self = self;
    this.clock = clock;
    this.requests = new AddressRateLimiter(MAX_REQUESTS_PER_MINUTE, clock);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .get(PATH + "/flows", Role.ANYONE, step(this::showFlows))
        .postUnaudited(PATH + "/browser", Role.ANYONE, step(this::beginInBrowser))
        .postUnaudited(PATH + "/browser/token", Role.ANYONE, step(this::finishInBrowser))
        .postUnaudited(PATH + "/device", Role.ANYONE, step(this::beginOnDevice))
        .postUnaudited(PATH + "/device/token", Role.ANYONE, step(this::pollOnDevice))
        .post("/v1/logout", Role.VIEWER, this::logOut);
  }

  /** Adds the rate limit and the audit of refusals. */
  private AdminRoutes.Endpoint step(Consumer<Exchange> endpoint) {
    return exchange -> {
      String address = exchange.caller().address();
      Duration blocked = requests.tryCount(address);
      if (!blocked.isZero()) {
        long seconds = blocked.toSeconds() + 1;
        exchange.context().header("Retry-After", Long.toString(seconds));
        throw new Problem(
            429,
            "too many requests to sign in came from %s; repeat in %d s"
                .formatted(address, seconds));
      }
      try {
        endpoint.accept(exchange);
      } catch (Problem problem) {
        if (problem.status() == 403 || problem.status() == 502) {
          audit.refused(
              new RefusedLogin(
                  clock.instant(),
                  self.value(),
                  address,
                  "",
                  "single sign-on",
                  String.valueOf(problem.getMessage())));
        }
        throw problem;
      }
    };
  }

  private void showFlows(Exchange exchange) {
    Optional<SsoSettings> settings = tables.settings();
    exchange.answer(
        new LoginFlowsView(
            settings.isPresent(),
            settings.map(SsoSettings::deviceFlow).orElse(false),
            settings.isPresent()));
  }

  private void beginInBrowser(Exchange exchange) {
    String redirect = exchange.body(BrowserLoginRequest.class).redirect();
    zookeeper.require();
    exchange.answer(flows.beginInBrowser(redirect));
  }

  private void finishInBrowser(Exchange exchange) {
    BrowserTokenRequest body = exchange.body(BrowserTokenRequest.class);
    zookeeper.require();
    answer(
        exchange,
        flows.finishInBrowser(
            body.ticket(), body.state(), body.code(), exchange.caller().address()));
  }

  private void beginOnDevice(Exchange exchange) {
    exchange.expectNoFields();
    zookeeper.require();
    exchange.answer(flows.beginOnDevice());
  }

  private void pollOnDevice(Exchange exchange) {
    String ticket = exchange.body(DeviceTokenRequest.class).ticket();
    zookeeper.require();
    answer(exchange, flows.pollOnDevice(ticket, exchange.caller().address()));
  }

  private void answer(Exchange exchange, LoginResultView result) {
    SignInView signIn = result.signIn();
    if (signIn != null) {
      String summary =
          "signed in as %s until %s (subject %s of %s)"
              .formatted(signIn.role(), signIn.expires(), signIn.subject(), signIn.issuer());
      audit.record(
          AuditJson.event(
                  AuditKind.CHANGE, signIn.created(), self.value(), "sign-in", signIn.id(), summary)
              .put("user", signIn.name())
              .put("subject", signIn.subject())
              .put("role", signIn.role())
              .put("from", signIn.from())
              .put("trace", exchange.trace().toString())
              .put("request", "POST " + exchange.context().path())
              .put("status", 200));
    }
    exchange.answer(result);
  }

  private void logOut(Exchange exchange) {
    exchange.expectNoFields();
    SignIn own =
        tables
            .signInOf(exchange.token())
            .orElseThrow(
                () ->
                    new Problem(
                        409,
                        "not-signed-in",
                        "this token isn't from single sign-on; an admin ends a user's token with 'sandrift user delete'"));
    zookeeper.require();
    tables.end(own.id());
    exchange.done();
  }
}
