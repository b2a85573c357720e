package io.sandrift.server.hosting.isolation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.SplitRule.Standing;
import io.sandrift.server.net.path.PathFault;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.Splits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the servers that this one is split from, for {@link SplitRule}. It pings all others, with
 * frames as large as those of data. If one is silent, it asks a witness to carry a message there
 * and the answer back. The witness is a third server, or for a pair ZooKeeper.
 *
 * <pre>
 *   this server ──RELAY──▶ witness ──REPORT──▶ silent server
 * </pre>
 *
 * <p>Pings and reports are answered by the same thread, so a server that only hangs is never taken
 * for split. Servers of earlier versions carry no reports. Safe for all threads; never blocks.
 */
public final class SplitWatch implements Splits {

  private static final Duration PING_LIMIT = Duration.ofSeconds(2);
  private static final Duration REPORT_LIMIT = Duration.ofSeconds(1);

  /** How long a failover may wait to hear from a witness. */
  private static final Duration INQUIRY_LIMIT = Duration.ofMillis(400);

  /** How long a pair waits for ZooKeeper to take a question. No failover works without it. */
  private static final Duration OUTAGE_LIMIT = Duration.ofMinutes(1);

  /** Longer than a takeover. */
  private static final Duration HEAD_START = Duration.ofMillis(2500);

  /** A server that answers a ping within this time needs no witness. */
  private static final Duration PROMPT_ANSWER = Duration.ofMillis(100);

  /** Copies behind a link that flaps then catch up, since the data lack a copy meanwhile. */
  private static final Duration LONGEST_STAY_OUT = Duration.ofMinutes(2);

  private static final int WITNESSES = 2;
  private static final int RECONNECTING_ROUNDS = 25;
  private static final int REREADING_ROUNDS = 5;

  /** A server that has stepped aside waits for so many head starts, as the other is sure to run. */
  private static final int HEAD_STARTS = 4;

  /** Fills a jumbo frame. */
  private static final byte[] PADDING = new byte[9216];

  /** A split is confirmed if a server stays silent while it answers so many inquiries. */
  private static final int CONFIRMING_REPORTS = 3;

  /**
   * @param server for RELAY the receiver, for REPORT the sender
   * @param standing the sender's
   */
  record Word(String server, Standing standing, boolean isConfirmed) {}

  private static final Topic<Word, Standing> RELAY =
      Topic.json("isolation.relay", Word.class, Standing.class);
  private static final Topic<Word, Standing> REPORT =
      Topic.json("isolation.report", Word.class, Standing.class);

  /** The witness of two servers that have no third. */
  interface Relay {

    void serve(PeerRpc.Handler<Word, Standing> handler);

    /**
     * @param onSent runs once the other server could read the word
     */
    CompletableFuture<Standing> ask(Word word, Duration limit, Runnable onSent);
  }

  /** The time from a ping to the next answer. */
  private static final class Silence {
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    final CompletableFuture<Void> pingFailed = new CompletableFuture<>();

    /** Whether it is older than a round. */
    boolean isSuspicious;

    /** How many inquiries the silent server has answered. */
    int reports;

    /** Whether this server has begun to remove the silent one. */
    boolean hasGoneOn;

    /** Whether the last ping without padding was answered. */
    volatile boolean passesSmallFrames;

    boolean isConfirmed() {
      return reports >= CONFIRMING_REPORTS && pingFailed.isDone();
    }

    /** Completes when the first inquiry through witnesses has ended. */
    @Nullable CompletableFuture<Void> inquiry;
  }

  private final ServerId self;
  private final Supplier<Set<ServerId>> servers;
  private final PeerRpc peers;
  private final PeerRpc largeFrames;
  private final Relay relay;
  private final BooleanSupplier flaps;
  private final IntSupplier narrowed;
  private final BooleanSupplier hasZooKeeper;

  /** Guarded by this, like the next three fields. */
  private final SplitRule rule;

  private final Map<ServerId, Silence> silences = new HashMap<>();
  private long roundsWithZooKeeper = REREADING_ROUNDS;
  private long roundsWithoutZooKeeper;
  private volatile boolean isAside;
  private volatile boolean staysOut;
  private volatile long wasInNanos = System.nanoTime();
  private volatile boolean isBehindInPair;
  private volatile Set<ServerId> yieldedTo = Set.of();

  /**
   * @param servers that are registered
   * @param flaps whether a link between this server and another keeps going down
   * @param narrowed how many hosts have stopped getting its large frames
   */
  public SplitWatch(
      ServerId self,
      Supplier<Set<ServerId>> servers,
      PeerCalls calls,
      Relay relay,
      BooleanSupplier hasZooKeeper,
      BooleanSupplier flaps,
      IntSupplier narrowed) {
    this.self = self;
    this.servers = servers;
    this.peers = new PeerRpc(calls);
    this.largeFrames = peers.withLargeFrames();
    this.relay = relay;
    this.flaps = flaps;
    this.narrowed = narrowed;
    this.hasZooKeeper = hasZooKeeper;
    this.rule = new SplitRule(self);
  }

