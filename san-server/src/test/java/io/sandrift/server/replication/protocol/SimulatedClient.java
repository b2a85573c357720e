package io.sandrift.server.replication.protocol;

import static io.sandrift.server.replication.protocol.SimulatedCopy.range;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A session: one request at a time, sent again until it is answered with DONE. It writes to grains
 * of its own, which all read, and to one that all write to.
 */
final class SimulatedClient {

  /** Each client writes to so many grains of a partition, which are side by side. */
  static final int OWN = 2;

  /** Further clients only read and flush, so they stay with a replaced primary while it answers. */
  static final int WRITERS = 2;

  private static final long TIMEOUT = 1500 * SimulatedWorld.MILLI;

  private final SimulatedWorld world;
  private final ProtocolInvariants check;
  private final int number;
  private final Map<PartitionId, PartitionState> map = new HashMap<>();
  private final List<PartitionId> partitions;

  /** After how long it asks again, at most. */
  private final long timeout;

  /**
   * The longest time between two requests. Busy clients cover up what idle ones leave to be seen.
   */
  private final long pause;

  /** The number of the mark under which it may cache writes; 0 if there is none. */
  LongSupplier cacheMark = () -> 1;

  private long attempts;
  private long requests;

  /** The epoch that the last answered request was sent with. */
  private long answeredAt;

  private int shared;
  private boolean isStopped;
  private long restUntil;
  private boolean isBusy;

  SimulatedClient(
      SimulatedWorld world, ProtocolInvariants check, int number, List<PartitionId> partitions) {
    this.world = world;
    this.check = check;
    this.number = number;
    this.partitions = partitions;
    this.pause = world.random(60 * SimulatedWorld.MILLI, 1500 * SimulatedWorld.MILLI);
    this.timeout = world.random(SimulatedWorld.SECOND, 10 * SimulatedWorld.SECOND);
    partitions.forEach(partition -> map.put(partition, world.entry(partition)));
  }

  void stop() {
    isStopped = true;
  }

  boolean isBusy() {
    return isBusy;
  }

  /** Sends nothing for so long, so that marks are cleared. */
  void rest(long time) {
    restUntil = world.now() + time;
  }

  void next() {
    if (world.now() < restUntil) {
      world.after(restUntil - world.now(), this::next);
      return;
    }
    isBusy = false;
    if (isStopped) {
      return;
    }
    world.after(world.random(SimulatedWorld.MILLI, pause), this::begin);
  }

  private void begin() {
    if (isStopped) {
      return;
    }
    isBusy = true;
    requests++;
    PartitionId partition = partitions.get(world.random(partitions.size()));
    if (number >= WRITERS || requests % 4 == 0) {
      scrub(partition);
    }
    int kind = world.random(100);
    if (number >= WRITERS && kind < 88) {
      read(partition, world.random(check.grains() - 1));
    } else if (kind < 35) {
      int first = number * OWN + world.random(OWN);
      int count = 1 + world.random(number * OWN + OWN - first);
      write(partition, first, count);
    } else if (kind < 55) {
      writeShared(partition);
    } else if (kind < 80) {
      read(partition, world.random(check.grains() - 1));
    } else if (kind < 88) {
      change(partition, number * OWN + world.random(OWN));
    } else {
      new Flush(partition, entry -> next()).send();
    }
  }

  private void write(PartitionId partition, int first, int count) {
    int[] values = new int[count];
    for (int i = 0; i < count; i++) {
      values[i] = check.register(partition, first + i).write();
    }
    Content content = new SimulatedCopy.Values(values);
    boolean isDurable = world.writesDurably && requests % 3 != 0;
    Command command = new Command(partition, first, values);
    String what = (isDurable ? "durably writes " : "writes ") + content + " at " + first;
    new Attempts(
            partition,
            what,
            (server, epoch, then) -> {
              PrimaryRole primary = server.leading(partition);
              Reply reply = outcome -> then.accept(outcome, null);
              if (isDurable) {
                primary.writeDurably(epoch, range(first, count), content, minInSync(), reply);
              } else {
                primary.write(epoch, range(first, count), content, minInSync(), reply);
              }
            },
            (outcome, read) -> command.written(outcome, () -> write(partition, first, count)))
        .send();
  }

  /** A change of this client's own grains, which is cached or else made durable. */
  private final class Command {
    private final PartitionId partition;
    private final int first;
    private final int[] values;
    private final long mark = cacheMark.getAsLong();

    Command(PartitionId partition, int first, int... values) {
      this.partition = partition;
      this.first = first;
      this.values = values;
    }

