package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchHistory;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A machine with its disk, and the process that runs there, if one does. */
final class SimulatedServer implements ReplicaEnvironment {

  final ServerId id;
  final Set<ServerId> isCutFrom = new HashSet<>();
  boolean isCutFromZooKeeper;
  boolean hasAbandonedWrites;

  /** What its link adds to each message, in either direction. */
  long linkDelay;

  /** Changes of entries that it has sent, and that ZooKeeper will still get. */
  int changesInFlight;

  int idleSyncs;

  /** The factor for timeouts that it reports. */
  int stretch = 1;

  private final StretchHistory stretches = new StretchHistory();

  /** Until then its volumes wait in the queue of openings. */
  long queuedUntil;

  /** The time that it takes to handle a message or an answer, at its share of a processor. */
  long messageCost;

  /** When it has handled all messages that have arrived. */
  long busyUntil;

  /** Whether a single copy here takes writes that no replica sees. */
  boolean isBypassed;

  /**
   * The servers to which it sends nothing, although it hears them, as after it has lost a split.
   */
  final Set<ServerId> yieldedTo = new HashSet<>();

  /** Until this time the volume is closed here, and has no replicas. */
  long opensAt;

  /** Whether the code runs on after a replica has gone out of service, as in a real server. */
  boolean continuesAfterBugs;

  private final SimulatedWorld world;
  private final SafetyRule.Book rules;
  private final boolean hasLeases;

  /** How fast this machine's clock goes. */
  private final double speed;

  /** By the partition's number. */
  private final List<SimulatedCopy> copies = new ArrayList<>();

  private final List<SimulatedLifecycle> lifecycles = new ArrayList<>();
  private final List<Runnable> missed = new ArrayList<>();
  private Replicas replicas;
  private long run;
  private long startedAt;
  private int flushes;
  private boolean isUp;
  private boolean isPaused;
  private long pausedAt;
  private long pausedNanos;
  private Long longPauseEndedAt;

  /** Requests of clients by session: the newest, and whether it is in flight. */
  private Map<Integer, Long> newest = new HashMap<>();

  private Map<Integer, List<Runnable>> inFlight = new HashMap<>();

  SimulatedServer(
      SimulatedWorld world, String id, double speed, boolean hasLeases, SafetyRule.Book rules) {
    this.world = world;
    this.id = new ServerId(id);
    this.speed = speed;
    this.hasLeases = hasLeases;
    this.rules = rules;
  }

  void create(PartitionId partition, int grains) {
    copies.add(new SimulatedCopy(world, this, partition, grains));
  }

  SimulatedCopy copy(PartitionId partition) {
    return copies.get(partition.number());
  }

  Iterable<SimulatedCopy> copies() {
    return copies;
  }

  Replicas replicas() {
    return replicas;
  }

  /** Null unless it runs, and believes that it leads. */
  PrimaryRole leading(PartitionId partition) {
    Replica replica = isUp ? lifecycles.get(partition.number()).replica() : null;
    return replica == null ? null : replica.leading();
  }

  void hear(PartitionId partition, PartitionState entry) {
    if (world.now() >= opensAt) {
      lifecycles.get(partition.number()).follow(entry);
    }
  }

  /** As a closing that is called off after that time. */
  void pauseLeadFor(PartitionId partition, long time) {
    long which = run;
    run(
        which,
        () -> {
          Replica replica = replicas.replica(partition);
          if (replica != null) {
            replica.pause();
            world.after(time, () -> run(which, replica::resume));
          }
        });
  }

  void reopenAfter(PartitionId partition, long time) {
    run(run, () -> lifecycles.get(partition.number()).reopenAfter(world, time));
  }

  /** Whether this process has answered all that clients have asked of it. */
  boolean hasAnsweredAll() {
    return inFlight.isEmpty() && flushes == 0;
  }

  long run() {
    return run;
  }

  /** Whether it has run for as long as an unsure copy waits. */
  boolean hasWaitedOut() {
    return now() - startedAt >= world.unsureWait.toNanos();
  }

  IdleSync newIdleSync(PartitionId partition) {
    return new IdleSync(new SimulatedIdleSync(world, this, copy(partition)), () -> isBypassed);
  }

  boolean isUp() {
    return isUp;
  }

  boolean isPaused() {
    return isPaused;
  }

  /** Does something in one run of the process: later if it is paused, never if it has ended. */
  void run(long which, Runnable action) {
    if (!isUp || run != which) {
      return;
    }
    if (isPaused) {
      missed.add(action);
    } else {
      action.run();
    }
  }

  /** Handles a message or an answer, after those that have arrived before it. */
  void receive(long which, Runnable action) {
    if (messageCost == 0) {
      run(which, action);
    } else {
      run(
          which,
          () -> {
            busyUntil = Math.max(busyUntil, world.now()) + messageCost;
            world.after(busyUntil - world.now(), () -> run(which, action));
          });
    }
  }

