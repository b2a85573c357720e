package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.SplitRule.SplitStatus;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Simulates a cluster of servers that run the real {@link SplitRule}, in virtual time. Each server
 * is named by a letter, and {@code w} is the witness. A server sees ZooKeeper's data one tick late.
 * Replication is only modelled: a primary, or a replica that takes over, asks to remove the members
 * that it hasn't reached for a second, or that yield to it.
 */
final class SplitCluster {
  static final ServerId WITNESS = new ServerId("w");

  private static final long ROUND = IsolationRule.ROUND.toMillis();
  private static final long SESSION = 10_000;
  private static final long REMOVAL_DUE = 1000;

  final class Server implements SplitRule.Facts {
    final ServerId id;
    final SplitRule rule;
    final long phase = SplitRule.TICK * random.nextInt(4);
    SplitStatus standing = SplitStatus.WHOLE;
    boolean isRunning = true;
    boolean isKilled;
    boolean hasNarrowPort;
    int mostPings;

    /** When it finds ZooKeeper again. */
    long searchesUntil;

    private long contactAt;
    private long provedAt = -SESSION;
    private long unansweredSince = Long.MAX_VALUE;
    private Set<ServerId> seenServers;
    private SplitVerdict seenSides = SplitVerdict.ONE;
    private Map<VolumeId, List<PartitionState>> seenVolumes = Map.of();

    Server(ServerId id, Set<ServerId> all) {
      this.id = id;
      this.seenServers = all;
      this.rule = new SplitRule(id, this);
    }

    boolean reachesZooKeeper() {
      return isRunning && now >= searchesUntil && nearZooKeeper.contains(id);
    }

    void askZooKeeper() {
      provedAt = reachesZooKeeper() ? now : provedAt;
      unansweredSince = Math.min(unansweredSince, now);
    }

    /** Unless it asks, a server notices the loss only after two thirds of its session. */
    @Override
    public boolean hasZooKeeper() {
      return now - unansweredSince <= 2 * ROUND && now - contactAt < SESSION * 2 / 3;
    }

    @Override
    public Set<ServerId> servers() {
      return seenServers;
    }

    @Override
    public SplitVerdict sides() {
      return seenSides;
    }

    @Override
    public Map<VolumeId, List<PartitionState>> volumes() {
      return seenVolumes;
    }

    @Override
    public boolean isInPreferredZone(ServerId server) {
      return preferred.contains(server);
    }

    @Override
    public boolean hasNarrowPort() {
      return hasNarrowPort;
    }
  }

  final Map<ServerId, Server> servers = new TreeMap<>();
  final Map<VolumeId, List<PartitionState>> volumes = new LinkedHashMap<>();
  Set<ServerId> preferred = Set.of();
  SplitVerdict sides = SplitVerdict.ONE;

  /** Null if ZooKeeper runs only on the witness. Otherwise all machines vote. */
  ServerId leader;

  long now;

  private final Random random;
  private final Set<List<ServerId>> blocked = new HashSet<>();
  private final Set<ServerId> nearZooKeeper = new HashSet<>();
  private long changedAt;

  SplitCluster(String letters, long seed) {
    random = new Random(seed);
    Set<ServerId> all = Set.copyOf(ids(letters));
    ids(letters).forEach(id -> servers.put(id, new Server(id, all)));
    nearZooKeeper.addAll(all);
  }

