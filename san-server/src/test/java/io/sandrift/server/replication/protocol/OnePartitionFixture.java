package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A test fixture with one simulated partition, in which only the faults that a test injects occur.
 * It begins with all replicas in sync, and {@link #a} as primary. Wrong data throw {@link
 * ProtocolInvariants.Violation}.
 */
final class OnePartitionFixture {

  private static final PartitionId PARTITION = new PartitionId(new VolumeId(new UUID(1, 2)), 0);
  private static final Range GRAIN = SimulatedCopy.range(0, 1);

  final SimulatedWorld world = new SimulatedWorld(0, true);
  final SimulatedServer a;
  final SimulatedServer b;

  private final ProtocolInvariants check;
  private final GrainModel register;

  OnePartitionFixture(int servers, SafetyRule.Book rules) {
    this(servers, rules, 0.1);
  }

  OnePartitionFixture(int servers, SafetyRule.Book rules, double slower) {
    this(servers, rules, slower, true);
  }

  static OnePartitionFixture withoutLeases(SafetyRule.Book rules) {
    return withoutLeases(2, rules);
  }

  static OnePartitionFixture withoutLeases(int servers, SafetyRule.Book rules) {
    return new OnePartitionFixture(servers, rules, 0.1, false);
  }

  /** Two servers with a blank entry. Neither has started. */
  static OnePartitionFixture ofNewVolume(SafetyRule.Book rules) {
    return new OnePartitionFixture(2, rules, 0.1, true, PartitionState::blank);
  }

  private OnePartitionFixture(
      int servers, SafetyRule.Book rules, double slower, boolean hasLeases) {
    this(servers, rules, slower, hasLeases, UnaryOperator.identity());
    a.start();
    awaitLead(a);
    world.servers().forEach(SimulatedServer::start);
    awaitAllInSync();
  }

  private OnePartitionFixture(
      int servers,
      SafetyRule.Book rules,
      double slower,
      boolean hasLeases,
      UnaryOperator<PartitionState> first) {
    check = new ProtocolInvariants(world, List.of(PARTITION), 2, hasLeases);
    register = check.register(PARTITION, 0);
    world.trouble = 0;
    world.changed = check::lost;
    world.leads = check::leads;
    for (int i = 0; i < servers; i++) {
      // Each clock is slower than the one before, so they take over in this order.
      world
          .servers()
          .add(new SimulatedServer(world, "server-" + i, 1.2 - slower * i, hasLeases, rules));
    }
    a = world.servers().get(0);
    b = world.servers().get(1);
    world.create(
        PARTITION,
        first.apply(
            PartitionState.first(world.servers().stream().map(server -> server.id).toList())));
    world.servers().forEach(server -> server.create(PARTITION, check.grains()));
  }

  void replaceEntry(PartitionState entry) {
    world.replace(PARTITION, entry);
  }

  /** Data that no server serves are as good as lost, so that is a violation too. */
  void requireLead(SimulatedServer server) {
    long deadline = world.now() + 20 * SimulatedWorld.SECOND;
    while (leading(server) == null) {
      if (!world.step(deadline)) {
        check.fail("%s doesn't lead after 20 s", server.id);
      }
      check.lookAtData();
    }
  }

  PartitionState entry() {
    return world.entry(PARTITION);
  }

  SimulatedCopy disk(SimulatedServer server) {
    return server.copy(PARTITION);
  }

  PrimaryRole leading(SimulatedServer server) {
    return server.leading(PARTITION);
  }

  void pass(long millis) {
    long until = world.now() + millis * SimulatedWorld.MILLI;
    while (world.step(until)) {
      check.lookAtData();
    }
  }

  void await(BooleanSupplier condition) {
    long deadline = world.now() + 10 * SimulatedWorld.SECOND;
    while (!condition.getAsBoolean()) {
      assertThat(world.step(deadline))
          .withFailMessage(() -> "still waiting after 10 s:\n" + String.join("\n", world.lines()))
          .isTrue();
      check.lookAtData();
    }
  }

