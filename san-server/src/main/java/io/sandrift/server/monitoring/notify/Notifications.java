package io.sandrift.server.monitoring.notify;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Notifier;
import io.sandrift.server.monitoring.notify.policy.NotifierEnvironment;
import io.sandrift.server.monitoring.notify.policy.NotifierStatus;
import io.sandrift.server.monitoring.notify.policy.Outbox;
import io.sandrift.server.monitoring.notify.policy.Silence;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service that sends alert notifications. It runs this server's {@link Notifier} periodically,
 * and connects it to ZooKeeper, the other servers and the mail and webhook transports. Safe for all
 * threads.
 */
public final class Notifications implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** A channel that has failed this often in a row is a warning in the cluster's status. */
  private static final int FAILURES_WARNED = 3;

  private static final Topic<Offer, NotifierStatus> SHARE =
      Topic.json("notify.share", Offer.class, NotifierStatus.class);

  record Offer(Map<String, Outbox> outboxes) {}

  private final Membership membership;
  private final Alerts alerts;
  private final PeerRpc peers;
  private final InstantSource clock;
  private final Duration pause;
  private final NotifyTables tables;
  private final ChannelSender sender;
  private final Notifier notifier;
  private final Worker rounds = new Worker("notify");
  private final Worker storing = new Worker("notify-store");
  private final OnDemandTask stores = storing.whileNeeded(Duration.ofMillis(200), this::store);
  private volatile Map<String, Outbox> latest = Map.of();

  /**
   * @param groupWait how long a change waits for others to share its message
   */
  public Notifications(
      ServerId self,
      CuratorFramework zookeeper,
      Membership membership,
      PeerCalls calls,
      Alerts alerts,
      ChannelSender sender,
      Duration groupWait,
      InstantSource clock) {
    this.membership = membership;
    this.alerts = alerts;
    this.peers = new PeerRpc(calls);
    this.clock = clock;
    this.sender = sender;
    this.pause = Collections.min(List.of(groupWait, MAX_PAUSE));
    this.tables = new NotifyTables(zookeeper, alerts.clock()::earliest);
    this.notifier = new Notifier(self, new Environment(), (int) groupWait.dividedBy(pause), clock);
  }

  /** Reads the channels. Nothing is sent until this server is a member. */
  public void start() {
    tables.start();
    peers.serve(
        SHARE,
        (from, offer) -> CompletableFuture.completedFuture(notifier.answer(offer.outboxes())));
    rounds.every(Duration.ZERO, pause, notifier::runOnce);
  }

  public NotifyTables tables() {
    return tables;
  }

  public ChannelSender sender() {
    return sender;
  }

  public Outbox outbox(Channel channel) {
    return notifier.outbox(channel);
  }

  /** Names the channels that keep failing, since they can't say so themselves. */
  public List<String> warnings() {
    return tables.channels().stream()
        .filter(channel -> outbox(channel).attempt().failures() >= FAILURES_WARNED)
        .filter(
            channel ->
                channel.kind() == Channel.Kind.HEARTBEAT || !outbox(channel).waiting().isEmpty())
        .map(
            channel ->
                "notifications don't reach channel "
                    + channel.name()
                    + ": "
                    + outbox(channel).attempt().error())
        .toList();
  }

  /** Returns whether it must wait for ZooKeeper. */
  private boolean store() {
    try {
      if (alerts.zookeeperAwaySince().isPresent()) {
        return true;
      }
      for (Channel channel : tables.channels()) {
        tables.store(channel.id(), latest.getOrDefault(channel.id(), Outbox.EMPTY));
      }
    } catch (CatalogException e) {
      LOG.warn("The record of sent messages is stored with the next one: {}", e.getMessage());
    }
    return false;
  }

  /** Lets a delivery end and be shared, so that the next sender doesn't repeat it. */
  @Override
  public void close() {
    rounds.close();
    rounds.awaitEnd(STOP_TIMEOUT);
    storing.execute(this::store);
    storing.finish();
    storing.awaitEnd(STOP_TIMEOUT);
    tables.close();
  }

  private final class Environment implements NotifierEnvironment {
    @Override
    public List<ServerId> servers() {
      return membership.longestRunning();
    }

    @Override
    public Optional<Instant> zookeeperAwaySince() {
      return alerts.zookeeperAwaySince();
    }

    @Override
    public List<Alert> openAlerts() {
      return alerts.open();
    }

    @Override
    public boolean isAbsent(String server) {
      return alerts.isAbsent(server);
    }

    @Override
    public List<Channel> channels() {
      return tables.channels().stream().filter(channel -> !channel.kind().isForAudit()).toList();
    }

    @Override
    public List<Silence> silences() {
      return tables.silences(clock.instant());
    }

    @Override
    public Map<String, Outbox> stored() {
      return tables.outboxes();
    }

    @Override
    public void store(Map<String, Outbox> outboxes) {
      latest = outboxes;
      stores.wake();
    }

    @Override
    public Map<ServerId, NotifierStatus> share(
        List<ServerId> servers, Map<String, Outbox> outboxes) {
      return peers.askAll(servers, SHARE, new Offer(outboxes), REPLY_TIMEOUT).join();
    }

    @Override
    public List<String> deliver(List<Delivery> deliveries) {
      return sender.deliver(deliveries);
    }
  }
}
