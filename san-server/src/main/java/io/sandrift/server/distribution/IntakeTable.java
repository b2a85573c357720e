package io.sandrift.server.distribution;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.policy.IntakeChange;
import io.sandrift.server.distribution.policy.IntakeState;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;

/**
 * Stores in ZooKeeper which server is the intake of each type of service, that is, the server that
 * takes its new clients. Changes use compare-and-set, so if two servers try to succeed the same
 * intake, only one wins.
 */
final class IntakeTable implements AutoCloseable {

  static final String INTAKES = ZnodeTree.INTAKES.path();

  private final ZnodeTable<IntakeState> table;

  /**
   * @param onChange called with each new state; must not block
   */
  IntakeTable(CuratorFramework zookeeper, Consumer<IntakeState> onChange) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            INTAKES,
            new ZnodeTable.Format<>(
                state -> Json.bytes(announcement(state)),
                znode ->
                    state(
                        Json.read(znode.getData(), DistributionMessages.IntakeAnnouncement.class)),
                DistributionException::new));
    table.onChange(service -> table.cached(service).ifPresent(onChange));
  }

  void start() {
    table.start();
  }

  /**
   * Applies a change unless another server made one first. Blocks on ZooKeeper.
   *
   * @return whether this call applied it
   */
  boolean change(IntakeChange change) {
    AtomicBoolean isFirst = new AtomicBoolean();
    table.update(
        change.after().service(),
        now -> {
          isFirst.set(now.map(IntakeState::epoch).orElse(0L) == change.before().epoch());
          return isFirst.get() ? Optional.of(change.after()) : now;
        });
    return isFirst.get();
  }

  @Override
  public void close() {
    table.close();
  }

  static DistributionMessages.IntakeAnnouncement announcement(IntakeState state) {
    ServerId intake = state.intake();
    ServerId previous = state.previous();
    return new DistributionMessages.IntakeAnnouncement(
        state.service(),
        intake == null ? null : intake.value(),
        previous == null ? null : previous.value(),
        state.epoch(),
        state.since().toEpochMilli());
  }

  static IntakeState state(DistributionMessages.IntakeAnnouncement announcement) {
    String intake = announcement.intake();
    String previous = announcement.previous();
    return new IntakeState(
        announcement.service(),
        intake == null ? null : new ServerId(intake),
        previous == null ? null : new ServerId(previous),
        announcement.epoch(),
        Instant.ofEpochMilli(announcement.sinceMillis()));
  }
}
