package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.net.peer.PeerCalls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates the notifiers of several servers in virtual time, with one webhook channel. Tests
 * inject faults by setting its fields.
 */
final class SimulatedCluster {
  static final int GATHER_ROUNDS = 10;

  /** The largest outbox that {@code NotifyTables} stores. */
  private static final int MAX_STORED_BYTES = 512 << 10;

  record Received(ServerId from, Message message) {
    @Override
    public String toString() {
      return Stream.concat(
              message.opened().stream().map(alert -> "+" + alert.key()),
              message.ended().stream().map(alert -> "-" + alert.key()))
          .sorted()
          .collect(Collectors.joining(" "));
    }
  }

  private static final class Death extends RuntimeException {}

  final List<Server> servers = new ArrayList<>();
  final List<Channel> channels = new ArrayList<>(List.of(channel(Channel.Kind.WEBHOOK, false)));
  final List<Silence> silences = new ArrayList<>();
  final List<Alert> recorded = new ArrayList<>();
  final List<Received> received = new ArrayList<>();
  final Set<String> absent = new HashSet<>();
  final Set<String> inMaintenance = new HashSet<>();
  final Map<String, Outbox> stored = new HashMap<>();
  Instant now = Instant.parse("2026-11-02T03:00:00Z");
  Predicate<Alert> isRefused = alert -> false;
  boolean isSizeLimited;
  int heartbeats;
  int shares;
  private final Random random;

  SimulatedCluster(long seed) {
    random = new Random(seed);
    List.of("a", "b", "c").forEach(name -> servers.add(new Server(name)));
  }

  static Channel channel(Channel.Kind kind, boolean onlyCritical) {
    return channel("hook", kind, onlyCritical);
  }

  static Channel channel(String name, Channel.Kind kind, boolean onlyCritical) {
    return new Channel(
        name,
        Instant.EPOCH,
        kind,
        "",
        "",
        "",
        "Sandrift",
        onlyCritical,
        Channel.Format.JSON,
        60,
        null);
  }

  Server server(String name) {
    return servers.stream().filter(each -> each.id.value().equals(name)).findAny().orElseThrow();
  }

  Alert alert(AlertType type, String server) {
    return Alert.since(now, type, server, "trouble");
  }

  void open(AlertType type, String server) {
    recorded.add(alert(type, server));
  }

  void end(AlertType type) {
    recorded.removeIf(alert -> alert.is(type));
  }

  /** Every server runs a round every two seconds, in a random order. */
  void run(int seconds) {
    for (int i = 0; i < seconds; i += 2) {
      now = now.plusSeconds(2);
      List<Server> order = new ArrayList<>(servers);
      Collections.shuffle(order, random);
      order.forEach(Server::round);
    }
  }

  List<String> messages() {
    return received.stream().map(Received::toString).toList();
  }

  final class Server implements NotifierEnvironment {
    final ServerId id;
    final List<Alert> unrecorded = new ArrayList<>();
    Notifier notifier;
    Instant awaySince;
    boolean isUp = true;
    boolean isCut;
    boolean reachesChannel = true;
    boolean diesBeforeDelivery;
    boolean diesAfterDelivery;
    Runnable duringDelivery = () -> {};

    Server(String name) {
      id = new ServerId(name);
      restart();
    }

    void restart() {
      notifier = new Notifier(id, this, GATHER_ROUNDS, () -> now);
      isUp = true;
    }

    void round() {
      try {
        if (isUp) {
          notifier.runOnce();
        }
      } catch (Death death) {
        isUp = false;
      }
    }

    @Override
    public List<ServerId> servers() {
      return servers.stream()
          .map(each -> each.id)
          .filter(each -> !absent.contains(each.value()))
          .toList();
    }

    @Override
    public Optional<Instant> zookeeperAwaySince() {
      return Optional.ofNullable(awaySince);
    }

    @Override
    public List<Alert> openAlerts() {
      return Stream.concat(recorded.stream(), unrecorded.stream())
          .filter(alert -> alert.is(AlertType.SERVER_DOWN) || !absent.contains(alert.server()))
          .toList();
    }

    @Override
    public boolean isAbsent(String server) {
      return absent.contains(server) || inMaintenance.contains(server);
    }

    @Override
    public List<Channel> channels() {
      return channels;
    }

    @Override
    public List<Silence> silences() {
      return silences;
    }

    @Override
    public Map<String, Outbox> stored() {
      return stored;
    }

    @Override
    public void store(Map<String, Outbox> outboxes) {
      if (awaySince == null) {
        outboxes.forEach(
            (key, outbox) -> {
              if (!isSizeLimited || Json.bytes(outbox).length <= MAX_STORED_BYTES) {
                stored.merge(key, outbox, (old, next) -> old.merged(next, now.toEpochMilli()));
              }
            });
      }
    }

    @Override
    public Map<ServerId, NotifierStatus> share(
        List<ServerId> others, Map<String, Outbox> outboxes) {
      shares++;
      if (isSizeLimited && Json.bytes(outboxes).length > PeerCalls.MAX_BYTES) {
        throw new IllegalArgumentException("the call is too long");
      }
      return others.stream()
          .map(other -> server(other.value()))
          .filter(other -> other.isUp && !other.isCut && !isCut)
          .collect(Collectors.toMap(other -> other.id, other -> other.notifier.answer(outboxes)));
    }

    @Override
    public List<String> deliver(List<Delivery> deliveries) {
      if (diesBeforeDelivery) {
        throw new Death();
      }
      duringDelivery.run();
      if (!reachesChannel) {
        return Collections.nCopies(deliveries.size(), "refused");
      }
      for (Delivery delivery : deliveries) {
        if (delivery.message() == null) {
          heartbeats++;
        } else if (delivery.message().alerts().stream().anyMatch(isRefused)) {
          return List.of(Delivery.REFUSED + "400");
        } else {
          received.add(new Received(id, delivery.message()));
        }
      }
      if (diesAfterDelivery) {
        throw new Death();
      }
      return Collections.nCopies(deliveries.size(), "");
    }
  }
}
