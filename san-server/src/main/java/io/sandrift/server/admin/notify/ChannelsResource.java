package io.sandrift.server.admin.notify;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.AuditStatusQuery;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.Notifications;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.audit.AuditStatusView;
import io.sandrift.volume.api.notify.ChannelList;
import io.sandrift.volume.api.notify.ChannelTestView;
import io.sandrift.volume.api.notify.ChannelView;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/notifications/channels}: manages and tests the mail, webhook and heartbeat
 * destinations for alert notifications, and the receivers of the audit log. No response contains a
 * secret URL or a password.
 */
public final class ChannelsResource implements AdminResource {
  private static final String PATH = "/v1/notifications/channels";

  private final Notifications notifications;
  private final AuditStatusQuery audit;
  private final ZooKeeperStatus zookeeper;
  private final Supplier<List<Member>> members;
  private final ServerId self;
  private final InstantSource clock;

  public ChannelsResource(
      Notifications notifications,
      AuditStatusQuery audit,
      ZooKeeperStatus zookeeper,
      Supplier<List<Member>> members,
      ServerId self,
      InstantSource clock) {
    this.notifications = notifications;
    this.audit = audit;
    this.zookeeper = zookeeper;
    this.members = members;
    this.self = self;
    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("channels", PATH)
        .get(PATH, Role.VIEWER, this::list)
        .post(PATH, Role.ADMIN, this::add)
        .delete(PATH + "/{channel}", Role.ADMIN, this::remove)
        .post(PATH + "/{channel}/test", Role.OPERATOR, this::test);
  }

  private void list(Exchange exchange) {
    List<ChannelView> views = new ArrayList<>();
    AuditStatusView status = null;
    for (Channel channel : notifications.tables().channels()) {
      if (channel.kind().isForAudit()) {
        status = status == null ? audit.ofCluster() : status;
        views.add(ChannelViews.of(channel, status));
      } else {
        views.add(ChannelViews.of(channel, notifications.outbox(channel)));
      }
    }
    exchange.answer(new ChannelList(views));
  }

  private void add(Exchange exchange) {
    Channel channel =
        NewChannel.read(exchange, notifications.sender(), members.get(), clock.instant());
    zookeeper.require();
    if (notifications.tables().channels().size() >= ChannelSender.MAX_CHANNELS) {
      throw new Problem(
          409, "a cluster has at most " + ChannelSender.MAX_CHANNELS + " channels; remove one");
    }
    if (!notifications.tables().add(channel)) {
      throw new Problem(
          409,
          "channel-exists",
          "there is a channel '" + channel.name() + "' already; remove it, or choose another name");
    }
    ChannelView view = ChannelViews.of(channel, notifications.outbox(channel));
    exchange.changed(
        JsonNodeFactory.instance.objectNode(),
        AnswerJson.write(view).retain("name", "kind", "destination"));
    exchange.created(PATH + "/" + channel.name(), view);
  }

  private void remove(Exchange exchange) {
    zookeeper.require();
    if (!notifications.tables().removeChannel(exchange.path("channel"))) {
      throw missing(exchange);
    }
    exchange.done();
  }

  private void test(Exchange exchange) {
    exchange.expectNoFields();
    Channel channel =
        notifications
            .tables()
            .channel(exchange.path("channel"), zookeeper.awaySince().isEmpty())
            .orElseThrow(() -> missing(exchange));
    Message message =
        channel.kind() == Channel.Kind.HEARTBEAT ? null : Message.test(clock.instant());
    String error = notifications.sender().deliver(List.of(new Delivery(channel, message))).get(0);
    if (!error.isEmpty()) {
      throw new Problem(
          502,
          "not-delivered",
          "server " + self + " did not reach channel " + channel.name() + ": " + error);
    }
    exchange.answer(new ChannelTestView(channel.name(), self.value()));
  }

  private static Problem missing(Exchange exchange) {
    return new Problem(
        404,
        "there is no channel '"
            + Exchange.shortened(exchange.path("channel"))
            + "'; 'sandrift notify list' shows them");
  }
}