    /**
     * @param onGap runs if the flush may have come too late
     */
    void written(RequestOutcome outcome, Runnable onGap) {
      boolean isCached = mark != 0 && mark == cacheMark.getAsLong();
      for (int grain = first; grain < first + values.length; grain++) {
        if (isCached) {
          check.acknowledged(partition, grain);
        } else {
          check.written(partition, grain);
        }
      }
      long epoch = answeredAt;
      if (outcome == RequestOutcome.DURABLE) {
        endDurably();
      } else if (isCached) {
        next();
      } else {
        new Flush(
                partition,
                entry -> {
                  if (entry.hasGapSince(epoch)) {
                    onGap.run();
                  } else {
                    endDurably();
                  }
                })
            .send();
      }
    }

    private void endDurably() {
      for (int i = 0; i < values.length; i++) {
        check.register(partition, first + i).flushed(values[i]);
      }
      next();
    }
  }

  /** The first client would rather find no space than lose a copy. */
  private int minInSync() {
    return number == 0 ? 2 : 1;
  }

  /** Has some server compare all copies, beside this client's request. */
  private void scrub(PartitionId partition) {
    SimulatedServer server = world.servers().get((int) (requests % world.servers().size()));
    server.run(
        server.run(),
        () -> {
          Replica replica = server.replicas().replica(partition);
          if (replica != null && replica.rules() == SafetyRule.Book.ALL) {
            replica.compare(
                range(0, check.grains()),
                false,
                answer -> {
                  if (answer instanceof Answer.Compared found && !found.differences().isEmpty()) {
                    check.fail("a scrub of %d finds %s", partition.number(), found.differences());
                  }
                });
          }
        });
  }

  /** To the grain that all write to, with values that nobody else writes, or zeros. */
  private void writeShared(PartitionId partition) {
    int grain = check.grains() - 1;
    shared += 10;
    Content content =
        new SimulatedCopy.Values(new int[] {world.happens(0.3) ? 0 : shared + number});
    check.writesShared(partition, 1);
    new Attempts(
            partition,
            "writes " + content + " at " + grain,
            (server, epoch, then) ->
                server
                    .leading(partition)
                    .write(
                        epoch,
                        range(grain, 1),
                        content,
                        minInSync(),
                        outcome -> then.accept(outcome, null)),
            (outcome, read) -> {
              check.writesShared(partition, -1);
              next();
            })
        .send();
  }

  /** Each client is logged in at one server, and first tries a secondary replica there. */
  private void read(PartitionId partition, int grain) {
    GrainModel.Read read = check.register(partition, grain).read();
    Attempts attempts =
        new Attempts(
            partition,
            "reads " + grain,
            (server, epoch, then) -> server.read(partition, epoch, range(grain, 1), then),
            (outcome, content) -> {
              int value = ((SimulatedCopy.Values) content).values()[0];
              if (!read.end(value)) {
                check.fail(
                    "client %d has read %d at %d of %d, it may be %s",
                    number, value, grain, partition.number(), read);
              }
              next();
            });
    SimulatedServer location = world.servers().get((number + 2) % world.servers().size());
    if (world.readsSecondaries
        && map.get(partition).inSync().indexOf(location.id) > 0
        && requests % 8 != 0) {
      attempts.sendToSecondary(location, range(grain, 1));
    } else {
      attempts.send();
    }
  }

  /** COMPARE AND WRITE: only this client writes there, so it knows what there is. */
  private void change(PartitionId partition, int grain) {
    GrainModel register = check.register(partition, grain);
    int there = register.value();
    if (there < 0) {
      next();
      return;
    }
    int value = register.write();
    long first = map.get(partition).epoch();
    Command command = new Command(partition, grain, value);
    RequestId id = new RequestId("client " + number, 1, requests);
    new Attempts(
            partition,
            "changes " + there + " to " + value + " at " + grain,
            (server, epoch, then) ->
                server
                    .leading(partition)
                    .change(
                        epoch,
                        first,
                        range(grain, 1),
                        found ->
                            ((SimulatedCopy.Values) found).values()[0] == there
                                ? new SimulatedCopy.Values(new int[] {value})
                                : null,
                        id,
                        outcome -> then.accept(outcome, null)),
            (outcome, read) -> {
              if (outcome == RequestOutcome.DONE) {
                answeredAt = first; // The answer may be that of the first attempt.
                command.written(outcome, this::next);
                return;
              }
              if (outcome == RequestOutcome.MISCOMPARE && !register.hasLostWhileWriting()) {
                check.fail(
                    "client %d can't change %d to %d at %d of %d",
                    number, there, value, grain, partition.number());
              }
              register.ended();
              next();
            })
        .send();
  }

  /** As its server does by itself, beside this client's requests. */
  CompletableFuture<IoStatus> flushAll() {
    CompletableFuture<IoStatus> all = CompletableFuture.completedFuture(IoStatus.OK);
    for (PartitionId partition : partitions) {
      CompletableFuture<PartitionState> one = new CompletableFuture<>();
      new Flush(partition, one::complete).send();
      all = all.thenCombine(one, (status, entry) -> status);
    }
    return all;
  }

  /** Asks all members of the set; begins anew unless all have done it. */
  private final class Flush {
    private final PartitionId partition;
    private final Consumer<PartitionState> done;
    private long round;

