package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.admin.sessions.SessionTerminator;
import io.sandrift.server.admin.sessions.SessionsResource;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.distribution.SessionQuery;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.AccessRule;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.CopyPass;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/volumes/{name}/access}: manages a volume's access list and CHAP credentials,
 * which decide who may log in. Stored secrets are never returned.
 */
public final class AccessResource implements AdminResource {

  private final VolumeCatalog catalog;
  private final AccessLists lists;
  private final ZooKeeperStatus coordination;
  private final Distribution distribution;
  private final SessionTerminator ending;

  public AccessResource(
      VolumeCatalog catalog,
      AccessLists lists,
      ZooKeeperStatus coordination,
      Distribution distribution,
      SessionTerminator ending) {
    this.catalog = Objects.requireNonNull(catalog);
    this.lists = Objects.requireNonNull(lists);
    this.coordination = Objects.requireNonNull(coordination);
    this.distribution = Objects.requireNonNull(distribution);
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
        .put(access + "/chap", Role.ADMIN.orPrefix(), exchange -> chap(exchange, false))
        .delete(access + "/chap", Role.ADMIN.orPrefix(), exchange -> endChap(exchange, false))
        .put(access + "/mutual-chap", Role.ADMIN.orPrefix(), exchange -> chap(exchange, true))
        .delete(
            access + "/mutual-chap", Role.ADMIN.orPrefix(), exchange -> endChap(exchange, true));
  }

  private void show(Exchange exchange) {
    Volume volume = volume(exchange);
    exchange.answer(view(volume, lists.of(volume.id())));
  }

  private void open(Exchange exchange) {
    Volume volume = volume(exchange);
    RequestBody body = exchange.body("open", "disconnect");
    boolean open = body.bool("open", true);
    answer(
        exchange,
        volume,
        body.bool("disconnect", false),
        () -> lists.change(volume.id(), list -> list.opened(open)));
  }

  /**
   * Issues a pass, which is a temporary CHAP login. It expires by itself, and only the audit log
   * keeps a record of it.
   */
  private void pass(Exchange exchange) {
    Volume volume = volume(exchange);
    String initiator = exchange.body("initiator").text("initiator", "");
    CopyPass pass = Problem.checked(422, () -> lists.pass(volume.id(), initiator));
    exchange.secret();
    exchange.answer(
        JsonNodeFactory.instance
            .objectNode()
            .put("initiator", pass.initiator())
            .put("user", pass.user())
            .put("secret", pass.secret())
            .put("expires", pass.expires().toString()));
  }

  private void put(Exchange exchange) {
    Volume volume = volume(exchange);
    RequestBody body = exchange.body("allow", "initiator", "network", "disconnect");
    answer(
        exchange,
        volume,
        body.bool("disconnect", false),
        () -> {
          AccessRule rule =
              new AccessRule(
                  body.bool("allow", true), body.text("initiator", ""), body.text("network", ""));
          return lists.change(volume.id(), list -> list.with(rule));
        });
  }

  private void remove(Exchange exchange) {
    Volume volume = volume(exchange);
    answer(
        exchange,
        volume,
        exchange.flag("disconnect"),
        () -> {
          AccessRule rule =
              new AccessRule(
                  true,
                  exchange.parameter("initiator").orElse(""),
                  exchange.parameter("network").orElse(""));
          return lists.change(volume.id(), list -> list.without(rule));
        });
  }

  private void chap(Exchange exchange, boolean isTarget) {
    Volume volume = volume(exchange);
    RequestBody body =
        isTarget ? exchange.body("user", "secret") : exchange.body("user", "secret", "initiators");
    boolean isTied = body.has("initiators");
    if (!(isTied && !body.has("secret")) && body.text("secret").matches("(?s).*[\r\n]")) {
      throw new Problem(
          422, "the secret ends in a line break, which no initiator can be told; send it without");
    }
    answer(
        exchange,
        volume,
        () ->
            isTied
                ? lists.chap(
                    volume.id(),
                    body.text("user"),
                    body.has("secret") ? body.text("secret") : null,
                    body.texts("initiators").stream().map(InitiatorPattern::new).toList())
                : lists.chap(volume.id(), body.text("user"), body.text("secret"), isTarget));
  }

