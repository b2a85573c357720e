package io.sandrift.server.hosting.isolation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.isolation.SplitRule.Standing;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the servers that this one is split from, for {@link SplitRule}. It pings all others. If one
 * is silent, it asks a witness to carry a message there and the answer back.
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

  /** Longer than a takeover. */
  private static final Duration HEAD_START = Duration.ofMillis(2500);

  /** A server that answers a ping within this time needs no witness. */
  private static final Duration PROMPT_ANSWER = Duration.ofMillis(100);

  private static final int WITNESSES = 2;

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

  /** The time from a ping to the next answer. */
  private static final class Silence {
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    final CompletableFuture<Void> pingFailed = new CompletableFuture<>();

    /** Whether it is older than a round. */
    boolean isSuspicious;

    /** How many inquiries the silent server has answered. */
    int reports;

    /** Completes when the first inquiry through witnesses has ended. */
    @Nullable CompletableFuture<?> inquiry;
  }

  private final ServerId self;
  private final Supplier<Set<ServerId>> servers;
  private final PeerRpc peers;
  private final BooleanSupplier hasZooKeeper;

  /** Guarded by this, like the next field. */
  private final SplitRule rule;

  private final Map<ServerId, Silence> silences = new HashMap<>();
  private volatile boolean isAside;

  /**
   * @param servers that are registered
   */
  public SplitWatch(
      ServerId self,
      Supplier<Set<ServerId>> servers,
      PeerCalls calls,
      BooleanSupplier hasZooKeeper) {
    this.self = self;
    this.servers = servers;
    this.peers = new PeerRpc(calls);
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
  }

  /**
   * Ends a round, and begins the next.
   *
   * @param needsOthers whether any volume is open here
   * @return the servers that this one is split from
   */
  synchronized Set<ServerId> nextRound(boolean needsOthers) {
    rule.endRound(hasZooKeeper.getAsBoolean());
    isAside = rule.isAside();
    List<ServerId> others = others();
    boolean isWatching = needsOthers && others.size() >= 2;
    silences.keySet().removeIf(server -> !isWatching || !others.contains(server));
    silences.values().forEach(silence -> silence.isSuspicious = true);
    Map.copyOf(silences).forEach(this::inquire);
    if (isWatching) {
      others.forEach(this::ping);
    }
    return rule.confirmed();
  }

  @Override
  public boolean standsAside() {
    return isAside;
  }

  @Override
  public synchronized CompletableFuture<?> beforeRemoving(ServerId server) {
    if (isAside) {
      return afterHeadStart(new CompletableFuture<>());
    }
    if (!servers.get().contains(server) || servers.get().size() < 3) {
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
                yieldsTo(server) ? afterHeadStart(silence.ended.copy()) : completedFuture(null));
  }

  private static CompletableFuture<Void> afterHeadStart(CompletableFuture<Void> orEarlier) {
    return orEarlier.completeOnTimeout(null, HEAD_START.toMillis(), TimeUnit.MILLISECONDS);
  }

  private synchronized boolean yieldsTo(ServerId server) {
    return rule.yieldsTo(server);
  }

  private Silence ping(ServerId server) {
    Silence silence = silences.computeIfAbsent(server, first -> new Silence());
    peers
        .ask(server, PeerProbes.PING, new byte[0], PING_LIMIT)
        .whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                answered(server);
              } else {
                silence.pingFailed.complete(null);
              }
            });
    return silence;
  }

  private void answered(ServerId server) {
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

  /** Completes with the first report, when no witness has one, or after the limit. */
  private CompletableFuture<?> inquire(ServerId server, Silence silence) {
    List<ServerId> witnesses = others();
    witnesses.removeIf(other -> other.equals(server) || isSuspicious(other));
    Collections.shuffle(witnesses);
    Word word =
        new Word(
            server.value(), rule.standingAgainst(server), silence.reports >= CONFIRMING_REPORTS);
    int number = silence.reports + 1;
    CompletableFuture<Void> inquiry = new CompletableFuture<>();
    CompletableFuture<?>[] asked =
        witnesses.stream()
            .limit(WITNESSES)
            .map(
                witness ->
                    peers
                        .ask(witness, RELAY, word, REPORT_LIMIT.multipliedBy(2))
                        .thenAccept(
                            standing -> {
                              answeredInquiry(server, silence, number, standing);
                              inquiry.complete(null);
                            }))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(asked).whenComplete((all, failure) -> inquiry.complete(null));
    inquiry.completeOnTimeout(null, INQUIRY_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    if (silence.inquiry == null) {
      silence.inquiry = inquiry;
    }
    return inquiry;
  }

  /**
   * @param number is the same for inquiries that were under way together, so they count once
   */
  private synchronized void answeredInquiry(
      ServerId server, Silence silence, int number, Standing standing) {
    if (!silence.ended.isDone()) {
      silence.reports = Math.max(silence.reports, number);
      rule.report(server, standing, silence.reports >= CONFIRMING_REPORTS);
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