  /** Answers other servers from now on. */
  void answer() {
    peers.serve(
        RELAY,
        (from, word) ->
            peers.ask(
                new ServerId(word.server()),
                REPORT,
                new Word(from.value(), word.standing(), word.isConfirmed()),
                REPORT_LIMIT));
    peers.serve(
        REPORT,
        (witness, word) ->
            completedFuture(
                reported(new ServerId(word.server()), word.standing(), word.isConfirmed())));
    // A call to itself runs on the thread that answers pings.
    relay.serve(
        (from, word) ->
            peers.ask(
                self,
                REPORT,
                new Word(from.value(), word.standing(), word.isConfirmed()),
                REPORT_LIMIT));
  }

  /**
   * Notes how this server's copies stand, before a round. Behind a link that flaps, copies that
   * have left their sets stay out: each return would stop the hosts once more.
   *
   * @param isBehind see {@link Isolation#isBehind}
   * @param isSpare see {@link Isolation#isSpare}
   */
  void noteCopies(BooleanSupplier isBehind, BooleanSupplier isSpare) {
    // Both of a pair see the link flap, and both may lose ZooKeeper.
    boolean mayBeBehind = countRoundWithOldMaps() && !isPair();
    boolean isOut = flaps.getAsBoolean() && (mayBeBehind || isBehind.getAsBoolean());
    if (!isOut) {
      wasInNanos = System.nanoTime();
    }
    staysOut =
        isOut
            && System.nanoTime() - wasInNanos < LONGEST_STAY_OUT.toNanos()
            && isSpare.getAsBoolean();
    isBehindInPair = isPair() && isBehind.getAsBoolean();
    renewStanding();
  }

  /**
   * Returns whether the partition maps may be old. After a flap, the other servers are back seconds
   * before ZooKeeper is. During a longer outage this server serves on, since nobody could take
   * over.
   */
  private synchronized boolean countRoundWithOldMaps() {
    boolean isConnected = hasZooKeeper.getAsBoolean();
    roundsWithZooKeeper = isConnected ? roundsWithZooKeeper + 1 : 0;
    roundsWithoutZooKeeper = isConnected ? 0 : roundsWithoutZooKeeper + 1;
    return roundsWithZooKeeper <= REREADING_ROUNDS && roundsWithoutZooKeeper <= RECONNECTING_ROUNDS;
  }

  private synchronized void renewStanding() {
    boolean hasGoneOn = isPair() && silences.values().stream().anyMatch(each -> each.hasGoneOn);
    rule.standInPair(isBehindInPair ? -1 : hasGoneOn ? 1 : 0, isPair() ? narrowed.getAsInt() : 0);
  }

  private boolean isPair() {
    return others().size() == 1;
  }

  boolean staysOut() {
    return staysOut;
  }

  /** The servers that this one is split from, and doesn't hear itself. */
  public synchronized Map<ServerId, PathFault> faults() {
    Map<ServerId, PathFault> faults = new HashMap<>();
    Set<ServerId> split = rule.confirmed();
    silences.forEach(
        (server, silence) -> {
          if (silence.isConfirmed() && split.contains(server)) {
            faults.put(server, silence.passesSmallFrames ? PathFault.LARGE_FRAMES : PathFault.DOWN);
          }
        });
    return faults;
  }

  /**
   * Ends a round, and begins the next.
   *
   * @param needsOthers whether any volume is open here
   * @return the servers that this one is split from
   */
  synchronized Set<ServerId> nextRound(boolean needsOthers) {
    // A pair that hears of each other has ZooKeeper.
    rule.endRound(isPair() || hasZooKeeper.getAsBoolean());
    isAside = rule.isAside();
    yieldedTo = rule.confirmed().stream().filter(rule::yieldsTo).collect(Collectors.toSet());
    List<ServerId> others = others();

    List.copyOf(silences.keySet()).stream()
        .filter(server -> !needsOthers || !others.contains(server))
        .forEach(this::endSilence);
    silences.values().forEach(silence -> silence.isSuspicious = true);
    Map.copyOf(silences).forEach(this::inquire);
    silences.forEach(this::pingSmall);
    if (needsOthers) {
      others.forEach(this::ping);
    }
    return rule.confirmed();
  }

  @Override
  public boolean standsAside() {
    return isAside || staysOut;
  }

  @Override
  public boolean hasYieldedTo(ServerId server) {
    return yieldedTo.contains(server);
  }

