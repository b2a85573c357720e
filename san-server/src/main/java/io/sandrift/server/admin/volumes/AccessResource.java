package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.sessions.SessionTerminator;
import io.sandrift.server.admin.sessions.SessionsResource;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.AccessRule;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.CopyPass;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.ChapRequest;
import io.sandrift.volume.api.access.MutualChapRequest;
import io.sandrift.volume.api.access.OpenRequest;
import io.sandrift.volume.api.access.PassRequest;
import io.sandrift.volume.api.access.PassView;
import io.sandrift.volume.api.access.Revocation;
import io.sandrift.volume.api.access.RuleRequest;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/volumes/{name}/access}: manages a volume's access list and CHAP credentials,
 * which decide who may log in. Stored secrets are never returned.
 *
 * <p>A change that revokes the login of a current session needs the caller's choice. Ending the
 * session loses what its host has cached, and keeping it leaves a revoked host with the data.
 */
public final class AccessResource implements AdminResource {

  private static final String DISCONNECT = "disconnect";
  private static final String KEEP = "keepSessions";

  /** What happens to the sessions whose logins the changed list refuses. */
  private enum Choice {
    /** The change is refused if there is any. */
    NONE,
    DISCONNECT,
    KEEP;

    static Choice of(boolean disconnects, boolean keeps) {
      if (disconnects && keeps) {
        throw new Problem(422, "give either 'disconnect' or 'keepSessions', not both");
      }
      return disconnects ? DISCONNECT : keeps ? KEEP : NONE;
    }

    /** A change that only admits more hosts revokes nothing, and so needs no choice. */
    Choice orKeepIf(boolean onlyAdmits) {
      return this == NONE && onlyAdmits ? KEEP : this;
    }
  }

  private final VolumeCatalog catalog;
  private final AccessLists lists;
  private final ZooKeeperStatus coordination;
  private final RevokedSessions revocations;
  private final SessionTerminator ending;

  /**
   * @param usual the authentication required for volumes without CHAP users of their own
   */
  public AccessResource(
      VolumeCatalog catalog,
      AccessLists lists,
      ZooKeeperStatus coordination,
      Authentication usual,
      SessionTerminator ending) {
    this.catalog = Objects.requireNonNull(catalog);
    this.lists = Objects.requireNonNull(lists);
    this.coordination = Objects.requireNonNull(coordination);
    this.revocations = new RevokedSessions(lists, usual, ending);
    this.ending = Objects.requireNonNull(ending);
  }

  @Override
  public void routes(AdminRoutes routes) {
    String access = "/v1/volumes/{name}/access";
    routes
        .get(access, Role.VIEWER.orPrefix(), this::show)
        .put(access + "/open", Role.ADMIN.orPrefix(), this::open)
        .post(access + "/pass", Role.ADMIN.orPrefix(), this::pass)
        .put(access + "/rules", Role.ADMIN.orPrefix(), this::put)
        .delete(access + "/rules", Role.ADMIN.orPrefix(), this::remove)
        .put(access + "/chap", Role.ADMIN.orPrefix(), this::chap)
        .delete(access + "/chap", Role.ADMIN.orPrefix(), exchange -> endChap(exchange, false))
        .put(access + "/mutual-chap", Role.ADMIN.orPrefix(), this::mutualChap)
        .delete(
            access + "/mutual-chap", Role.ADMIN.orPrefix(), exchange -> endChap(exchange, true));
  }

  private void show(Exchange exchange) {
    Volume volume = volume(exchange);
    exchange.answer(view(volume, lists.of(volume.id())));
  }

  private void open(Exchange exchange) {
    Volume volume = volume(exchange);
    OpenRequest body = exchange.body(OpenRequest.class);
    boolean open = body.open();
    change(exchange, volume, choice(body.revocation()).orKeepIf(open), list -> list.opened(open));
  }

  /**
   * Issues a pass, which is a temporary CHAP login. It expires by itself, and only the audit log
   * keeps a record of it.
   */
  private void pass(Exchange exchange) {
    Volume volume = volume(exchange);
    String initiator = exchange.body(PassRequest.class).initiator();
    CopyPass pass =
        Problem.checked(422, () -> lists.pass(volume.id(), initiator, exchange.issuer()));
    exchange.secret();
    exchange.answer(new PassView(pass.initiator(), pass.user(), pass.secret(), pass.expires()));
  }

  private void put(Exchange exchange) {
    Volume volume = volume(exchange);
    RuleRequest body = exchange.body(RuleRequest.class);
    AccessRule rule = rule(body.allow(), body.initiator(), body.network());
    change(
        exchange,
        volume,
        choice(body.revocation()).orKeepIf(rule.isAllowed()),
        list -> list.with(rule));
  }

  private void remove(Exchange exchange) {
    Volume volume = volume(exchange);
    AccessRule rule =
        rule(
            true,
            exchange.parameter("initiator").orElse(""),
            exchange.parameter("network").orElse(""));
    lists.reread(volume.id());
    boolean removesAllowance = lists.of(volume.id()).rules().contains(rule);
    change(
        exchange, volume, choice(exchange).orKeepIf(!removesAllowance), list -> list.without(rule));
  }