  void start() {
    if (isUp) {
      return;
    }
    if (isCutFromZooKeeper || !world.restores.mayStart(this)) {
      world.after(SimulatedWorld.SECOND / 5, this::start);
      return;
    }
    isUp = true;
    run++;
    startedAt = now();
    world.say(() -> id + "  starts");
    newest = new HashMap<>();
    inFlight = new HashMap<>();
    replicas =
        new Replicas(
            id,
            run,
            this,
            this::afterBatch,
            hasLeases,
            world.unsureWait,
            Duration.ofSeconds(2),
            rules);
    flushes = 0;
    lifecycles.clear();
    for (SimulatedCopy copy : copies) {
      copy.opened();
      PartitionState entry = world.entry(copy.partition);
      lifecycles.add(new SimulatedLifecycle(this, copy.partition, entry));
      hear(copy.partition, entry);
      if (world.now() < opensAt) {
        long which = run;
        world.after(
            opensAt - world.now(),
            () -> run(which, () -> hear(copy.partition, world.entry(copy.partition))));
      }
    }
    tick(run);
  }

  private void tick(long which) {
    run(
        which,
        () -> {
          requireNoMissedWakeUp();
          replicas.tick(isWell());
          world.after(
              world.random(20 * SimulatedWorld.MILLI, 80 * SimulatedWorld.MILLI),
              () -> tick(which));
        });
  }

  private void requireNoMissedWakeUp() {
    for (SimulatedLifecycle lifecycle : lifecycles) {
      Replica replica = lifecycle.replica();
      if (replica != null
          && rules == SafetyRule.Book.ALL
          && replica.host().ticks().hasMissedAWakeUp(replica)) {
        throw new IllegalStateException(id + " isn't ticked, although it waits for something");
      }
    }
  }

  private boolean isWell() {
    for (SimulatedCopy copy : copies) {
      if (copy.isStuck) {
        return false;
      }
    }
    return true;
  }

  void kill() {
    if (isUp) {
      world.say(() -> id + "  is killed");
      isUp = false;
      isPaused = false;
      missed.clear();
    }
  }

  void cutPower() {
    kill();
    world.say(() -> id + "  loses power");
    copies.forEach(SimulatedCopy::losePower);
  }

  void pause() {
    if (isUp && !isPaused) {
      world.say(() -> id + "  is paused");
      isPaused = true;
      pausedAt = now();
    }
  }

  void resume() {
    if (!isPaused) {
      return;
    }
    world.say(() -> id + "  continues");
    isPaused = false;
    if (now() - pausedAt >= SimulatedWorld.SECOND) {
      longPauseEndedAt = now();
    }
    pausedNanos += Math.max(0, now() - pausedAt - SimulatedWorld.SECOND / 5);
    List<Runnable> now = new ArrayList<>(missed);
    missed.clear();
    long which = run;
    // One after the other, so that whatever is next can come in between.
    long delay = 0;
    for (Runnable action : now) {
      delay += world.random(0, SimulatedWorld.MILLI / 100);
      world.after(delay, () -> run(which, action));
    }
  }

  /**
   * A client's request: older ones of its session end first, and don't come in any more. What the
   * gates of nexuses do.
   */
  void request(int session, long attempt, Runnable begin) {
    if (attempt < newest.getOrDefault(session, 0L)) {
      return;
    }
    newest.put(session, attempt);
    List<Runnable> waiting = inFlight.get(session);
    if (waiting == null) {
      inFlight.put(session, new ArrayList<>());
      begin.run();
    } else {
      waiting.add(() -> request(session, attempt, begin));
    }
  }

  /** The session's request that was in flight has ended. */
  void ended(int session) {
    List<Runnable> waiting = inFlight.remove(session);
    if (waiting != null) {
      waiting.forEach(Runnable::run);
    }
  }

  @Override
  public long now() {
    return (long) (world.now() * speed);
  }

  @Override
  public long runningTime() {
    return now() - pausedNanos;
  }

  @Override
  public boolean hasPausedWithin(long nanos) {
    return longPauseEndedAt != null && now() - longPauseEndedAt < nanos;
  }

  @Override
  public int stretch(ServerId server) {
    return Math.max(stretch, world.server(server).stretch);
  }

  @Override
  public int stretchSince(ServerId server, long since) {
    // The servers' clocks differ, so compare ages.
    long began = world.now() - (long) ((runningTime() - since) / speed);
    return Math.max(
        stretch(server),
        Math.max(
            stretches.largestSince(began, world.now()),
            world.server(server).stretches.largestSince(began, world.now())));
  }

  /** Changes the factor that this server reports. */
  void setStretch(int factor) {
    stretches.note(stretch, world.now());
    stretch = factor;
  }

  @Override
  public boolean answersPings(ServerId server) {
    SimulatedServer other = world.server(server);
    return other.isUp && !other.isPaused;
  }