  private void endChap(Exchange exchange, boolean isTarget) {
    Volume volume = volume(exchange);
    String user = exchange.parameter("user").orElse("");
    answer(exchange, volume, () -> lists.chap(volume.id(), user, null, isTarget));
  }

  private void answer(Exchange exchange, Volume volume, Supplier<AccessList> change) {
    exchange.answer(view(volume, apply(exchange, volume, change)));
  }

  private AccessList apply(Exchange exchange, Volume volume, Supplier<AccessList> change) {
    AccessList before = lists.of(volume.id());
    AccessList after = Problem.checked(422, change);
    exchange.changed(audited(volume, before), audited(volume, after));
    return after;
  }

  /**
   * The access list for auditing. It includes the encrypted secrets, so that a new one shows as a
   * change. The audit log hides their values.
   */
  private static ObjectNode audited(Volume volume, AccessList list) {
    ObjectNode view = view(volume, list);
    list.chapUsers().forEach(view.putObject("secret")::put);
    AccessList.Mutual mutual = list.mutual();
    return mutual == null ? view : view.put("mutualSecret", mutual.sealed());
  }

  /**
   * Answers an access list change with the sessions that it no longer admits but that remain, since
   * the list is checked only at login. Ends them on request.
   */
  private void answer(
      Exchange exchange, Volume volume, boolean disconnects, Supplier<AccessList> change) {
    AccessList list = apply(exchange, volume, change);
    if (disconnects) {
      ending.spreadAccessLists();
    }
    ClusterSessions survey =
        DistributionCalls.answerTo(
            distribution.lists().listAll(SessionQuery.ofVolume(volume.status().target().value())));
    List<SessionInfo> remaining =
        new ArrayList<>(
            survey.sessions().stream().filter(session -> !isAdmitted(volume, session)).toList());

    ObjectNode view = view(volume, list);
    if (disconnects) {
      List<SessionInfo> ended =
          ending.end(
              volume,
              remaining,
              survey.silent(),
              "the volume's access list keeps the initiator out");
      remaining.removeAll(ended);
      view.set("disconnected", sessions(ended));
    }
    view.set("sessions", sessions(remaining));
    SessionsResource.addMissingServers(view, survey.silent());
    exchange.answer(view);
  }

  private boolean isAdmitted(Volume volume, SessionInfo session) {
    // One without an address is just ending.
    return session
        .initiatorAddress()
        .map(from -> lists.admits(volume.id(), session.client(), from))
        .orElse(true);
  }

  private static ArrayNode sessions(List<SessionInfo> sessions) {
    ArrayNode views = JsonNodeFactory.instance.arrayNode();
    for (SessionInfo session : sessions) {
      views
          .addObject()
          .put("id", session.id())
          .put("client", session.client())
          .put("address", session.address())
          .put("server", session.server());
    }
    return views;
  }

  private Volume volume(Exchange exchange) {
    coordination.require();
    return VolumesResource.find(exchange, catalog);
  }

  private static ObjectNode view(Volume volume, AccessList list) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("volume", volume.name().value())
            .put("open", list.isOpen());
    ArrayNode rules = view.putArray("rules");
    for (AccessRule rule : list.rules()) {
      rules
          .addObject()
          .put("allow", rule.isAllowed())
          .put("initiator", rule.initiator())
          .put("network", rule.network());
    }
    if (!list.attachments().isEmpty()) {
      list.attachments().all().stream()
          .map(Attachment::host)
          .forEach(view.putArray("attachedHosts")::add);
    }
    list.chapUsers().keySet().forEach(view.putArray("chapUsers")::add);
    if (!list.tied().isEmpty()) {
      ObjectNode tied = view.putObject("chapInitiators");
      list.tied()
          .forEach(
              (user, patterns) -> {
                ArrayNode names = tied.putArray(user);
                patterns.forEach(pattern -> names.add(pattern.value()));
              });
    }
    AccessList.Mutual mutual = list.mutual();
    if (mutual != null) {
      view.put("mutualUser", mutual.name());
    }
    return view;
  }
}
