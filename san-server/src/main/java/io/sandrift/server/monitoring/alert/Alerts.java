package io.sandrift.server.monitoring.alert;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Raises and clears alerts in the cluster's shared state in ZooKeeper, lists the open ones, and
 * copies alert and membership events to this server's audit log. Each server reports its own
 * problems. One server also reports the cluster's problems and the running servers.
 *
 * <p>The reports block on ZooKeeper, and may be repeated after a failure. For one thread, unless a
 * method says otherwise.
 */
public final class Alerts implements AutoCloseable {
  private static final Finding AWAY =
      new Finding(
          AlertType.ZOOKEEPER_AWAY,
          "ZooKeeper can't be reached, so the alerts of other servers may be out of date; check that it runs");

  /** A starved server that is absent for longer counts as down. */
  private static final Duration STARVED_ABSENCE = Duration.ofMinutes(5);

  private final ServerId self;
  private final CuratorFramework zookeeper;
  private final Membership membership;
  private final Supplier<Optional<Instant>> zookeeperAwaySince;
  private final Predicate<ServerId> isRemoved;
  private final Predicate<ServerId> isInMaintenance;
  private final AuditTrail trail;
  private final CheckedClock clock;
  private final AlertStateZnode znode;
  private final Map<String, AlertDebouncer> debounces = new HashMap<>();

  private final long begunUptime = BootClock.SYSTEM.uptimeMillis();

  /** The uptime at which this server saw each absent one leave. */
  private final Map<String, Long> absentSince = new ConcurrentHashMap<>();

  /** The ids of the events that the audit log has; null until it was read. */
  private @Nullable Set<String> copied;

  /** This server's alerts while ZooKeeper can't record them; otherwise null. */
  private volatile @Nullable List<Alert> unrecorded;

  private volatile Optional<Alert> starvation = Optional.empty();

  public Alerts(
      ServerId self,
      CuratorFramework zookeeper,
      Supplier<Optional<Instant>> zookeeperAwaySince,
      Membership membership,
      Predicate<ServerId> isRemoved,
      Predicate<ServerId> isInMaintenance,
      AuditTrail trail,
      CheckedClock clock) {
    this.self = self;
    this.zookeeper = zookeeper;
    this.membership = membership;
    this.zookeeperAwaySince = zookeeperAwaySince;
    this.isRemoved = isRemoved;
    this.isInMaintenance = isInMaintenance;
    this.trail = trail;
    this.clock = clock;
    this.znode = new AlertStateZnode(zookeeper);
  }

  /**
   * @param onNewEvents called on Curator's thread when {@link #copyEvents} has work; must not block
   */
  public void start(Runnable onNewEvents) {
    membership.addListener(
        new Membership.Listener() {
          @Override
          public void present(Member member) {
            absentSince.remove(member.id().value());
          }

          @Override
          public void gone(ServerId id) {
            absentSince.put(id.value(), BootClock.SYSTEM.uptimeMillis());
          }
        });
    znode.start(onNewEvents);
  }

  public CheckedClock clock() {
    return clock;
  }

  /**
   * The open alerts of the cluster and its running servers, critical ones first. On any thread;
   * doesn't block.
   */
  public List<Alert> open() {
    List<Alert> own = unrecorded;
    AlertState known = znode.known();
    AlertState state = own == null ? known : known.withAlerts(self.value(), own, clock.millis());
    long earliest = clock.earliest().toEpochMilli();
    List<Alert> all =
        Stream.of(
                zookeeperAwaySince
                    .get()
                    .filter(this::isOutage)
                    .map(Instant::toEpochMilli)
                    .map(since -> Alert.of(AWAY, "", since, since))
                    .stream(),
                state
                    .serversDown(clock.millis(), this::absentMillis)
                    .filter(
                        alert ->
                            isDown(alert.server()) && !state.isLongGone(alert.server(), earliest)),
                state.alerts().stream()
                    .filter(alert -> alert.server().isEmpty() || isRunning(alert.server())),
                starvation.stream()
                    .filter(
                        alert ->
                            state.alerts().stream().map(Alert::key).noneMatch(alert.key()::equals)))
            .flatMap(alerts -> alerts)
            .toList();
    return StarvedServers.withoutSymptoms(all);
  }

  /**
   * The servers that have just lost their registration while they were starved, and so may still
   * run. On any thread; doesn't block.
   */
  public Set<ServerId> lostWhileStarved() {
    return StarvedServers.in(znode.known().alerts()).ids().stream()
        .filter(id -> isDown(id.value()) && absentMillis(id.value()) < STARVED_ABSENCE.toMillis())
        .collect(Collectors.toSet());
  }

  /** Whether the server is down, or in maintenance. On any thread; doesn't block. */
  public boolean isAbsent(String server) {
    return isDown(server) || isInMaintenance.test(new ServerId(server));
  }

  private long absentMillis(String server) {
    return BootClock.SYSTEM.uptimeMillis() - absentSince.getOrDefault(server, begunUptime);
  }