  @Override
  public void send(ServerId server, Message message, Consumer<Answer> then) {
    if (yieldedTo.contains(server)) {
      afterBatch(() -> then.accept(Answer.Plain.LOST));
      return;
    }
    world.send(this, world.server(server), message, then);
  }

  @Override
  public Set<ServerId> runningServers() {
    Set<ServerId> listed = new HashSet<>();
    if (world.listsServers) {
      world.servers().forEach(server -> listed.add(server.id));
    }
    return listed;
  }

  @Override
  public void afterBatch(Runnable then) {
    long which = run;
    world.after(world.random(0, SimulatedWorld.MILLI), () -> run(which, then));
  }

  @Override
  public void change(
      PartitionId partition,
      PartitionState from,
      PartitionState to,
      Consumer<Optional<PartitionState>> then) {
    world.change(this, partition, from, to, then);
  }

  @Override
  public void wentOutOfService(PartitionId partition, String flaw) {
    if (!continuesAfterBugs) {
      ReplicaEnvironment.super.wentOutOfService(partition, flaw);
    }
  }

  @Override
  public void changed(PartitionId partition, Replica.Role role, long epoch, String reason) {
    world.say(
        () ->
            id + "  " + partition.number() + " is " + role + " at epoch " + epoch + "  " + reason);
    if (role == Replica.Role.LEADING) {
      world.leads.accept(this, partition);
    }
  }

  @Override
  public void fence(PartitionId partition, Runnable then) {
    soon(() -> saveEntry(partition, then));
  }

  @Override
  public void saveEntry(PartitionId partition, Runnable then) {
    world.restores.saveEntry(this, partition, then);
  }

  @Override
  public void raiseCounter(Consumer<Boolean> then) {
    world.restores.raiseCounter(this, then);
  }

  @Override
  public int longestRun(PartitionId partition, ServerId to) {
    return 2 - world.servers().indexOf(this) % 2;
  }

  @Override
  public void scheduleCopy(
      PartitionId partition,
      ServerId to,
      int inSync,
      int grains,
      Consumer<Consumer<Content>> copy) {
    soon(() -> copy.accept(sent -> {}));
  }

  private void soon(Runnable action) {
    long which = run;
    world.after(
        world.random(0, (world.happens(world.slowness) ? 300 : 5) * SimulatedWorld.MILLI),
        () -> run(which, action));
  }

  void flush(PartitionId partition, long epoch, Reply reply) {
    Replica replica = replicas.replica(partition);
    if (replica == null) {
      reply.end(RequestOutcome.MOVED);
      return;
    }
    flushes++;
    replica.flush(
        epoch,
        outcome -> {
          flushes--;
          reply.end(outcome);
        });
  }

  /** Reads as a primary does: first the store, then the question whether it may answer. */
  void read(
      PartitionId partition, long epoch, Range range, BiConsumer<RequestOutcome, Content> then) {
    PrimaryRole leading = leading(partition);
    if (!leading.covers(epoch)) {
      then.accept(RequestOutcome.MOVED, null);
      return;
    }
    copy(partition)
        .read(
            range,
            View.PLAIN,
            content -> {
              Reply reply = outcome -> then.accept(outcome, content);
              if (content == null) {
                leading.readFailed(reply);
              } else if (leading.mayAnswer()) {
                reply.end(RequestOutcome.DONE);
              } else {
                leading.confirm(reply);
              }
            });
  }

  /** Reads as a secondary does. */
  void readAsSecondary(
      PartitionId partition, long epoch, Range range, BiConsumer<RequestOutcome, Content> then) {
    Replica replica = replicas.replica(partition);
    SecondaryReads.Read read = replica == null ? null : replica.beginRead(epoch, range);
    if (read == null) {
      then.accept(RequestOutcome.MOVED, null);
      return;
    }
    copy(partition)
        .read(
            range,
            View.PLAIN,
            content -> {
              Reply reply =
                  outcome -> {
                    read.close();
                    then.accept(outcome, content);
                  };
              if (content == null) {
                reply.end(RequestOutcome.MOVED);
              } else if (read.mayAnswer()) {
                reply.end(RequestOutcome.DONE);
              } else {
                read.confirm(reply);
              }
            });
  }

  @Override
  public void mayHaveCachedWrites(PartitionId partition, Consumer<Boolean> then) {
    long which = run;
    if (world.mayHaveCachedWrites == null) {
      then.accept(true);
    } else {
      // An event of its own, since a future would swallow a violation.
      world
          .mayHaveCachedWrites
          .get()
          .thenAccept(may -> world.after(0, () -> run(which, () -> then.accept(may))));
    }
  }

  @Override
  public boolean hasAbandonedWrites(PartitionId partition) {
    return hasAbandonedWrites;
  }

  @Override
  public boolean hasLeft(ServerId server) {
    return server.equals(world.left);
  }

  @Override
  public boolean isExcludedAsSlow(PartitionId partition, ServerId server, int others) {
    return server.equals(world.aside) && others >= world.minInSync;
  }
}
