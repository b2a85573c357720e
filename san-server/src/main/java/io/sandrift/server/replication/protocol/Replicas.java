package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the replication protocol: it holds all replicas of one server process, and the
 * leases that they share. The caller calls {@link #tick} several times a second, and passes in
 * messages from other servers, one call at a time.
 */
public final class Replicas {

  private final SharedReplicaState host;
  private final Map<PartitionId, Replica> replicas = new HashMap<>();
  private final Map<Replica, IdleSync> syncOf = new HashMap<>();

  /** The syncs that a visit has found dirty. A write wakes its replica, so none is missed. */
  private final Set<IdleSync> dirty = new LinkedHashSet<>();

  /**
   * Creates replicas that follow all safety rules, and clear their marks once a minute.
   *
   * @param nextTurn runs the next slice of a long tick, after what has arrived meanwhile
   */
  public Replicas(
      ServerId self,
      long process,
      ReplicaEnvironment environment,
      Executor nextTurn,
      boolean hasLeases,
      Duration unsureWait) {
    this(
        self,
        process,
        environment,
        nextTurn,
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
      Executor nextTurn,
      boolean hasLeases,
      Duration unsureWait,
      Duration clearEvery,
      SafetyRule.Book rules) {
    Leases leases = new Leases(process, rules);
    TickSchedule ticks = new TickSchedule(self, environment, nextTurn);
    PeerDelays delays = new PeerDelays(environment, rules);
    LeaseRenewals renewals = new LeaseRenewals(self, environment, leases, delays, replicas, ticks);
    this.host =
        new SharedReplicaState(
            self,
            process,
            environment,
            leases,
            renewals,
            new GrantedReadLeases(),
            ticks,
            new ResyncStartLimiter(environment),
            hasLeases,
            clearEvery.toNanos(),
            environment.now(),
            unsureWait.toNanos(),
            rules);
  }

  /**
   * Adds the local replica of a partition.
   *
   * @param entry as read after this process has started
   * @param sync shared by the partitions that one sync makes durable
   */
  public Replica add(
      PartitionId partition, ReplicaStorage copy, PartitionState entry, IdleSync sync) {
    Replica replica = new Replica(partition, host, copy, entry);
    replicas.put(partition, replica);
    sync.add(replica);
    syncOf.put(replica, sync);
    host.ticks().add(replica);
    return replica;
  }

  /**
   * Closes and removes a replica.
   *
   * @param quiet runs once no write to it is in flight
   */
  public void remove(Replica replica, Runnable quiet) {
    replicas.remove(replica.partition(), replica);
    IdleSync sync = syncOf.remove(replica);
    if (sync != null) {
      sync.remove(replica);
    }
    host.ticks().remove(replica);
    host.joins().forget(replica);
    replica.close(quiet);
  }

  public @Nullable Replica replica(PartitionId partition) {
    return replicas.get(partition);
  }

  public int size() {
    return replicas.size();
  }

  /** How many replicas the next tick visits, besides those whose sleep ends. */
  public int awake() {
    return host.ticks().awake();
  }

  /**
   * Starts a handover of every primary role that another member can take, and returns those
   * replicas.
   */
  public List<Replica> handOverAll() {
    return replicas.values().stream().filter(Replica::handOver).toList();
  }

  /** Starts a handover of every primary role that one of these members can take. */
  public void handOverTo(BiPredicate<ServerId, VolumeId> isWanted) {
    for (Replica replica : List.copyOf(replicas.values())) {
      PrimaryRole role = replica.leading();
      if (role != null) {
        role.handOverToAny(server -> isWanted.test(server, replica.partition().volume()));
      }
    }
  }

  /**
   * Runs the periodic work, or its first slice; see {@link TickSchedule}.
   *
   * @param isHealthy whether this server's store answers reads and writes within a second. If not,
   *     the server neither requests nor grants leases, and the others continue without it.
   */
  public void tick(boolean isHealthy) {
    host.renewals().tick(isHealthy);
    if (isHealthy) {
      host.ticks().round(this::visit, this::tickSyncs);
      host.readPromises().dropExpired(host.environment().now());
    }
  }

  private boolean visit(Replica replica) {
    IdleSync sync = syncOf.get(replica);
    if (sync == null || !replica.equals(replicas.get(replica.partition()))) {
      return false;
    }
    if (host.renewals().isHealthy()) {
      replica.tick();
    }
    if (sync.isDirty()) {
      dirty.add(sync);
    }
    return true;
  }

  private void tickSyncs() {
    host.ticks()
        .forEach(
            dirty,
            sync -> {
              if (!sync.isDirty()) {
                dirty.remove(sync);
              } else if (host.renewals().isHealthy()) {
                sync.tick(host.environment().now(), host.rules());
              }
            });
  }

  /**
   * Tells a member to take over a partition that has no replica here any more.
   *
   * @param entry names this server as the primary
   */
  public void release(PartitionId partition, PartitionState entry, ServerId member) {
    host.release(partition, entry, member, answer -> {});
  }

  /** See {@link LeaseRenewals#requestFromNewPeers}. */
  public void requestFromNewPeers(PartitionState entry) {
    host.renewals().requestFromNewPeers(entry);
  }

  private Answer grant(ServerId primary, Message.AskLease ask) {
    host.renewals().contacts().asked(new ServerRun(primary, ask.process()));
    return host.leases().answer(primary, ask, host.environment().now());
  }

  /** Handles a message from another server. */
  public void handle(ServerId from, Message message, Consumer<Answer> reply) {
    if (message instanceof Message.AskLease ask) {
      reply.accept(host.renewals().isHealthy() ? grant(from, ask) : Answer.Plain.FAILED);
    } else if (message instanceof Message.ReturnReadLease returned) {
      host.readPromises().returned(returned.partition(), from, returned.link());
      reply.accept(Answer.Plain.DONE);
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
