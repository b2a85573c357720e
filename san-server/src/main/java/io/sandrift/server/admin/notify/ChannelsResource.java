package io.sandrift.server.admin.notify;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.Notifications;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.server.monitoring.notify.policy.Outbox;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Serves {@code /v1/notifications/channels}: manages and tests the mail, webhook and heartbeat
 * destinations for alert notifications. No response contains a secret URL or a password.
 */
public final class ChannelsResource implements AdminResource {
  private static final String PATH = "/v1/notifications/channels";

  private final Notifications notifications;
  private final ZooKeeperStatus zookeeper;
  private final ServerId self;
  private final InstantSource clock;

  public ChannelsResource(
      Notifications notifications, ZooKeeperStatus zookeeper, ServerId self, InstantSource clock) {
    this.notifications = notifications;
    this.zookeeper = zookeeper;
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
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    answer
        .putArray("channels")
        .addAll(notifications.tables().channels().stream().map(this::view).toList());
    exchange.answer(answer);
  }

  private void add(Exchange exchange) {
    Channel channel = ChannelRequest.read(exchange, notifications.sender(), clock.instant());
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
    exchange.changed(
        JsonNodeFactory.instance.objectNode(), view(channel).retain("name", "kind", "destination"));
    exchange.created(PATH + "/" + channel.name(), view(channel));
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
    exchange.answer(
        JsonNodeFactory.instance
            .objectNode()
            .put("name", channel.name())
            .put("sentBy", self.value()));
  }

  private static Problem missing(Exchange exchange) {
    return new Problem(
        404,
        "there is no channel '"
            + Exchange.shortened(exchange.path("channel"))
            + "'; 'sandrift notify list' shows them");
  }

  private ObjectNode view(Channel channel) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", channel.name())
            .put("kind", ChannelRequest.word(channel.kind()))
            .put("destination", channel.destination())
            .put("created", channel.created().toString());
    if (channel.kind() == Channel.Kind.HEARTBEAT) {
      view.put("everySeconds", channel.everySeconds());
    } else {
      view.put("label", channel.label()).put("onlyCritical", channel.onlyCritical());
    }
    if (channel.kind() == Channel.Kind.WEBHOOK) {
      view.put("format", ChannelRequest.word(channel.format()));
    }
    Channel.Smtp smtp = channel.smtp();
    if (smtp != null) {
      view.put("smtp", smtp.host() + ":" + smtp.port())
          .put("tls", ChannelRequest.word(smtp.tls()))
          .put("from", smtp.from());
    }
    Outbox outbox = notifications.outbox(channel);
    Outbox.Attempt attempt = outbox.attempt();
    if (attempt.deliveredMillis() > 0) {
      view.put("lastDelivered", Instant.ofEpochMilli(attempt.deliveredMillis()).toString());
    }
    if (attempt.failures() > 0) {
      view.put("error", "at " + attempt.server() + ": " + attempt.error());
    }
    return view.put("waiting", outbox.waiting().size());
  }
}
