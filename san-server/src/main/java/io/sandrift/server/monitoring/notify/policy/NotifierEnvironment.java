package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything outside a {@link Notifier} that it reads or acts on: servers, alerts, channels,
 * storage and delivery. Tests replace it with a simulation. Only {@link #share} and {@link
 * #deliver} block.
 */
public interface NotifierEnvironment {

  /** The servers that can send, as ZooKeeper last listed them; the longest running first. */
  List<ServerId> servers();

  Optional<Instant> zookeeperAwaySince();

  List<Alert> openAlerts();

  /** Whether a server's alerts are unknown, because it is down or in maintenance. */
  boolean isAbsent(String server);

  List<Channel> channels();

  List<Silence> silences();

  /** The outboxes that ZooKeeper had when it was last reached. */
  Map<String, Outbox> stored();

  /** Keeps the outboxes across a restart of all servers, as soon as ZooKeeper allows. */
  void store(Map<String, Outbox> outboxes);

  /** Gives the outboxes to these servers, and waits for those that answer in time. */
  Map<ServerId, NotifierStatus> share(List<ServerId> servers, Map<String, Outbox> outboxes);

  /** Sends, and waits. Returns an error for each delivery, which is empty if it succeeded. */
  List<String> deliver(List<Delivery> deliveries);
}
