package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.Loss;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.failures.IoStallTable.Seen;
import io.sandrift.load.membership.ServerId;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Fails one server after the other in a cluster under load. Each server stays down until it is out
 * of all in-sync sets and I/O continues without it. The next loss follows when all replicas are in
 * sync again. The seed chooses kinds and servers; the timing depends on the machine.
 */
final class LossDriver {

  /** This many requests of a session reach about every partition. */
  private static final int ROUND = 2 * ReplicaInspector.PARTITIONS;

  private final FragileCluster cluster;
  private final MixedLoad load;
  private final List<Loss> kinds;
  private final Random random;
  private final IoStallTable pauses = new IoStallTable();
  private final List<Loss> deck = new ArrayList<>();
  private Server victim;
  private int losses;
  private int lastCopies;

  LossDriver(FragileCluster cluster, MixedLoad load, List<Loss> kinds, long seed) {
    this.cluster = cluster;
    this.load = load;
    this.kinds = kinds;
    this.random = new Random(seed);
    this.victim = cluster.servers().get(random.nextInt(cluster.servers().size()));
  }

  /**
   * Fails one server and brings it back. Then compares the replicas, before a later resync can
   * repair them.
   */
  void loseOne() throws Exception {
    Loss loss = draw();
    // Don't pick the same server twice in a row, because it hasn't become a primary again
    // yet.
    List<Server> candidates = cluster.others(victim);
    victim = candidates.get(random.nextInt(candidates.size()));
    load.resume();
    load.awaitRequests(load.sessions(), 1 + random.nextInt(ROUND));
    load.await("all copies are in sync", cluster.copies()::areWhole);
    boolean isReplaced = takeAway(loss, random.nextBoolean());
    (isReplaced || loss != Loss.EMPTIED_DISK ? loss : Loss.KILL).repair(cluster, victim);
    load.await(victim.id() + " joins again", cluster.copies()::areWhole);
    load.hold();
    say("  back, pause %d ms", pauses.take(loss, Seen.AT_ITS_RETURN, load.sessions()));
    cluster.copies().assertAllHold(load.readAll());
  }

  /** Every kind comes once before any comes again. */
  private Loss draw() {
    if (deck.isEmpty()) {
      deck.addAll(kinds);
      Collections.shuffle(deck, random);
    }
    return deck.remove(0);
  }

  /** Returns whether the others have replaced the server. */
  private boolean takeAway(Loss loss, boolean isSilent) throws Exception {
    ServerId id = new ServerId(victim.id());
    List<LoadSession> there =
        load.sessions().stream().filter(session -> session.isAt(victim)).toList();
    List<LoadSession> elsewhere =
        load.sessions().stream().filter(session -> !there.contains(session)).toList();
    long led =
        cluster.copies().entries().stream().filter(entry -> entry.primary().equals(id)).count();
    say(
        "loss %d: %s%s, %s with %d sessions, primary of %d",
        ++losses,
        loss.isCut() && isSilent ? "silent " : "",
        IoStallTable.words(loss),
        id,
        there.size(),
        led);
    load.sessions().forEach(LoadSession::takePause);
    loss.inflict(cluster, victim, isSilent);
    if (!awaitTakenOut(id)) {
      lastCopies++;
      say("  it has a partition's last copy, and must return");
      return false;
    }
    load.sessions().forEach(LoadSession::flush);
    load.awaitRequests(load.sessions(), ROUND);
    say(
        "  replaced, pause %d ms at survivors, %d ms there",
        pauses.take(loss, Seen.AT_SURVIVORS, elsewhere),
        pauses.take(loss, Seen.AT_THE_LOST_SERVER, there));
    return true;
  }

  /**
   * Returns false if the server has removed the others from the replica sets instead. A stall of
   * the machine can cause such a second loss.
   */
  private boolean awaitTakenOut(ServerId id) {
    load.await(id + " is taken out", () -> cluster.copies().sharesNoSet(id));
    return !cluster.copies().hasALastCopy(id);
  }

  /** How many losses took a partition's last copy, so that I/O had to wait for the return. */
  int lastCopies() {
    return lastCopies;
  }

  String report() {
    return """
    %d losses, %d of them of a last copy; %d requests
    %sInitiators notice silence after %d ms.
    """
        .formatted(losses, lastCopies, load.requests(), pauses, MixedLoad.DETECTION.toMillis());
  }

  /** Prints a message with the time, in the format of the servers' logs. */
  private static void say(String format, Object... values) {
    System.out.printf("%1$tT.%1$tL %2$s%n", LocalTime.now(), format.formatted(values));
  }
}
