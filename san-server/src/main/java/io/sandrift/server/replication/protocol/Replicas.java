package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of one run of a server, and the leases that they share. Whoever drives it calls
 * {@link #tick} several times a second, and hands in what other servers send, one call at a time.
 */
public final class Replicas {

  private final ReplicaHost host;
  private final Map<PartitionId, Replica> replicas = new HashMap<>();
  private final Map<Replica, IdleSync> syncOf = new HashMap<>();
  private final Set<IdleSync> syncs = new LinkedHashSet<>();

  /** Replicas that go by all rules, and clear their marks once a minute. */
  public Replicas(
      ServerId self,
      long process,
      ReplicaEnvironment environment,
      boolean hasLeases,
      Duration unsureWait) {
    this(
        self,
        process,
        environment,
        hasLeases,
        unsureWait,
        Duration.ofMinutes(1),
        SafetyRule.Book.ALL);
  }

  /**
   * @param process a number that no other run of this server has
   * @param hasLeases whether clocks can be relied on
   * @param unsureWait how long a copy that lost power waits for members that may not have
   * @param clearEvery how often marks are cleared
   */
  Replicas(
      ServerId self,
      long process,
      ReplicaEnvironment environment,
      boolean hasLeases,
      Duration unsureWait,
      Duration clearEvery,
      SafetyRule.Book rules) {
    Leases leases = new Leases(process, rules);
    LeaseRenewals renewals = new LeaseRenewals(self, environment, leases, replicas);
    this.host =
        new ReplicaHost(
            self,
            process,
            environment,
            leases,
            renewals,
            hasLeases,
            clearEvery.toNanos(),
            environment.now(),
            unsureWait.toNanos(),
            rules);
  }

  /**
   * Takes up a partition that has a replica here.
   *
   * @param entry as read after this process has started
   * @param sync shared by the partitions that one sync makes durable
   */
  public Replica add(PartitionId partition, LocalCopy copy, PartitionEntry entry, IdleSync sync) {
    Replica replica = new Replica(partition, host, copy, entry);
    replicas.put(partition, replica);
    sync.add(replica);
    syncOf.put(replica, sync);
    syncs.add(sync);
    return replica;
  }

  /**
   * Gives a replica up.
   *
   * @param quiet run once nothing is being written to its copy
   */
  public void remove(Replica replica, Runnable quiet) {
    replicas.remove(replica.partition(), replica);
    IdleSync sync = syncOf.remove(replica);
    if (sync != null && sync.remove(replica)) {
      syncs.remove(sync);
    }
    replica.close(quiet);
  }

  public @Nullable Replica replica(PartitionId partition) {
    return replicas.get(partition);
  }

  public int size() {
    return replicas.size();
  }

  /** Gives the lead away wherever another member can have it; returns those replicas. */
  public List<Replica> handOverAll() {
    return replicas.values().stream().filter(Replica::handOver).toList();
  }

  /**
   * Time has gone on.
   *
   * @param isWell whether this server's store answers reads and writes within a second; otherwise
   *     it neither asks for leases nor grants any, and the others go on without it
   */
  public void tick(boolean isWell) {
    host.renewals().tick(isWell);
    if (isWell) {
      replicas.values().forEach(Replica::tick);
      long now = host.around().now();
      syncs.forEach(sync -> sync.tick(now, host.rules()));
    }
  }

  /**
   * Tells a member to take over a partition that has no replica here any more.
   *
   * @param entry names this server as the primary
   */
  public void release(PartitionId partition, PartitionEntry entry, ServerId member) {
    host.around()
        .send(member, new Message.Release(partition, LinkId.NONE, entry, false), answer -> {});
  }

  /** See {@link LeaseRenewals#meet}. */
  public void meet(PartitionEntry entry) {
    host.renewals().meet(entry);
  }

  /** Another server says something. */
  public void handle(ServerId from, Message message, Consumer<Answer> reply) {
    if (message instanceof Message.AskLease ask) {
      reply.accept(
          host.renewals().isWell()
              ? host.leases().answer(from, ask, host.around().now())
              : Answer.Plain.FAILED);
    } else if (message instanceof Message.OfPartition of) {
      Replica replica = replicas.get(of.partition());
      if (replica == null) {
        reply.accept(Answer.Plain.REFUSED);
      } else {
        replica.handle(from, of, reply);
      }
    }
  }
}
