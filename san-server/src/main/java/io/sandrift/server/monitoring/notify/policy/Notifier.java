package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Decides which alert notifications are due, and which server sends them, even while ZooKeeper is
 * down. Each server runs one instance.
 *
 * <p>Every server computes what is due. Before it sends, it exchanges {@link Outbox}es with the
 * others, and proceeds only if it is the first in order among those that answer. A message is
 * replicated to the others before it is delivered, and again afterwards. So another server can take
 * over without ZooKeeper, and repeats a message only if the sender died between the delivery and
 * the second exchange.
 *
 * <p>While nothing is due and ZooKeeper is reachable, servers exchange nothing. One thread calls
 * {@link #runOnce}; {@link #answer} and {@link #outbox} are for any thread, and don't block.
 */
public final class Notifier {
  /** A registered server must be silent for this long before the others act without it. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A server whose run takes longer leaves the sending to others. */
  private static final Duration HUNG_AFTER = Duration.ofMinutes(2);

  /** The other servers give the first one this many runs to send, before they poll each other. */
  private static final int HEAD_START = 2;

  /** A message between servers has up to 4 MiB, and also carries this server's own alerts. */
  private static final int MAX_SHARED_BYTES = 3584 << 10;

  private final ServerId self;
  private final NotifierEnvironment environment;
  private final InstantSource clock;
  private final int groupWaitRuns;
  private final ZooKeeperOutage outage = new ZooKeeperOutage();
  private final AlertSelection selection = new AlertSelection();
  private final Map<String, Outbox> outboxes = new ConcurrentHashMap<>();
  private final Map<ServerId, Instant> silentSince = new HashMap<>();

  /**
   * For each channel, the number of runs for which it has had unsent changes. Unlike time, runs
   * don't advance while a server hangs.
   */
  private final Map<String, Integer> gathered = new HashMap<>();

  private int dueRuns;
  private volatile Instant runBegan = Instant.EPOCH;
  private volatile boolean isConnected;
  private volatile boolean isSending;

  /**
   * @param groupWaitRuns how long a change waits for others to share its message
   */
  public Notifier(
      ServerId self, NotifierEnvironment environment, int groupWaitRuns, InstantSource clock) {
    this.self = self;
    this.environment = environment;
    this.groupWaitRuns = groupWaitRuns;
    this.clock = clock;
  }

  public Outbox outbox(Channel channel) {
    return outboxes.getOrDefault(channel.id(), Outbox.EMPTY);
  }

  /** Merges another server's outboxes, and replies with this server's status. */
  public NotifierStatus answer(Map<String, Outbox> theirs) {
    merge(theirs);
    return new NotifierStatus(
        clock.instant().isBefore(runBegan.plus(HUNG_AFTER)),
        isConnected && environment.zookeeperAwaySince().isEmpty(),
        isSending,
        environment.openAlerts().stream()
            .filter(
                alert -> alert.server().equals(self.value()) && !alert.is(AlertType.SERVER_DOWN))
            .toList(),
        shared());
  }

  /**
   * The outboxes that fit into one message to another server, the smallest first. The server that
   * has one of the others sends its notifications alone; a successor may repeat them.
   */
  private Map<String, Outbox> shared() {
    Map<String, Outbox> all = new TreeMap<>(outboxes);
    Map<String, Integer> sizes = new HashMap<>();
    all.forEach((id, outbox) -> sizes.put(id, Json.bytes(outbox).length));
    long bytes = 0;
    for (Map.Entry<String, Integer> size :
        sizes.entrySet().stream()
            .sorted(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
            .toList()) {
      bytes += size.getValue();
      if (bytes > MAX_SHARED_BYTES) {
        all.remove(size.getKey());
      }
    }
    return all;
  }

  public void runOnce() {
    runBegan = clock.instant();
    outage.observe(environment.zookeeperAwaySince(), runBegan);
    isConnected = !outage.isOn();
    List<Channel> channels = environment.channels();
    merge(environment.stored());
    Set<String> ids = channels.stream().map(Channel::id).collect(Collectors.toSet());
    outboxes.keySet().retainAll(ids);
    gathered.keySet().retainAll(ids);

    Map<ServerId, NotifierStatus> answers = outage.isOn() && !channels.isEmpty() ? share() : null;
    selection.observe(answers == null ? recordedAlerts() : reportedAlerts(answers), clock.millis());
    for (Channel channel : channels) {
      int rounds = gathered.getOrDefault(channel.id(), 0);
      gathered.put(channel.id(), changes(channel).isEmpty() ? 0 : rounds + 1);
    }
    dueRuns =
        channels.stream().anyMatch(each -> hasGroupWaitEnded(each) || isDue(each))
            ? dueRuns + 1
            : 0;
    if (dueRuns > (environment.servers().indexOf(self) == 0 ? 0 : HEAD_START)) {
      act(channels, senders(answers == null ? share() : answers));
    } else if (answers == null) {
      silentSince.clear();
    }
  }

  private void act(List<Channel> channels, List<ServerId> senders) {
    if (!senders.contains(self)) {
      return;
    }
    isSending = true;
    try {
      if (senders.get(0).equals(self) && queue(channels)) {
        publish();
      }
      Set<String> shared = shared().keySet();
      List<Delivery> deliveries =
          channels.stream()
              .filter(this::isDue)
              .filter(
                  channel ->
                      (outboxes.containsKey(channel.id()) && !shared.contains(channel.id()))
                          || nextSender(channel, senders).equals(self))
              .map(each -> new Delivery(each, outbox(each).next()))
              .toList();
      if (!deliveries.isEmpty()) {
        deliver(deliveries);
        publish();
      }
    } finally {
      isSending = false;
    }
  }

  private boolean queue(List<Channel> channels) {
    boolean hasQueued = false;
    for (Channel channel : channels) {
      AlertChanges changes = changes(channel);
      if (hasGroupWaitEnded(channel) && !changes.isEmpty()) {
        merge(
            Map.of(
                channel.id(), outbox(channel).withMessage(channel.id(), changes, clock.millis())));
        gathered.remove(channel.id());
        hasQueued = true;
      }
    }
    return hasQueued;
  }

  private void deliver(List<Delivery> deliveries) {
    List<String> errors = environment.deliver(deliveries);
    for (int i = 0; i < deliveries.size(); i++) {
      Channel channel = deliveries.get(i).channel();
      merge(
          Map.of(
              channel.id(),
              outbox(channel)
                  .withAttempt(deliveries.get(i).message(), self, errors.get(i), clock.millis())));
    }
  }

  /**
   * After a failure the next server tries, since it may have a network route that this one lacks.
   */
  private ServerId nextSender(Channel channel, List<ServerId> senders) {
    Outbox.Attempt last = outbox(channel).attempt();
    int failed =
        last.failures() == 0
            ? -1
            : senders.stream().map(ServerId::value).toList().indexOf(last.server());
    return senders.get((failed + 1) % senders.size());
  }

  /** The servers that may send, in order; none while it is unclear whether another does. */
  private List<ServerId> senders(Map<ServerId, NotifierStatus> answers) {
    if (silentSince.size() > longSilent().size()
        || answers.values().stream().anyMatch(each -> each.able() && each.sending())) {
      return List.of();
    }
    Map<ServerId, NotifierStatus> able = new HashMap<>(answers);
    able.put(self, answer(Map.of()));
    able.values().removeIf(each -> !each.able());
    if (able.values().stream().anyMatch(NotifierStatus::connected)) {
      able.values().removeIf(each -> !each.connected());
    }
    return environment.servers().stream().filter(able::containsKey).toList();
  }

  private void publish() {
    environment.store(Map.copyOf(outboxes));
    share();
  }

  private Map<ServerId, NotifierStatus> share() {
    List<ServerId> others =
        environment.servers().stream().filter(server -> !server.equals(self)).toList();
    Instant asked = clock.instant();
    Map<ServerId, NotifierStatus> answers = environment.share(others, shared());
    answers.values().forEach(standing -> merge(standing.outboxes()));
    others.forEach(server -> silentSince.putIfAbsent(server, asked));
    silentSince
        .keySet()
        .removeIf(server -> answers.containsKey(server) || !others.contains(server));
    return answers;
  }

  private Map<ServerId, Instant> longSilent() {
    Map<ServerId, Instant> servers = new TreeMap<>(silentSince);
    servers.values().removeIf(since -> runBegan.isBefore(since.plus(TIMEOUT)));
    return servers;
  }

  private List<Alert> recordedAlerts() {
    return environment.openAlerts().stream()
        .filter(alert -> !alert.is(AlertType.ZOOKEEPER_AWAY))
        .toList();
  }

  /**
   * Without ZooKeeper, the alerts that each server reports directly replace its recorded ones, and
   * a server that doesn't answer counts as down.
   */
  private List<Alert> reportedAlerts(Map<ServerId, NotifierStatus> answers) {
    Set<String> answering =
        answers.keySet().stream().map(ServerId::value).collect(Collectors.toSet());
    List<Alert> alerts = new ArrayList<>(outage.alert(self).stream().toList());
    recordedAlerts().stream()
        .filter(alert -> !answering.contains(alert.server()))
        .forEach(alerts::add);
    answers.values().forEach(standing -> alerts.addAll(standing.own()));
    longSilent()
        .forEach(
            (server, since) -> {
              if (!environment.isAbsent(server.value())) {
                alerts.add(
                    Alert.since(
                        since,
                        AlertType.SERVER_DOWN,
                        server.value(),
                        "server "
                            + server
                            + " doesn't answer server "
                            + self
                            + "; check it and the network"));
              }
            });
    return alerts;
  }

  private AlertChanges changes(Channel channel) {
    return selection.changes(
        channel,
        outbox(channel),
        environment.silences(),
        server -> environment.isAbsent(server) || silentSince.containsKey(new ServerId(server)));
  }

  private boolean hasGroupWaitEnded(Channel channel) {
    return gathered.getOrDefault(channel.id(), 0) > groupWaitRuns;
  }

  private boolean isDue(Channel channel) {
    return outbox(channel).isDue(channel, clock.millis());
  }

  private void merge(Map<String, Outbox> others) {
    long now = clock.millis();
    others.forEach(
        (id, theirs) -> outboxes.merge(id, theirs, (mine, same) -> mine.merged(same, now)));
  }
}
