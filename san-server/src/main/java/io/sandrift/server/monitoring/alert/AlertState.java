package io.sandrift.server.monitoring.alert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.Member;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.volume.redundancy.RedundancyMessages;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The cluster-wide monitoring record that is stored in ZooKeeper: which servers are running, the
 * open alerts, and the latest events.
 *
 * <p>It is immutable and does no I/O. Changes are idempotent, so each event is recorded once,
 * however many servers report it.
 *
 * @param events entries for the audit log, the oldest first
 */
record AlertState(Map<String, Presence> servers, List<Alert> alerts, List<JsonNode> events) {
  static final AlertState EMPTY = new AlertState(Map.of(), List.of(), List.of());

  /** How many events a returning server can catch up on, besides those of the last change. */
  static final int EVENTS_KEPT = 100;

  /** The servers that left first are forgotten beyond this. */
  static final int MAX_LONG_GONE = 500;

  private static final Duration LONG_GONE_AFTER = Duration.ofDays(31);

  enum State {
    RUNNING,
    STOPPED,
    LOST
  }

  /**
   * @param startedMillis tells a server's processes apart
   */
  record Presence(State state, long startedMillis, long sinceMillis) {}

  AlertState {
    servers = Map.copyOf(servers);
    alerts =
        alerts.stream()
            .sorted(
                Comparator.comparing(Alert::severity)
                    .thenComparing(Alert::name)
                    .thenComparing(Alert::server))
            .toList();
    events = List.copyOf(events);
  }

  /** Sets the complete list of registered servers. */
  AlertState withMembers(List<Member> members, long now) {
    Map<String, Presence> next = new HashMap<>();
    List<JsonNode> newEvents = new ArrayList<>();
    members.forEach(member -> next.put(member.id().value(), present(member, now, newEvents)));
    servers.forEach(
        (id, was) -> {
          if (!next.containsKey(id) && was.state() == State.RUNNING) {
            next.put(id, new Presence(State.LOST, was.startedMillis(), now));
            newEvents.add(
                serverEvent(now, id, "lost", "was lost: it left the cluster without notice"));
          } else {
            next.putIfAbsent(id, was);
          }
        });
    return with(next, alerts, newEvents);
  }

  /**
   * Drops the alerts of the servers that have been down for a long time. Their departures stay,
   * because a search of the audit log must name the servers whose entries it lacks.
   */
  AlertState forgetting(long now) {
    Map<String, Presence> next = new HashMap<>(servers);
    servers.entrySet().stream()
        .filter(each -> isLongGone(each.getKey(), now))
        .sorted(Comparator.comparingLong(each -> -each.getValue().sinceMillis()))
        .skip(MAX_LONG_GONE)
        .forEach(each -> next.remove(each.getKey()));
    return with(
        next,
        alerts.stream()
            .filter(alert -> alert.server().isEmpty() || !isLongGone(alert.server(), now))
            .toList(),
        List.of());
  }

  /** Whether a server is unknown, or has been down for so long that it raises no alert. */
  boolean isLongGone(String server, long now) {
    Presence was = servers.get(server);
    return was == null
        || (was.state() != State.RUNNING && now - was.sinceMillis() >= LONG_GONE_AFTER.toMillis());
  }

  private Presence present(Member member, long now, List<JsonNode> newEvents) {
    String id = member.id().value();
    long started = member.started().toEpochMilli();
    String version = " (version " + member.version() + ")";
    Presence was = servers.get(id);
    if (was == null) {
      newEvents.add(serverEvent(started, id, "joined", "started" + version));
    } else if (was.startedMillis() == started && was.state() != State.LOST) {
      return was;
    } else if (was.state() == State.RUNNING) {
      newEvents.add(
          serverEvent(
              now - 1,
              id,
              "lost",
              "was lost: it ended without notice, some time before this restart"));
      newEvents.add(serverEvent(now, id, "returned", "returned" + version));
    } else {
      String away = Words.rounded(Duration.ofMillis(Math.max(0, now - was.sinceMillis())));
      newEvents.add(
          serverEvent(
              now,
              id,
              "returned",
              "returned after "
                  + away
                  + (was.startedMillis() == started ? ", without a restart" : version)));
    }
    return new Presence(State.RUNNING, started, now);
  }

  /** Records that a server is stopping. */
  AlertState withStopped(Member member, long now) {
    String id = member.id().value();
    List<JsonNode> newEvents = new ArrayList<>();
    Presence was = present(member, now - 1, newEvents);
    if (was.state() == State.STOPPED) {
      return this;
    }
    Map<String, Presence> next = new HashMap<>(servers);
    next.put(id, new Presence(State.STOPPED, was.startedMillis(), now));
    newEvents.add(serverEvent(now, id, "stopped", "was stopped"));
    return with(next, alerts, newEvents);
  }

