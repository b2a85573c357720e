package io.sandrift.server.admin.sso;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Page;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sso.EndSignInsRequest;
import io.sandrift.volume.api.sso.SignInList;
import io.sandrift.volume.api.sso.SsoRequest;
import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Slice;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves {@code /v1/sso}, where admins configure single sign-on, and list and end sign-ins. */
final class SsoResource implements AdminResource {
  private static final String PATH = "/v1/sso";

  private final SingleSignOn sso;
  private final SsoTables tables;
  private final SecretCipher cipher;
  private final Supplier<List<String>> adminUrls;
  private final ZooKeeperStatus zookeeper;

  SsoResource(
      SingleSignOn sso,
      SsoTables tables,
      SecretCipher cipher,
      Supplier<List<String>> adminUrls,
      ZooKeeperStatus zookeeper) {
    this.sso = sso;
    this.tables = tables;
    this.cipher = cipher;
    this.adminUrls = adminUrls;
    this.zookeeper = zookeeper;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("sso", PATH)
        .get(PATH, Role.ADMIN, exchange -> exchange.answer(view(tables.settings())))
        .put(PATH, Role.ADMIN, this::set)
        .delete(PATH, Role.ADMIN, this::switchOff)
        .get(PATH + "/sign-ins", Role.ADMIN, this::list)
        .post(PATH + "/sign-ins/end", Role.ADMIN, this::end);
  }

  private void set(Exchange exchange) {
    SsoRequest body = exchange.body(SsoRequest.class);
    zookeeper.require();
    SettingsRequest request = new SettingsRequest(body, cipher, adminUrls.get());
    Optional<SsoSettings> before = tables.readSettings();
    SsoSettings wanted = request.applyTo(before);
    // Roles must be revocable while the provider is down, so only a new provider is checked.
    if (before.isEmpty() || !isSameProvider(before.get().client(), wanted.client())) {
      sso.provider(wanted).check();
    }
    if (!body.force().orElse(false)) {
      requireClientAccepted(before, wanted);
      requireCallerStays(exchange, wanted);
    }
    Optional<SsoSettings> after = Optional.of(tables.change(request::applyTo));
    exchange.changed(audited(before), audited(after));
    exchange.answer(view(after));
  }

  private void requireClientAccepted(Optional<SsoSettings> before, SsoSettings wanted) {
    if (before.isPresent() && before.get().client().equals(wanted.client())) {
      return;
    }
    Optional<String> refusal;
    try {
      refusal = sso.provider(wanted).refusalOfClient();
    } catch (Problem unanswered) {
      // A leaked secret must be replaceable while the provider is down.
      return;
    }
    if (refusal.isPresent()) {
      throw SignInProblems.lockOut(
          "nobody could sign in, because the provider refuses the client %s %s (%s); check --client-id, --client-secret-file and --secret-method"
              .formatted(
                  wanted.client().id(),
                  wanted.client().sealedSecret().isEmpty()
                      ? "without a secret"
                      : "with this secret",
                  refusal.get()));
    }
  }

  /** A person who has no other token couldn't undo a mistake. */
  private void requireCallerStays(Exchange exchange, SsoSettings wanted) {
    if (tables.signInOf(exchange.token()).filter(own -> !wanted.allows(own)).isPresent()) {
      throw SignInProblems.lockOut(
          "these settings end your own sign-in, and if they admit no admin, only an admin's token or root on a server can correct them");
    }
  }

  private static boolean isSameProvider(SsoSettings.Client one, SsoSettings.Client other) {
    return one.issuer().equals(other.issuer()) && one.authority().equals(other.authority());
  }

  private void switchOff(Exchange exchange) {
    zookeeper.require();
    tables.switchOff();
    exchange.done();
  }

  private void list(Exchange exchange) {
    Page page = exchange.page();
    List<SignIn> all = tables.valid();
    Slice<SignIn> slice =
        Order.byKey((SignIn each) -> each.name() + "," + each.id(), false)
            .slice(all, page.after(), 0, page.limit());
    exchange.answer(
        new SignInList(
            slice.elements().stream().map(SignIn::view).toList(),
            all.size(),
            slice.next().isEmpty() ? null : slice.next()));
  }

  /** A sign-in that has ended already is ignored, so the request can be repeated. */
  private void end(Exchange exchange) {
    List<String> ids = exchange.body(EndSignInsRequest.class).ids();
    if (ids.isEmpty() || !ids.stream().allMatch(id -> id.matches("[0-9a-f]{16}"))) {
      throw new Problem(422, "field 'ids' must list ids as 'sandrift sso list' shows them");
    }
    zookeeper.require();
    ObjectNode ended = Json.MAPPER.createObjectNode();
    ids.forEach(id -> tables.end(id).ifPresent(signIn -> ended.put(id, signIn.name())));
    exchange.changed(ended, Json.MAPPER.createObjectNode());
    exchange.done();
  }

  private SsoView view(Optional<SsoSettings> settings) {
    return new SsoView(
        settings.isPresent(),
        settings.map(SsoSettings::view).orElse(null),
        settings.flatMap(sso::lastCheck).orElse(null));
  }

  private static JsonNode audited(Optional<SsoSettings> settings) {
    return settings
        .map(SsoSettings::view)
        .map(AnswerJson::write)
        .orElseGet(Json.MAPPER::createObjectNode);
  }
}
