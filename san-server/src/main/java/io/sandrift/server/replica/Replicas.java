package io.sandrift.server.replica;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of one run of a server, and the leases that they share. Whoever drives it calls
 * {@link #tick} several times a second, and hands in what other servers send, one call at a time.
 */
public final class Replicas {

  private final Host host;
  private final Map<PartitionId, Replica> replicas = new HashMap<>();

  /** Those that were asked for a lease since the last renewal began. */
  private final Set<ServerId> asked = new HashSet<>();

  private long renewAt;
  private boolean isWell = true;

  /** Replicas that go by all rules, and clear their marks once a minute. */
  public Replicas(ServerId self, long process, Surroundings around, boolean hasLeases) {
    this(self, process, around, hasLeases, Duration.ofMinutes(1), Rule.Book.ALL);
  }

  /**
   * @param process a number that no other run of this server has
   * @param hasLeases whether clocks can be relied on
   * @param clearEvery how often marks are cleared
   */
  Replicas(
      ServerId self,
      long process,
      Surroundings around,
      boolean hasLeases,
      Duration clearEvery,
      Rule.Book rules) {
    this.host =
        new Host(
            self,
            process,
            around,
            new Leases(process, rules),
            hasLeases,
            clearEvery.toNanos(),
            rules);
    this.renewAt = around.now();
  }

  /**
   * Takes up a partition that has a replica here.
   *
   * @param entry as read after this process has started
   */
  public Replica add(PartitionId partition, LocalCopy copy, PartitionEntry entry) {
    Replica replica = new Replica(partition, host, copy, entry);
    replicas.put(partition, replica);
    return replica;
  }

  /**
   * Gives a replica up.
   *
   * @param quiet run once nothing is being written to its copy
   */
  public void remove(Replica replica, Runnable quiet) {
    replicas.remove(replica.partition(), replica);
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
    this.isWell = isWell;
    if (!isWell) {
      return;
    }
    long now = host.around().now();
    if (now - renewAt >= 0) {
      renewAt = now + Leases.RENEW;
      Set<ServerId> others = new TreeSet<>();
      replicas.values().forEach(replica -> others.addAll(replica.entry().replicas()));
      others.remove(host.self());
      asked.clear();
      others.forEach(server -> renew(server, now));
    }
    replicas.values().forEach(Replica::tick);
  }

  /**
   * Asks servers that are new to this one for a lease now: a short join ends before the next
   * renewal.
   */
  public void meet(PartitionEntry entry) {
    for (ServerId server : entry.replicas()) {
      if (isWell && !server.equals(host.self()) && !asked.contains(server)) {
        renew(server, host.around().now());
      }
    }
  }

  private void renew(ServerId server, long askedAt) {
    asked.add(server);
    host.around()
        .send(
            server,
            host.leases().ask(server),
            answer -> {
              if (answer instanceof Answer.Granted granted) {
                host.leases().granted(server, granted, askedAt);
                granted.left().forEach((partition, link) -> heardOfLeft(server, partition, link));
                replicas.values().forEach(replica -> renewed(replica, server, granted));
              } else if (answer == Answer.Plain.LOST) {
                replicas.values().forEach(replica -> unreachable(replica, server, askedAt));
              }
            });
  }

  private void heardOfLeft(ServerId server, PartitionId partition, Link link) {
    Replica replica = replicas.get(partition);
    if (replica != null && replica.leading() != null) {
      replica.leading().membership().left(server, link);
    }
  }

  private static void unreachable(Replica replica, ServerId server, long askedAt) {
    Leading leading = replica.leading();
    Member member = leading == null ? null : leading.membership().member(server);
    if (leading != null && member != null && !member.hasGrantedAfter(askedAt)) {
      leading.lost(member);
    }
  }

  private static void renewed(Replica replica, ServerId server, Answer.Granted granted) {
    Leading leading = replica.leading();
    if (leading != null && leading.membership().member(server) != null) {
      leading.membership().heard(server, granted.process());
      leading.changed();
    }
  }

  /** Another server says something. */
  public void handle(ServerId from, Message message, Consumer<Answer> reply) {
    if (message instanceof Message.AskLease ask) {
      reply.accept(
          isWell ? host.leases().answer(from, ask, host.around().now()) : Answer.Plain.FAILED);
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