  void awaitLead(SimulatedServer server) {
    await(() -> leading(server) != null);
  }

  void awaitAllInSync() {
    pass(1000);
    await(() -> entry().inSync().size() == entry().replicas().size());
    pass(500);
  }

  /** From now on only clients reach it. */
  void isolate(SimulatedServer server) {
    server.isCutFromZooKeeper = true;
    world.servers().forEach(other -> server.isCutFrom.add(other.id));
  }

  Replica replica(SimulatedServer server) {
    return server.replicas().replica(PARTITION);
  }

  void reopen(SimulatedServer server) {
    server.reopenAfter(PARTITION, 0);
  }

  void tellEntry(SimulatedServer server) {
    server.hear(PARTITION, entry());
  }

  void cutPower(SimulatedServer server) {
    server.cutPower();
    check.lost();
  }

  /** Sends the next value, and lets a moment pass. */
  void write(SimulatedServer at) {
    send(
        at,
        entry().epoch(),
        register.write(),
        outcome -> {
          if (outcome == RequestOutcome.DONE) {
            check.acknowledged(PARTITION, 0);
            world.touch(PARTITION);
          }
        });
  }

  /** A write at {@link #a} reaches the other secondaries, and waits for this one. */
  void writeAtAllBut(SimulatedServer missed) {
    world.swallows = (to, message) -> to == missed && message instanceof Message.Write;
    write(a);
    world.swallows = (to, message) -> false;
  }

  /** One attempt of a write arrives. */
  void send(SimulatedServer at, long epoch, int value, Reply reply) {
    leading(at).write(epoch, GRAIN, new SimulatedCopy.Values(new int[] {value}), reply);
    pass(20);
  }

  /** Sends the same COMPARE AND WRITE of 0 to 1 each time, and lets a moment pass. */
  CompletableFuture<RequestOutcome> compareAndWrite(SimulatedServer at, long firstEpoch) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    if (!register.may(1)) {
      register.write();
    }
    PrimaryRole.Change change =
        there ->
            ((SimulatedCopy.Values) there).values()[0] == 0
                ? new SimulatedCopy.Values(new int[] {1})
                : null;
    leading(at)
        .change(
            entry().epoch(),
            firstEpoch,
            GRAIN,
            change,
            new RequestId("client", 1, 1),
            outcome::complete);
    pass(20);
    return outcome;
  }

  /** The client waits no longer for its write, and doesn't repeat it. */
  void giveUpWrite() {
    register.ended();
  }

  /** Sends a read by the map that this server leads by, and lets a moment pass. */
  void read(SimulatedServer at) {
    at.read(PARTITION, leading(at).since(), GRAIN, checkedRead(at, new CompletableFuture<>()));
    pass(20);
  }

  /** Sends a read by the map that this secondary has, and lets a moment pass. */
  CompletableFuture<RequestOutcome> readAsSecondary(SimulatedServer at) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    at.readAsSecondary(PARTITION, replica(at).entry().epoch(), GRAIN, checkedRead(at, outcome));
    pass(20);
    return outcome;
  }

  private BiConsumer<RequestOutcome, Content> checkedRead(
      SimulatedServer at, CompletableFuture<RequestOutcome> result) {
    GrainModel.Read read = register.read();
    return (outcome, content) -> {
      if (outcome == RequestOutcome.DONE
          && !read.end(((SimulatedCopy.Values) content).values()[0])) {
        check.fail("%s was read at %s, it may be %s", content, at.id, read);
      }
      world.touch(PARTITION);
      result.complete(outcome);
    };
  }

  /** Sends a flush to one member, and lets a moment pass. */
  CompletableFuture<RequestOutcome> flush(SimulatedServer at, long epoch) {
    CompletableFuture<RequestOutcome> outcome = new CompletableFuture<>();
    at.flush(PARTITION, epoch, outcome::complete);
    pass(20);
    return outcome;
  }
}