  @Override
  public synchronized CompletableFuture<?> beforeRemoving(ServerId server) {
    if (isAside) {
      return afterHeadStart(server, new CompletableFuture<>(), HEAD_STARTS);
    }
    if (!servers.get().contains(server)) {
      return completedFuture(null);
    }
    Silence silence = silences.containsKey(server) ? silences.get(server) : ping(server);
    CompletableFuture<?> inquiry =
        silence.inquiry != null
            ? silence.inquiry
            : silence
                .pingFailed
                .copy()
                .completeOnTimeout(null, PROMPT_ANSWER.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(late -> firstInquiry(server, silence));
    return CompletableFuture.anyOf(inquiry, silence.ended)
        .thenCompose(
            heard ->
                !goesOnWithout(server, silence)
                    ? afterHeadStart(server, silence.ended, HEAD_STARTS)
                    : completedFuture(null));
  }

  private CompletableFuture<Void> afterHeadStart(
      ServerId server, CompletableFuture<Void> orEarlier, int most) {
    return orEarlier
        .copy()
        .completeOnTimeout(null, HEAD_START.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            over ->
                most > 1 && yieldsTo(server)
                    ? afterHeadStart(server, orEarlier, most - 1)
                    : completedFuture(null));
  }

  private synchronized boolean goesOnWithout(ServerId server, Silence silence) {
    if (rule.yieldsTo(server)) {
      return false;
    }
    silence.hasGoneOn = true;
    renewStanding();
    return true;
  }

  private synchronized boolean yieldsTo(ServerId server) {
    return rule.yieldsTo(server);
  }

  private Silence ping(ServerId server) {
    Silence silence = silences.computeIfAbsent(server, first -> new Silence());
    largeFrames
        .ask(server, PeerProbes.PING, PADDING, PING_LIMIT)
        .whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                endSilence(server);
              } else {
                silence.pingFailed.complete(null);
              }
            });
    return silence;
  }

  private void pingSmall(ServerId server, Silence silence) {
    peers
        .ask(server, PeerProbes.PING, new byte[0], PING_LIMIT)
        .whenComplete((answer, failure) -> silence.passesSmallFrames = failure == null);
  }

  private void endSilence(ServerId server) {
    Silence silence;
    synchronized (this) {
      silence = silences.remove(server);
    }
    if (silence != null) {
      silence.ended.complete(null);
    }
  }

  private synchronized CompletableFuture<?> firstInquiry(ServerId server, Silence silence) {
    if (silence.ended.isDone()) {
      return silence.ended;
    }
    return silence.inquiry != null ? silence.inquiry : inquire(server, silence);
  }

  /**
   * Completes with the first report, when no witness has one, or after the limit. For a pair, that
   * counts from when ZooKeeper has the question: after an outage of ZooKeeper, both would otherwise
   * go on at once.
   */
  private CompletableFuture<?> inquire(ServerId server, Silence silence) {
    List<ServerId> witnesses = others();
    witnesses.removeIf(other -> other.equals(server) || isSuspicious(other));
    Collections.shuffle(witnesses);
    Word word = new Word(server.value(), rule.standingAgainst(server), silence.isConfirmed());
    int number = silence.reports + 1;
    CompletableFuture<Void> inquiry =
        Objects.requireNonNullElseGet(silence.inquiry, CompletableFuture::new);
    silence.inquiry = inquiry;
    // A server whose own port is at fault gives the other more time to answer.
    Duration patience =
        isPair() && narrowed.getAsInt() > 0 ? HEAD_START.multipliedBy(HEAD_STARTS) : INQUIRY_LIMIT;
    Runnable beginLimit =
        () -> inquiry.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS);
    Consumer<Standing> hear =
        standing -> {
          answeredInquiry(server, silence, number, standing);
          inquiry.complete(null);
        };
    Duration limit = REPORT_LIMIT.multipliedBy(2);
    if (isPair()) {
      relay.ask(word, limit, beginLimit).thenAccept(hear);
      return inquiry.completeOnTimeout(null, OUTAGE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }
    CompletableFuture<?>[] asked =
        witnesses.stream()
            .limit(WITNESSES)
            .map(witness -> peers.ask(witness, RELAY, word, limit).thenAccept(hear))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(asked).whenComplete((all, failure) -> inquiry.complete(null));
    beginLimit.run();
    return inquiry;
  }

  /**
   * @param number is the same for inquiries that were under way together, so they count once
   */
  private synchronized void answeredInquiry(
      ServerId server, Silence silence, int number, Standing standing) {
    if (!silence.ended.isDone()) {
      silence.reports = Math.max(silence.reports, number);
      rule.report(server, standing, silence.isConfirmed());
    }
  }

  private synchronized Standing reported(ServerId server, Standing standing, boolean isConfirmed) {
    rule.report(server, standing, isConfirmed);
    return rule.standingAgainst(server);
  }

  private boolean isSuspicious(ServerId server) {
    Silence silence = silences.get(server);
    return silence != null && silence.isSuspicious;
  }

  private List<ServerId> others() {
    List<ServerId> others = new ArrayList<>(servers.get());
    others.remove(self);
    return others;
  }
}
