package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The discrete-event simulator: virtual time, the network and ZooKeeper. The seed decides when and
 * in which order events happen.
 */
final class SimulatedWorld {

  static final long MILLI = 1_000_000;
  static final long SECOND = 1000 * MILLI;

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final SplittableRandom random;
  private final boolean isRecorded;
  private final List<String> lines = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<PartitionState> entries = new ArrayList<>();
  private final BitSet touched = new BitSet();
  private final List<SimulatedServer> servers = new ArrayList<>();
  private long now;
  private long order;

  /** Counts the restores of ZooKeeper: news from before one is never delivered. */
  private int history;

  final SimulatedRestores restores = new SimulatedRestores(this);

  /**
   * Told of each new entry, if who wrote it had everything or had waited long enough, and of each
   * copy that may have lost something.
   */
  Consumer<PartitionId> changed = partition -> {};

  /** Told of each server that begins to lead. */
  BiConsumer<SimulatedServer, PartitionId> leads = (server, partition) -> {};

  /** Which messages to whom vanish without a trace. */
  BiPredicate<SimulatedServer, Message> swallows = (to, message) -> false;

  /** A factor for how often messages are lost or late, and answers of ZooKeeper lost. */
  double trouble = 1;

  /** From 0 to 1: how often a disk is slow. */
  double slowness;

  /** Whether clients first try the secondary replica at their own server. */
  boolean readsSecondaries;

  /** Whether two writes in three carry their durability. */
  boolean writesDurably;

  boolean logsAllWrites;

  /** Null while the cache is in use all the time. */
  Supplier<CompletableFuture<Boolean>> mayHaveCachedWrites;

  /**
   * The server whose copies are to be kept out of sync as slow, as long as enough others stay in
   * sync.
   */
  ServerId aside;

  /** The server that was removed; null if none was. */
  ServerId left;

  int minInSync = 1;

  /** Whether servers know which others run, and so can judge their own links. */
  boolean listsServers;

  /** Whether idle copies become clean. */
  boolean syncsIdleCopies;

  /** How long unsure copies wait for silent members; by default longer than a schedule. */
  Duration unsureWait = Duration.ofMinutes(2);

  /** A server none of whose changes reaches ZooKeeper. */
  SimulatedServer ignoresChangesOf;

  SimulatedWorld(long seed, boolean isRecorded) {
    this.random = new SplittableRandom(seed);
    this.isRecorded = isRecorded;
  }

  long now() {
    return now;
  }

  List<SimulatedServer> servers() {
    return servers;
  }

  SimulatedServer server(ServerId id) {
    for (SimulatedServer server : servers) {
      if (server.id.equals(id)) {
        return server;
      }
    }
    throw new IllegalArgumentException("no server " + id);
  }

  PartitionState entry(PartitionId partition) {
    return entries.get(partition.number());
  }

  void create(PartitionId partition, PartitionState entry) {
    entries.add(partition.number(), entry);
  }

  /** Somebody other than a replica changes an entry. */
  void replace(PartitionId partition, PartitionState entry) {
    if (!entry.equals(entries.set(partition.number(), entry))) {
      say(() -> "ZooKeeper: " + partition.number() + " is " + describe(entry));
      touch(partition);
      tellAll(partition, entry);
      changed.accept(partition);
    }
  }

  void restore(List<PartitionState> backup) {
    history++;
    Collections.copy(entries, backup);
  }

  /** Something has changed that the check of a partition's data depends on. */
  void touch(PartitionId partition) {
    touched.set(partition.number());
  }

  /** Whether it was touched since this was last asked. */
  boolean takeTouch(PartitionId partition) {
    boolean isTouched = touched.get(partition.number());
    if (isTouched) {
      touched.clear(partition.number());
    }
    return isTouched;
  }

  void after(long nanos, Runnable action) {
    events.add(new Event(now + nanos, order++, action));
  }

  /** The next thing happens; false if it would be later than that. */
  boolean step(long until) {
    Event next = events.peek();
    if (next == null || next.at() > until) {
      now = until;
      return false;
    }
    events.remove();
    now = next.at();
    next.action().run();
    return true;
  }

  int random(int bound) {
    return random.nextInt(bound);
  }

  /** Between two times, mostly short. */
  long random(long from, long to) {
    double part = random.nextDouble();
    return from + (long) ((to - from) * part * part);
  }

  boolean happens(double probability) {
    return random.nextDouble() < probability;
  }

  void say(Supplier<String> line) {
    if (isRecorded) {
      lines.add(String.format("%10.4f s  %s", now / 1e9, line.get()));
    }
  }

  List<String> lines() {
    return lines;
  }

  /** How long a message takes; negative if it is lost. */
  private long latency() {
    if (happens(0.002 * trouble)) {
      return -1;
    }
    if (happens(0.02 * trouble)) {
      return random(MILLI, 400 * MILLI);
    }
    return happens(0.003 * trouble) ? random(MILLI, 5 * SECOND) : random(MILLI / 20, 2 * MILLI);
  }