  private boolean isDown(String server) {
    ServerId id = new ServerId(server);
    return !isRunning(server) && !isRemoved.test(id) && !isInMaintenance.test(id);
  }

  /** On any thread. */
  public Optional<Instant> zookeeperAwaySince() {
    return zookeeperAwaySince.get();
  }

  /**
   * Returns the servers that ran at some time since the given time, and don't run now, each with
   * the time at which it left. On any thread; doesn't block.
   */
  public SortedMap<String, Instant> goneSince(Instant since) {
    SortedMap<String, Instant> gone = new TreeMap<>();
    znode
        .known()
        .servers()
        .forEach(
            (server, presence) -> {
              boolean isUnrecorded = presence.state() == AlertState.State.RUNNING;
              if (!isRunning(server)
                  && (isUnrecorded || presence.sinceMillis() >= since.toEpochMilli())) {
                gone.put(
                    server,
                    isUnrecorded ? clock.instant() : Instant.ofEpochMilli(presence.sinceMillis()));
              }
            });
    return gone;
  }

  /**
   * When this server last left the cluster; now if no other server has recorded that. Call it
   * before this server joins. Waits for ZooKeeper.
   */
  public Instant lastRan() {
    AlertState.Presence presence = znode.read().servers().get(self.value());
    return presence == null || presence.state() == AlertState.State.RUNNING
        ? clock.instant()
        : Instant.ofEpochMilli(presence.sinceMillis());
  }

  private boolean isRunning(String server) {
    return membership.find(new ServerId(server)).isPresent();
  }

  /**
   * Makes this server's starvation visible locally at once, since a starved server is slow to
   * record it in ZooKeeper. On any thread; doesn't block.
   */
  public void noteStarvation(Optional<Finding> finding) {
    long now = clock.millis();
    starvation = finding.map(its -> Alert.of(its, self.value(), now, now));
  }

  /** Reports all current problems of this server. */
  public void reportOwn(List<Finding> findings) throws Exception {
    report(self.value(), findings);
    unrecorded = null;
  }

  /** Notes all current problems of this server in memory, while ZooKeeper is unreachable. */
  public void noteOwn(List<Finding> findings) {
    String server = self.value();
    unrecorded =
        debounces
            .computeIfAbsent(server, AlertDebouncer::new)
            .next(openAt(server, znode.known()), findings, clock.millis());
  }

  private List<Alert> openAt(String server, AlertState recorded) {
    List<Alert> own = unrecorded;
    return own != null && server.equals(self.value()) ? own : recorded.alertsOf(server);
  }

  /** Reports all current problems of the cluster. */
  public void reportCluster(List<Finding> findings) throws Exception {
    report("", findings);
  }

  private void report(String server, List<Finding> findings) throws Exception {
    long now = clock.millis();
    AlertDebouncer debounce = debounces.computeIfAbsent(server, AlertDebouncer::new);
    znode.change(
        old -> old.withAlerts(server, debounce.next(openAt(server, old), findings, now), now));
  }

  /** Reports the servers that have joined or left. */
  public void reportMembers() throws Exception {
    znode.change(
        old -> {
          List<Member> members = membership.members();
          AlertState next =
              old.withMembers(members, clock.millis()).forgetting(clock.earliest().toEpochMilli());
          return next.equals(old) || areRegistered(members) ? next : old;
        });
  }

  /** After a pause or a reconnect, this server's list may be behind ZooKeeper's. */
  private boolean areRegistered(List<Member> members) {
    return Set.copyOf(Znodes.children(zookeeper, Membership.SERVERS))
        .equals(members.stream().map(member -> member.id().value()).collect(Collectors.toSet()));
  }

  /**
   * Whether ZooKeeper has been unreachable for longer than a leader election or a member's restart
   * takes. On any thread.
   */
  public boolean isOutage(Instant awaySince) {
    return Duration.between(awaySince, clock.instant())
            .abs()
            .compareTo(AlertType.ZOOKEEPER_AWAY.delay)
        >= 0;
  }

  /** Reports that ZooKeeper was unavailable until now. */
  public void reportOutage(Instant since) throws Exception {
    znode.change(old -> old.withOutage(self.value(), since.toEpochMilli(), clock.millis()));
  }

  /** Reports that this server stops, so that it doesn't count as lost. On any thread. */
  public void reportStop(Member member) throws Exception {
    znode.change(old -> old.withStopped(member, clock.latest().toEpochMilli()));
  }

  /** Copies new events to the audit log. May be called on a thread of its own. */
  public void copyEvents() {
    Set<String> before =
        copied != null
            ? copied
            : ids(
                trail.newest(
                    AuditQuery.newest(
                        3 * AlertState.EVENTS_KEPT, AuditKind.SERVER, AuditKind.ALERT)));
    List<JsonNode> events = znode.known().events();
    events.stream()
        .filter(event -> !before.contains(event.path("id").asText()))
        .forEach(trail::record);
    copied = ids(events);
  }

  private static Set<String> ids(List<JsonNode> events) {
    return events.stream().map(event -> event.path("id").asText()).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    znode.close();
  }
}