  static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }

  Server server(String letter) {
    return servers.get(new ServerId(letter));
  }

  /** Takes each partition's set, as in "ac bd". */
  VolumeId addVolume(String sets) {
    VolumeId id = new VolumeId(new UUID(0, volumes.size()));
    volumes.put(id, Stream.of(sets.split(" ")).map(set -> PartitionState.first(ids(set))).toList());
    return id;
  }

  String sets(VolumeId volume) {
    return String.join(
        " ",
        volumes.get(volume).stream()
            .map(entry -> String.join("", entry.inSync().stream().map(ServerId::value).toList()))
            .toList());
  }

  void cut(String some, String others) {
    block(some, others);
    block(others, some);
  }

  /** These can't call those. */
  void block(String callers, String called) {
    ids(callers).forEach(from -> ids(called).forEach(to -> blocked.add(List.of(from, to))));
    followNetwork();
  }

  void stop(String letters, boolean isKilled) {
    for (ServerId id : ids(letters)) {
      servers.get(id).isRunning = false;
      servers.get(id).isKilled = isKilled;
    }
    followNetwork();
  }

  void repair() {
    blocked.clear();
    servers.values().forEach(server -> server.isRunning = true);
    followNetwork();
  }

  boolean isLinked(ServerId one, ServerId other) {
    return calls(one, other) && calls(other, one);
  }

  private boolean calls(ServerId from, ServerId to) {
    return from.equals(to)
        || (!blocked.contains(List.of(from, to))
            && (to.equals(WITNESS) || servers.get(to).isRunning));
  }

  /** A server has ZooKeeper if it reaches a machine that follows a leader with a majority. */
  private void followNetwork() {
    changedAt = now;
    List<ServerId> voters = new ArrayList<>(List.of(WITNESS));
    if (leader != null) {
      voters.addAll(servers.keySet());
    }
    List<ServerId> following =
        Stream.concat(Stream.ofNullable(leader), voters.stream())
            .map(first -> voters.stream().filter(each -> isLinked(first, each)).toList())
            .filter(quorum -> 2 * quorum.size() > voters.size())
            .findFirst()
            .orElse(List.of());
    nearZooKeeper.clear();
    for (Server server : servers.values()) {
      if (following.stream().anyMatch(member -> isLinked(server.id, member))) {
        nearZooKeeper.add(server.id);
      }
      if (leader != null && !isLinked(server.id, leader)) {
        server.searchesUntil = now + 2000 + random.nextInt(3000);
      }
    }
  }

  void run(long millis) {
    for (long end = now + millis; now < end; ) {
      now += SplitRule.TICK;
      List<Server> running = new ArrayList<>(servers.values());
      running.removeIf(server -> !server.isRunning);
      Collections.shuffle(running, random);
      readZooKeeper(running);
      running.forEach(this::tick);
    }
  }

  private void readZooKeeper(List<Server> running) {
    List<Server> connected = running.stream().filter(Server::reachesZooKeeper).toList();
    connected.forEach(server -> server.contactAt = now);
    Set<ServerId> registered = new HashSet<>(servers.keySet());
    registered.removeIf(id -> now - servers.get(id).contactAt > SESSION);
    Map<VolumeId, List<PartitionState>> maps = new HashMap<>(volumes);
    for (Server server : connected) {
      server.unansweredSince = Long.MAX_VALUE;
      server.seenServers = registered;
      server.seenSides = sides;
      server.seenVolumes = maps;
    }
  }

  private void tick(Server server) {
    server.rule.advance(SplitRule.TICK);
    if (server.reachesZooKeeper()) {
      sides = server.rule.proposal().orElse(UnaryOperator.identity()).apply(sides);
    }
    if (now % ROUND == server.phase) {
      server.standing = server.rule.standing();
      List<ServerId> pinged = server.rule.links.nextPings();
      if (server.rule.isTroubled()) {
        server.askZooKeeper();
      }
      server.mostPings = Math.max(server.mostPings, pinged.size());
      pinged.forEach(other -> ping(server, servers.get(other)));
    }
    if (server.reachesZooKeeper() && now >= changedAt + REMOVAL_DUE) {
      volumes.replaceAll(
          (id, entries) -> entries.stream().map(entry -> replicate(server, id, entry)).toList());
    }
  }

  private void ping(Server from, Server to) {
    if (calls(from.id, to.id)) {
      boolean isReady = to.rule.isSettled() && now - to.provedAt < 2 * ROUND;
      from.rule.links.answered(
          to.id,
          new PeerLinkStates.Reply(to.rule.links.isSilent(from.id), !to.hasZooKeeper(), isReady));
      if (from.rule.isTroubled()) {
        to.askZooKeeper();
      }
    } else if (!to.isRunning && to.isKilled) {
      from.rule.links.failed(to.id);
    }
  }

  private PartitionState replicate(Server server, VolumeId volume, PartitionState entry) {
    if (!entry.inSync().contains(server.id)) {
      return entry;
    }
    Set<ServerId> leaving = new HashSet<>();
    for (ServerId member : entry.inSync()) {
      if (!calls(server.id, member)
          || servers.get(member).standing.yields(member, server.id, volume)) {
        if (!server.rule.links.awaitsAnswer(member)) {
          server.rule.links.pinged(member);
          ping(server, servers.get(member));
        }
        leaving.add(member);
      }
    }
    List<PartitionState> seen = server.seenVolumes.get(volume);
    return !leaving.isEmpty()
            && (entry.primary().equals(server.id)
                || leaving.contains(entry.primary())
                || servers.get(entry.primary()).rule.betterPrimaries().contains(server.id))
            && leaving.stream().allMatch(each -> server.rule.mayRemove(each, seen))
        ? entry.without(leaving)
        : entry;
  }

  /** Whether a host's commands end at this server: all sets work, and it reaches their members. */
  boolean works(Server server, VolumeId volume) {
    return server.isRunning
        && volumes.get(volume).stream()
            .allMatch(
                entry ->
                    isSide(Stream.concat(Stream.of(server.id), entry.inSync().stream()).toList()));
  }

  /** The servers at which a host can log in, and work. */
  Set<String> serving(VolumeId volume) {
    Set<String> found = new TreeSet<>();
    for (Server server : servers.values()) {
      if (server.reachesZooKeeper()
          && works(server, volume)
          && !server.standing.givenUp().contains(volume)) {
        found.add(server.id.value());
      }
    }
    return found;
  }

  Set<String> aside() {
    Set<String> found = new TreeSet<>();
    servers.values().stream()
        .filter(server -> server.standing.isAside())
        .forEach(server -> found.add(server.id.value()));
    return found;
  }

  boolean isSide(List<ServerId> members) {
    return members.stream().allMatch(one -> members.stream().allMatch(each -> isLinked(one, each)));
  }
}