  /**
   * A message from one run of a server to another's, and its answer. What was sent by a run that
   * has ended still arrives; what was sent to one is lost.
   */
  void send(SimulatedServer from, SimulatedServer to, Message message, Consumer<Answer> then) {
    if (swallows.test(to, message)) {
      return;
    }
    long sender = from.run();
    long receiver = to.run();
    boolean isTold = isRecorded && !(message instanceof Message.AskLease);
    String what = isTold ? shorten(message) : "";
    long there = latency();
    if (there < 0 || isCut(from, to)) {
      if (isTold) {
        say(() -> from.id + " → " + to.id + "  lost: " + what);
      }
      lost(from, sender, then);
      return;
    }
    Consumer<Answer> reply =
        answer -> {
          long back = latency();
          if (isTold) {
            String how = back < 0 ? "  answer lost: " : "  ";
            say(() -> to.id + " → " + from.id + how + shorten(answer) + " to " + what);
          }
          if (back < 0 || isCut(from, to)) {
            lost(from, sender, then);
          } else {
            after(
                back + from.linkDelay + to.linkDelay,
                () -> from.receive(sender, () -> then.accept(answer)));
          }
        };
    after(
        there + from.linkDelay + to.linkDelay,
        () -> {
          if (!to.isUp() || to.run() != receiver) {
            lost(from, sender, then);
            return;
          }
          to.receive(
              receiver,
              () -> {
                if (isTold) {
                  say(() -> from.id + " → " + to.id + "  " + what);
                }
                boolean opensVolume =
                    message instanceof Message.Open || message instanceof Message.AskStanding;
                if (opensVolume && now() < to.queuedUntil) {
                  after(SECOND, () -> reply.accept(Answer.Plain.OPENING));
                } else {
                  to.replicas().handle(from.id, message, reply);
                }
              });
        });
  }

  private void lost(SimulatedServer from, long sender, Consumer<Answer> then) {
    after(random(MILLI, 5 * SECOND), () -> from.run(sender, () -> then.accept(Answer.Plain.LOST)));
  }

  private static boolean isCut(SimulatedServer one, SimulatedServer other) {
    return one.isCutFrom.contains(other.id) || other.isCutFrom.contains(one.id);
  }

  private static String shorten(Object message) {
    return message
        .toString()
        .replaceAll("PartitionId\\[volume=[^,]*, number=(\\d+)]", "$1")
        .replaceAll(
            "PartitionState|, ids=Known\\[[^]]*]]?]|, content=\\[?|, id=null|replicas=\\[[^]]*], ",
            "")
        .replaceAll("Range\\[offset=(\\d+), length=(\\d+)]", "$1+$2")
        .replaceAll("Link\\[since=(\\d+), number=(\\d+)]", "$1.$2");
  }

  /** ZooKeeper's compare-and-set. The answer can be lost, and the change can be made late. */
  void change(
      SimulatedServer by,
      PartitionId partition,
      PartitionState from,
      PartitionState to,
      Consumer<Optional<PartitionState>> then) {
    long run = by.run();
    // A primary may drop a member even after its own sync has failed.
    boolean mayChange =
        by.copy(partition).keeps() || by.hasWaitedOut() || by.leading(partition) != null;
    boolean isMade = by != ignoresChangesOf && (!by.isCutFromZooKeeper || happens(0.1));
    boolean isAnswered = !by.isCutFromZooKeeper && !happens(0.05 * trouble);
    if (isMade && (isAnswered || happens(0.6))) {
      long delay =
          isAnswered
              ? random(MILLI, 10 * MILLI)
              : random(MILLI, happens(0.5) ? 20 * MILLI : 3 * SECOND);
      by.changesInFlight++;
      after(
          delay,
          () -> {
            by.changesInFlight--;
            if (entry(partition).epoch() == from.epoch()) {
              entries.set(partition.number(), to);
              touch(partition);
              say(
                  () ->
                      "ZooKeeper: " + partition.number() + " is " + describe(to) + " by " + by.id);
              tellAll(partition, to);
              if (mayChange) {
                changed.accept(partition);
              }
            }
            if (isAnswered) {
              PartitionState found = entry(partition);
              after(
                  random(MILLI, 10 * MILLI),
                  () -> by.run(run, () -> then.accept(Optional.of(found))));
            }
          });
    }
    if (!isAnswered) {
      after(
          random(20 * MILLI, SECOND),
          () ->
              by.run(
                  run,
                  () -> {
                    say(() -> by.id + "  doesn't know whether " + describe(to) + " was written");
                    then.accept(Optional.empty());
                  }));
    }
  }

  private static String describe(PartitionState entry) {
    return "epoch " + entry.epoch() + " " + entry.inSync() + " of " + entry.replicas();
  }

  private void tellAll(PartitionId partition, PartitionState entry) {
    servers.forEach(server -> tell(server, partition, entry));
  }

  /** Each server hears of it sooner or later. */
  private void tell(SimulatedServer server, PartitionId partition, PartitionState entry) {
    int told = history;
    after(
        random(MILLI, 3 * SECOND),
        () -> {
          if (told != history) {
            return;
          }
          if (server.isCutFromZooKeeper) {
            tell(server, partition, entry);
          } else {
            server.run(server.run(), () -> server.hear(partition, entry));
          }
        });
  }
}
