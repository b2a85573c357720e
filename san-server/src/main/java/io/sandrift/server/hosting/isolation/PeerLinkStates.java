package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the state of this server's links to the other servers, from the results of pings. A link
 * is down if the pings of either end go unanswered. Times are in milliseconds, and the caller
 * advances the clock. Does no I/O; for one thread.
 */
final class PeerLinkStates {
  /**
   * The maximum number of pings in a round. In a larger cluster, the servers are pinged in
   * rotation.
   */
  static final int MAX_PINGS = 8;

  private static final long SUSPICIOUS = 300;

  /**
   * The silence after which a link is certainly down. A server that starts or resumes is silent for
   * less.
   */
  private static final long CONFIRMED = 2000;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * The answer to a ping.
   *
   * @param isReady whether ZooKeeper has just answered the server, and the server can reach
   *     everyone on its side. A ping from a server that suspects a split makes it query ZooKeeper
   */
  record Reply(boolean missesCaller, boolean lacksZooKeeper, boolean isReady) {}

  private static final class Link {
    long pingedAt = Long.MIN_VALUE;
    long silentSince = NEVER;
    long missesUsSince = NEVER;
    long readySince = NEVER;
    long lacksSince = NEVER;
    long hasSince = NEVER;
    boolean isClosed;
    boolean passesSmallFrames;
    @Nullable Reply last;
  }

  private final Map<ServerId, Link> links = new TreeMap<>();
  private long now;

  void advance(long millis, Set<ServerId> others) {
    now += millis;
    links.keySet().retainAll(others);
    others.forEach(server -> links.computeIfAbsent(server, first -> new Link()));
  }

  /**
   * Discounts most of the time that has just passed from the silence of servers that are short of
   * CPU time, or of all servers if this one is. The same applies to a server's report that it can't
   * reach this one: only its next reply can withdraw the report, and that reply is just as late.
   */
  void discount(long millis, ToIntFunction<ServerId> stretch) {
    links.forEach(
        (server, link) -> {
          long excused = millis - millis / stretch.applyAsInt(server);
          link.silentSince = postponed(link.silentSince, excused);
          link.missesUsSince = postponed(link.missesUsSince, excused);
        });
  }

  private long postponed(long since, long millis) {
    return since == NEVER ? NEVER : Math.min(now, since + millis);
  }

  void forget() {
    links.replaceAll((server, link) -> new Link());
  }

  /** Chooses the servers to ping in a round. At least half of the pings go to links that work. */
  List<ServerId> nextPings() {
    List<ServerId> inTurn =
        links.keySet().stream()
            .sorted(Comparator.comparingLong(server -> of(server).pingedAt))
            .toList();
    List<ServerId> suspects = inTurn.stream().filter(this::isDown).limit(MAX_PINGS / 2).toList();
    List<ServerId> chosen =
        Stream.of(suspects.stream(), inTurn.stream().filter(each -> !isDown(each)), inTurn.stream())
            .flatMap(servers -> servers)
            .distinct()
            .limit(MAX_PINGS)
            .toList();
    chosen.forEach(this::pinged);
    return chosen;
  }

  void pinged(ServerId server) {
    Link link = of(server);
    link.pingedAt = now;
    link.silentSince = Math.min(link.silentSince, now);
  }

  void answered(ServerId server, Reply reply) {
    Link link = of(server);
    link.last = reply;
    link.silentSince = NEVER;
    link.missesUsSince = reply.missesCaller() ? Math.min(link.missesUsSince, now) : NEVER;
    link.readySince = reply.isReady() ? Math.min(link.readySince, now) : NEVER;
    link.lacksSince = reply.lacksZooKeeper() ? Math.min(link.lacksSince, now) : NEVER;
    link.hasSince = reply.lacksZooKeeper() ? NEVER : Math.min(link.hasSince, now);
    link.isClosed = false;
    link.passesSmallFrames = false;
  }

  /** A ping that fails at once has met a closed port, as that of a process that was killed. */
  void failed(ServerId server) {
    Link link = of(server);
    link.isClosed |= link.silentSince != NEVER && now - link.silentSince < SUSPICIOUS;
  }

  void smallPingEnded(ServerId server, boolean isAnswered) {
    of(server).passesSmallFrames = isAnswered && isDown(server);
  }

  boolean awaitsAnswer(ServerId server) {
    return of(server).silentSince != NEVER;
  }

  /** Whether the last ping was answered, by a server that gets its own answers too. */
  boolean works(ServerId server) {
    return of(server).last != null && !awaitsAnswer(server) && of(server).missesUsSince == NEVER;
  }

  boolean isDown(ServerId server) {
    return isSilent(server) || of(server).missesUsSince != NEVER;
  }

  /** Whether this server's own pings go unanswered. */
  boolean isSilent(ServerId server) {
    return isClosed(server) || now - of(server).silentSince >= SUSPICIOUS;
  }

  boolean isConfirmedDown(ServerId server) {
    return downFor(List.of(server)) >= CONFIRMED;
  }

  boolean isClosed(ServerId server) {
    return of(server).isClosed;
  }

  boolean passesSmallFrames(ServerId server) {
    return of(server).passesSmallFrames;
  }

  /**
   * Whether all of the server's replies for the given time have said that it can't reach ZooKeeper.
   */
  boolean lacksZooKeeper(ServerId server, long millis) {
    return of(server).lacksSince <= now - millis;
  }

  boolean hasZooKeeper(ServerId server, long millis) {
    return !isDown(server) && of(server).hasSince <= now - millis;
  }

  /** Whether all of the server's replies for the given time have said that it is ready. */
  boolean isReady(ServerId server, long millis) {
    return !isDown(server) && of(server).readySince <= now - millis;
  }

  /** Whether the server was pinged in the last second, and its link isn't down. */
  boolean isHeard(ServerId server) {
    return of(server).pingedAt > now - 1000 && !isDown(server);
  }

  /** The longest time for which one of these links has had no answer. */
  long downFor(Collection<ServerId> servers) {
    return servers.stream()
        .map(this::of)
        .mapToLong(link -> now - Math.min(now, Math.min(link.silentSince, link.missesUsSince)))
        .max()
        .orElse(0);
  }

  Set<ServerId> where(Predicate<ServerId> isWanted) {
    return links.keySet().stream().filter(isWanted).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Nothing is remembered of a server that isn't registered. */
  private Link of(ServerId server) {
    Link link = links.get(server);
    return link == null ? new Link() : link;
  }
}