  /** Sets all open alerts of a server, or of the cluster if the server's name is empty. */
  AlertState withAlerts(String server, List<Alert> open, long now) {
    List<Alert> before = alertsOf(server);
    List<JsonNode> newEvents = new ArrayList<>();
    without(before, open).forEach(alert -> newEvents.add(alert.cleared(now)));
    without(open, before).forEach(alert -> newEvents.add(alert.raised()));
    List<Alert> next = new ArrayList<>(alerts);
    next.removeAll(before);
    next.addAll(open);
    return with(servers, next, newEvents);
  }

  /**
   * Records a ZooKeeper outage, which is possible only afterwards. Only the first server's report
   * counts.
   */
  AlertState withOutage(String server, long since, long now) {
    Alert outage =
        Alert.of(
            new Finding(
                AlertType.ZOOKEEPER_AWAY,
                "ZooKeeper could not be reached, as reported by server " + server),
            "",
            since,
            now);
    boolean isKnown =
        events.stream()
            .anyMatch(
                event ->
                    event.path("target").asText().equals(outage.name())
                        && AuditJson.at(event).toEpochMilli() >= since);
    return isKnown ? this : with(servers, alerts, List.of(outage.raised(), outage.cleared(now)));
  }

  /**
   * An alert for each server that has been stopped or lost for a while.
   *
   * @param absentMillis how long a server has been absent by the caller's uptime; the recorded time
   *     may come from a wrong clock
   */
  Stream<Alert> serversDown(long now, ToLongFunction<String> absentMillis) {
    return new TreeMap<>(servers)
        .entrySet().stream()
            .filter(each -> each.getValue().state() != State.RUNNING)
            .filter(
                each ->
                    Math.max(
                            now - each.getValue().sinceMillis(),
                            absentMillis.applyAsLong(each.getKey()))
                        >= AlertType.SERVER_DOWN.delay.toMillis())
            .map(
                each ->
                    Alert.since(
                        Instant.ofEpochMilli(
                            each.getValue().sinceMillis() <= now
                                ? each.getValue().sinceMillis()
                                : now - absentMillis.applyAsLong(each.getKey())),
                        AlertType.SERVER_DOWN,
                        each.getKey(),
                        "server %s %s; start it, or %s"
                            .formatted(
                                each.getKey(),
                                each.getValue().state() == State.LOST ? "is down" : "was stopped",
                                RedundancyMessages.ifServerIsLost("it"))));
  }

  /**
   * This state if it fits, and otherwise one with shorter summaries and lists of volumes. It keeps
   * every alert and event.
   */
  AlertState shortenedUntil(Predicate<AlertState> fits) {
    AlertState state = this;
    for (int characters = 512; characters >= 32 && !fits.test(state); characters /= 2) {
      state = shortened(characters, characters / 64);
    }
    return state;
  }

  private AlertState shortened(int characters, int volumes) {
    return new AlertState(
        servers,
        alerts.stream().map(alert -> alert.shortened(characters, volumes)).toList(),
        events.stream().map(event -> shortened(event, characters, volumes)).toList());
  }

  private static JsonNode shortened(JsonNode event, int characters, int volumes) {
    ObjectNode copy = event.deepCopy();
    copy.put("summary", Words.shortened(event.path("summary").asText(), characters));
    if (copy.get("volumes") instanceof ArrayNode names) {
      while (names.size() > volumes) {
        names.remove(volumes);
      }
    }
    return copy;
  }

  List<Alert> alertsOf(String server) {
    return alerts.stream().filter(alert -> alert.server().equals(server)).toList();
  }

  static ObjectNode event(
      AuditKind kind, long atMillis, String server, String action, String target, String summary) {
    return AuditJson.event(kind, Instant.ofEpochMilli(atMillis), server, action, target, summary)
        .put("id", String.join("/", Long.toString(atMillis), server, action, target));
  }

  private static JsonNode serverEvent(long atMillis, String id, String action, String words) {
    return event(
        AuditKind.SERVER, atMillis, id, "server " + action, id, "server " + id + " " + words);
  }

  private static Stream<Alert> without(List<Alert> these, List<Alert> others) {
    return these.stream()
        .filter(alert -> others.stream().noneMatch(other -> other.name().equals(alert.name())));
  }

  private AlertState with(
      Map<String, Presence> nextServers, List<Alert> nextAlerts, List<JsonNode> newEvents) {
    int dropped = newEvents.isEmpty() ? 0 : Math.max(0, events.size() - EVENTS_KEPT);
    return new AlertState(
        nextServers,
        nextAlerts,
        Stream.concat(events.stream().skip(dropped), newEvents.stream()).toList());
  }
}