  private static AccessRule rule(boolean isAllowed, String initiator, String network) {
    return Problem.checked(422, () -> new AccessRule(isAllowed, initiator, network));
  }

  private void chap(Exchange exchange) {
    Volume volume = volume(exchange);
    ChapRequest body = exchange.body(ChapRequest.class);
    List<String> initiators = body.initiators();
    String secret = initiators != null && body.secret() == null ? null : secret(body.secret());
    UnaryOperator<AccessList> change =
        Problem.checked(
            422,
            () ->
                initiators == null
                    ? lists.chapChange(volume.id(), body.user(), secret, false)
                    : lists.chapChange(
                        volume.id(),
                        body.user(),
                        secret,
                        initiators.stream().map(InitiatorPattern::new).toList()));
    change(exchange, volume, choice(body.revocation()), change);
  }

  private void mutualChap(Exchange exchange) {
    Volume volume = volume(exchange);
    MutualChapRequest body = exchange.body(MutualChapRequest.class);
    String secret = secret(body.secret());
    UnaryOperator<AccessList> change =
        Problem.checked(422, () -> lists.chapChange(volume.id(), body.user(), secret, true));
    change(exchange, volume, choice(body.revocation()), change);
  }

  private static String secret(@Nullable String given) {
    String secret = RequestBody.required(given, "secret");
    if (secret.matches("(?s).*[\r\n]")) {
      throw new Problem(
          422, "the secret ends in a line break, which no initiator can be told; send it without");
    }
    return secret;
  }

  private void endChap(Exchange exchange, boolean isTarget) {
    Volume volume = volume(exchange);
    String user = exchange.parameter("user").orElse("");
    change(exchange, volume, choice(exchange), lists.chapChange(volume.id(), user, null, isTarget));
  }

  private static Choice choice(Revocation asked) {
    return Choice.of(asked.disconnect(), asked.keepSessions());
  }

  private static Choice choice(Exchange exchange) {
    return Choice.of(exchange.flag(DISCONNECT), exchange.flag(KEEP));
  }

  /**
   * The access list for auditing. It includes the encrypted secrets, so that a new one shows as a
   * change. The audit log hides their values.
   */
  private static ObjectNode audited(Volume volume, AccessList list) {
    ObjectNode view = AnswerJson.write(view(volume, list));
    list.chapUsers().forEach(view.putObject("secret")::put);
    AccessList.Mutual mutual = list.mutual();
    return mutual == null ? view : view.put("mutualSecret", mutual.sealed());
  }

  /** Changes the list, and answers with the revoked sessions that were ended, or that remain. */
  private void change(
      Exchange exchange, Volume volume, Choice choice, UnaryOperator<AccessList> change) {
    lists.reread(volume.id());
    AccessList before = lists.of(volume.id());
    if (choice == Choice.NONE) {
      revocations.requireNone(volume, before, Problem.checked(422, () -> change.apply(before)));
    }
    AccessList after = Problem.checked(422, () -> lists.change(volume.id(), change));
    exchange.changed(audited(volume, before), audited(volume, after));
    ending.spreadAccessLists();
    ClusterSessions revoked = revocations.find(volume, before, after);
    List<SessionInfo> remaining = new ArrayList<>(revoked.sessions());

    List<AccessView.Session> disconnected = null;
    // Without a choice, these are sessions that have begun since the check.
    if (choice == Choice.DISCONNECT || (choice == Choice.NONE && !remaining.isEmpty())) {
      List<SessionInfo> ended =
          ending.end(
              volume,
              remaining,
              revoked.silent(),
              "the volume's access list no longer allows its login");
      remaining.removeAll(ended);
      disconnected = sessions(ended);
    }
    exchange.answer(
        view(volume, after)
            .afterChange(
                disconnected, sessions(remaining), SessionsResource.missing(revoked.silent())));
  }

  private static List<AccessView.Session> sessions(List<SessionInfo> sessions) {
    return sessions.stream()
        .map(
            each -> new AccessView.Session(each.id(), each.client(), each.address(), each.server()))
        .toList();
  }

  private Volume volume(Exchange exchange) {
    coordination.require();
    return VolumesResource.find(exchange, catalog);
  }

  private static AccessView view(Volume volume, AccessList list) {
    Map<String, List<String>> tied = new LinkedHashMap<>();
    list.tied()
        .forEach(
            (user, patterns) ->
                tied.put(user, patterns.stream().map(InitiatorPattern::value).toList()));
    AccessList.Mutual mutual = list.mutual();
    return new AccessView(
        volume.name().value(),
        list.isOpen(),
        list.rules().stream()
            .map(rule -> new AccessView.Rule(rule.isAllowed(), rule.initiator(), rule.network()))
            .toList(),
        list.attachments().all().stream().map(Attachment::host).toList(),
        List.copyOf(list.chapUsers().keySet()),
        tied,
        mutual == null ? null : mutual.name(),
        null,
        null,
        List.of());
  }
}