    Flush(PartitionId partition, Consumer<PartitionState> done) {
      this.partition = partition;
      this.done = done;
    }

    void send() {
      int[] acknowledged = check.acknowledged(partition);
      PartitionState entry = map.get(partition);
      long attempt = ++round;
      int[] awaited = {entry.inSync().size()};
      Reply reply =
          outcome -> {
            if (outcome != RequestOutcome.DONE) {
              world.after(world.random(SimulatedWorld.MILLI, TIMEOUT), () -> again(attempt));
            } else if (--awaited[0] == 0 && attempt == round) {
              round++;
              world.say(() -> "client " + number + "  has flushed " + partition.number());
              check.flushed(partition, acknowledged);
              world.touch(partition);
              done.accept(entry);
            }
          };
      world.say(
          () -> "client " + number + "  flushes " + partition.number() + " at " + entry.inSync());
      for (ServerId id : entry.inSync()) {
        SimulatedServer server = world.server(id);
        long run = server.run();
        world.after(
            latency(), () -> server.run(run, () -> server.flush(partition, entry.epoch(), reply)));
      }
      world.after(TIMEOUT, () -> again(attempt));
    }

    private void again(long attempt) {
      if (attempt == round) {
        map.put(partition, world.entry(partition));
        send();
      }
    }
  }

  private long latency() {
    return world.happens(0.01)
        ? world.random(SimulatedWorld.MILLI, 4 * SimulatedWorld.SECOND)
        : world.random(SimulatedWorld.MILLI / 20, SimulatedWorld.MILLI);
  }

  private interface Begin {
    void at(SimulatedServer primary, long epoch, BiConsumer<RequestOutcome, Content> then);
  }

  /** One request, as often as it takes. */
  private final class Attempts {
    private final PartitionId partition;
    private final String what;
    private final Begin begin;
    private final BiConsumer<RequestOutcome, Content> done;
    private long current;
    private long sentAt;

    Attempts(
        PartitionId partition, String what, Begin begin, BiConsumer<RequestOutcome, Content> done) {
      this.partition = partition;
      this.what = what;
      this.begin = begin;
      this.done = done;
    }

    void send() {
      long attempt = ++attempts;
      current = attempt;
      PartitionState entry = map.get(partition);
      sentAt = entry.epoch();
      SimulatedServer server = world.server(entry.primary());
      long run = server.run();
      world.say(
          () ->
              "client " + number + "  " + what + " of " + partition.number() + " at " + server.id);
      world.after(
          latency(),
          () ->
              server.run(
                  run, () -> server.request(number, attempt, () -> begin(server, entry, attempt))));
      world.after(world.random(200 * SimulatedWorld.MILLI, timeout), () -> again(attempt));
    }

    void sendToSecondary(SimulatedServer server, Range range) {
      long attempt = ++attempts;
      current = attempt;
      long epoch = map.get(partition).epoch();
      world.say(
          () ->
              "client "
                  + number
                  + "  "
                  + what
                  + " of "
                  + partition.number()
                  + " at secondary "
                  + server.id);
      Runnable read =
          () ->
              server.readAsSecondary(
                  partition,
                  epoch,
                  range,
                  (outcome, content) -> answered(server, attempt, outcome, content));
      server.run(server.run(), () -> server.request(number, attempt, read));
      world.after(world.random(200 * SimulatedWorld.MILLI, timeout), () -> again(attempt));
    }

    private void begin(SimulatedServer server, PartitionState entry, long attempt) {
      if (server.leading(partition) == null) {
        answered(server, attempt, RequestOutcome.MOVED, null);
        return;
      }
      begin.at(
          server, entry.epoch(), (outcome, content) -> answered(server, attempt, outcome, content));
    }

    private void answered(
        SimulatedServer server, long attempt, RequestOutcome outcome, Content content) {
      boolean isAnswer =
          outcome == RequestOutcome.DONE
              || outcome == RequestOutcome.DURABLE
              || outcome == RequestOutcome.MISCOMPARE
              || outcome == RequestOutcome.UNKNOWN;
      if (world.happens(0.01)) {
        world.say(() -> "client " + number + "  gets no answer: " + what);
      } else if (attempt == current && isAnswer) {
        current = 0;
        world.say(
            () ->
                "client "
                    + number
                    + "  "
                    + what
                    + ": "
                    + outcome
                    + " "
                    + (content == null ? "" : content));
        answeredAt = sentAt;
        done.accept(outcome, content);
        world.touch(partition);
      } else if (attempt == current) {
        world.after(
            world.random(SimulatedWorld.MILLI, 50 * SimulatedWorld.MILLI), () -> again(attempt));
      }
      server.ended(number);
    }

    private void again(long attempt) {
      if (attempt == current) {
        map.put(partition, world.entry(partition));
        send();
      }
    }
  }
}
