package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A test fixture with one simulated partition of many grains, whose primary is {@link #a}. It
 * checks no invariants.
 */
final class ManyGrainsFixture {
  static final int GRAINS = 64;
  private static final PartitionId PARTITION = new PartitionId(new VolumeId(new UUID(1, 2)), 0);

  final SimulatedWorld world;
  final SimulatedServer a;
  final SimulatedServer b;

  /** How many writes with data were sent to {@link #b}. */
  int sentToB;

  /** While this many have been sent, further ones vanish. */
  int mostToB = Integer.MAX_VALUE;

  ManyGrainsFixture(int servers) {
    this(servers, SafetyRule.Book.ALL);
  }

  ManyGrainsFixture(int servers, SafetyRule.Book rules) {
    this(servers, rules, 0);
  }

  ManyGrainsFixture(int servers, SafetyRule.Book rules, long seed) {
    world = new SimulatedWorld(seed, true);
    world.trouble = 0;
    for (int i = 0; i < servers; i++) {
      world.servers().add(new SimulatedServer(world, "server-" + i, 1.2 - 0.1 * i, true, rules));
    }
    a = world.servers().get(0);
    b = world.servers().get(1);
    world.create(
        PARTITION,
        PartitionState.first(world.servers().stream().map(server -> server.id).toList()));
    world.servers().forEach(server -> server.create(PARTITION, GRAINS));
    world.swallows = this::swallows;
    a.start();
    await(() -> a.leading(PARTITION) != null);
    world.servers().forEach(SimulatedServer::start);
    awaitAllInSync();
  }

  private boolean swallows(SimulatedServer to, Message message) {
    if (to != b || !(message instanceof Message.Write write) || write.content().isEmpty()) {
      return false;
    }
    if (sentToB >= mostToB) {
      return true;
    }
    sentToB += (int) (write.range().length() / SimulatedCopy.GRAIN_BYTES);
    return false;
  }

  /** Repeats an order for half a minute, as the reconciler would. */
  void order(SimulatedServer... servers) {
    List<ServerId> ids = Stream.of(servers).map(server -> server.id).toList();
    for (int second = 0; second < 30 && !entry().replicas().equals(ids); second++) {
      primary().place(entry().epoch(), ids);
      pass(1);
    }
    pass(2);
  }

  PartitionState entry() {
    return world.entry(PARTITION);
  }

  SimulatedCopy disk(SimulatedServer server) {
    return server.copy(PARTITION);
  }

  PrimaryRole primary() {
    return world.server(entry().primary()).leading(PARTITION);
  }

  List<Integer> values(SimulatedServer server) {
    return IntStream.range(0, GRAINS).mapToObj(disk(server)::value).toList();
  }

  void pass(long seconds) {
    long until = world.now() + seconds * SimulatedWorld.SECOND;
    while (world.step(until)) {
      // Time passes.
    }
  }

  void await(BooleanSupplier condition) {
    long deadline = world.now() + 30 * SimulatedWorld.SECOND;
    while (!condition.getAsBoolean()) {
      assertThat(world.step(deadline)).as("in time, at %s", entry()).isTrue();
    }
  }

  void awaitAllInSync() {
    pass(1);
    await(() -> entry().inSync().size() == entry().replicas().size());
    pass(1);
  }

  void killB() {
    b.kill();
    await(() -> !entry().inSync().contains(b.id));
    pass(1);
  }

  /** Gives grains a value, from one up to another. 0 trims them. */
  void fill(int from, int to, int value) {
    for (int grain = from; grain < to; grain++) {
      assertThat(write(grain, value, 1)).isEqualTo(RequestOutcome.DONE);
    }
  }

  RequestOutcome write(int grain, int value, int minInSync) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    primary()
        .write(
            entry().epoch(),
            SimulatedCopy.range(grain, 1),
            new SimulatedCopy.Values(new int[] {value}),
            minInSync,
            outcome::complete);
    await(outcome::isDone);
    return outcome.join();
  }

  Answer compare(SimulatedServer asker) {
    return compare(asker, false);
  }

  Answer compare(SimulatedServer asker, boolean keepsPrimary) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    asker
        .replicas()
        .replica(PARTITION)
        .compare(SimulatedCopy.range(0, GRAINS), keepsPrimary, answer::complete);
    await(answer::isDone);
    return answer.join();
  }

  Optional<String> difference() {
    return values(a).equals(values(b))
        ? Optional.empty()
        : Optional.of("the copies are " + values(a) + " and " + values(b));
  }
}
