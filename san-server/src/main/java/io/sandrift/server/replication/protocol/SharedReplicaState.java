package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.function.Consumer;

/**
 * The state that all replicas in one server process share.
 *
 * @param self this server
 * @param process distinguishes this process from the server's others
 * @param hasLeases whether clocks can be relied on; otherwise members are asked for each batch
 * @param clearEvery how often marks are cleared, in nanoseconds
 * @param startedAt when this process started
 * @param unsureWait how long an unsure replica waits for silent members, in nanoseconds
 * @param rules the safety rules in force: all, except in a simulation
 */
record SharedReplicaState(
    ServerId self,
    long process,
    ReplicaEnvironment environment,
    Leases leases,
    LeaseRenewals renewals,
    GrantedReadLeases readPromises,
    TickSchedule ticks,
    ResyncStartLimiter joins,
    boolean hasLeases,
    long clearEvery,
    long startedAt,
    long unsureWait,
    SafetyRule.Book rules) {

  /** Whether a secondary may still hold a read lease that this server has given. */
  boolean hasPromisedReads(PartitionId partition, ServerId server) {
    long now = environment.now();
    return readPromises.isPromised(partition, server, now)
        || (now - startedAt < Leases.PROMISE_DURATION
            && rules.has(SafetyRule.A_NEW_PROCESS_KEEPS_ITS_READERS));
  }

  /**
   * Tells a member to take over, whatever link it follows. This server must not lead by the entry.
   */
  void release(
      PartitionId partition, PartitionState entry, ServerId member, Consumer<Answer> then) {
    boolean hasReaders = hasReadersBesides(member, partition, entry);
    environment.send(
        member, new Message.Release(partition, LinkId.NONE, entry, false, hasReaders), then);
  }

  /** Whether a secondary other than the next primary may hold a read lease. */
  boolean hasReadersBesides(ServerId next, PartitionId partition, PartitionState entry) {
    return entry.inSync().stream()
        .anyMatch(
            server ->
                !server.equals(self)
                    && !server.equals(next)
                    && hasPromisedReads(partition, server));
  }
}
