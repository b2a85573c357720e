package io.sandrift.server.hosting.lun;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.server.hosting.lun.SimulatedCluster.Server;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.scsi.disk.Initiator;
import io.sandrift.server.scsi.disk.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nothing that the cluster does by itself changes a host's reservation or registration unnoticed.
 * Seeded hosts share a volume while sessions move, servers stop, die and return, and multipath is
 * switched. Each host knows only what its own commands have told it.
 */
@Tag("S11")
class SharingHostsTest {

  private static final int SCHEDULES = 60;
  private static final int ACTIONS = 80;
  private static final int SERVERS = 3;

  private static final String GOOD = "GOOD";
  private static final String CONFLICT = "RESERVATION_CONFLICT";
  private static final String WRITE = "2a 00 00 00 00 00 00 00 01 00";

  @Test
  void registeredHostsKeepWritingAndFencedHostsStayOut() {
    run(FencingHosts::new);
  }

  @Test
  void aHostThatHasLostItsReserveIsToldBeforeItWritesAgain() {
    run(ReservingHosts::new);
  }

  private static void run(LongFunction<Schedule> schedules) {
    IntSummaryStatistics changes = new IntSummaryStatistics();
    Seeds.each(SCHEDULES, seed -> changes.accept(schedules.apply(seed).run()));
    assertThat(changes.getAverage()).as("changes that hosts have made").isGreaterThan(3);
  }

  private static final class Host {
    final long key;

    /** The server that it logs in to while the volume is multipath. */
    final Server path;

    Server server;
    Initiator session;
    CompletableFuture<?> command = CompletableFuture.completedFuture(null);

    Host(long key, Server path) {
      this.key = key;
      this.path = path;
    }

    boolean isIdle() {
      return session != null && command.isDone();
    }

    @Override
    public String toString() {
      return "host-" + key;
    }
  }

  /** The cluster's side of a schedule. Subclasses add the hosts' commands and expectations. */
  private abstract static class Schedule {
    final SimulatedCluster cluster;
    final Random random;
    final List<Host> hosts;
    int changes;
    private boolean isMultipath;

    Schedule(long seed) {
      cluster = new SimulatedCluster(seed, SERVERS);
      random = cluster.random();
      hosts =
          IntStream.range(0, SERVERS).mapToObj(i -> new Host(i + 1, cluster.server(i))).toList();
      isMultipath = random.nextBoolean();
      hosts.forEach(this::logIn);
    }

    /** Has an idle host begin a change. */
    abstract void change(Host host);

    /** Has an idle host use the volume, and checks the answers. */
    abstract void check(Host host);

    abstract void checkAtTheEnd();

    /** Any answer may carry a unit attention. */
    void saw(Host host, String answer) {}

    int run() {
      for (int i = 0; i < ACTIONS; i++) {
        act();
        checkFor(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 100 : 4000)));
      }
      cluster.servers().forEach(this::start);
      hosts.forEach(this::logIn);
      checkFor(SimulatedCluster.SESSION_TIMEOUT.multipliedBy(2));
      checkAtTheEnd();
      return changes;
    }

    private void act() {
      Host host = any(hosts);
      Server server = any(cluster.servers());
      switch (random.nextInt(20)) {
        case 0, 1, 2 -> move(host);
        case 3 -> drain(server);
        case 4 -> kill(server);
        case 5 -> {
          drain(server);
          kill(server);
        }
        case 6 -> {
          cluster.servers().forEach(this::kill);
          cluster.servers().forEach(this::start);
        }
        case 7 -> isMultipath = !isMultipath;
        case 8, 9, 10 -> cluster.servers().forEach(this::start);
        default -> {
          if (host.isIdle()) {
            change(host);
          }
        }
      }
      hosts.forEach(this::logIn);
    }

    private void move(Host host) {
      if (host.session != null) {
        if (!host.command.isDone()) {
          host.command.cancel(false);
          host.session.abort();
        }
        host.session.close();
        host.session = null;
      }
    }

    private void drain(Server server) {
      if (server.isAlive()) {
        hosts.stream().filter(host -> host.server == server).forEach(this::move);
        server.closeUnit();
      }
    }

    private void kill(Server server) {
      server.kill();
      for (Host host : hosts) {
        if (host.server == server) {
          host.command.cancel(false);
          host.session = null;
        }
      }
    }

    private void start(Server server) {
      if (!server.isAlive()) {
        server.start();
        server.closeUnit();
      }
    }

    private void logIn(Host host) {
      Server server = isMultipath ? host.path : any(cluster.servers());
      if (host.session == null && server.isAlive()) {
        server.openUnit();
        host.server = server;
        host.session =
            new Initiator(
                server.disk(),
                host.toString(),
                isMultipath ? PortalGroup.of(server.id) : PortalGroup.COMMON);
      }
    }

    private void checkFor(Duration time) {
      boolean[] isOver = {false};
      cluster.after(time.toNanos(), () -> isOver[0] = true);
      while (!isOver[0]) {
        cluster.step();
        // A host that is silent for a while may be moved with its unit attentions pending.
        Host host = any(hosts);
        if (host.isIdle() && random.nextInt(4) == 0) {
          check(host);
        }
      }
    }

    /** The listener isn't called if the session ends first. */
    void begin(Host host, String cdb, byte[] data, Consumer<String> listener) {
      CompletableFuture<Reply> reply = host.session.begin(cdb, data).copy();
      host.command = reply;
      reply.thenAccept(
          answer -> {
            saw(host, answer.summary());
            listener.accept(answer.summary());
          });
    }

    Reply send(Host host, String cdb, byte[] data) {
      Reply reply = host.session.send(cdb, data);
      saw(host, reply.summary());
      return reply;
    }

    String write(Host host) {
      return send(host, WRITE, new byte[512]).summary();
    }

    /** Repeats a write after a unit attention. */
    String writeAtLast(Host host) {
      String answer = write(host);
      return answer.startsWith("UNIT_ATTENTION") ? writeAtLast(host) : answer;
    }

    <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }
  }

  /**
   * Pacemaker's nodes: all register, one reserves for all registrants, and they fence each other.
   */
  private static final class FencingHosts extends Schedule {
    private static final int RESERVE = 1;
    private static final int PREEMPT_AND_ABORT = 5;
    private static final int REGISTER_AND_IGNORE_EXISTING_KEY = 6;

    // A host is in neither list while the outcome of a command that concerns it is unknown.
    private final List<Host> registered = new ArrayList<>();
    private final List<Host> fenced = new ArrayList<>();

    FencingHosts(long seed) {
      super(seed);
      for (Host host : hosts) {
        register(host);
        cluster.runUntil(host::isIdle);
      }
      Host first = hosts.get(0);
      out(first, RESERVE, 0, () -> {});
      cluster.runUntil(first::isIdle);
      changes = 0;
    }

    @Override
    void change(Host host) {
      Host victim = any(hosts);
      if (hosts.stream().anyMatch(each -> !each.command.isDone())) {
        return;
      }
      if (!registered.contains(host)) {
        register(host);
      } else if (victim != host && registered.remove(victim)) {
        out(host, PREEMPT_AND_ABORT, victim.key, () -> fenced.add(victim));
      }
    }

    private void register(Host host) {
      fenced.remove(host);
      out(host, REGISTER_AND_IGNORE_EXISTING_KEY, host.key, () -> registered.add(host));
    }

    private void out(Host host, int action, long actionKey, Runnable ifGood) {
      begin(
          host,
          "5f %02x 05 00 00 00 00 00 18 00".formatted(action),
          ByteBuffer.allocate(24).putLong(host.key).putLong(actionKey).array(),
          answer -> {
            if (answer.equals(GOOD)) {
              changes++;
              ifGood.run();
            }
          });
    }

    @Override
    void check(Host host) {
      String answer = write(host);
      if (registered.contains(host)) {
        assertThat(answer).as("a write of registered %s", host).isNotEqualTo(CONFLICT);
      } else if (fenced.contains(host)) {
        assertThat(answer).as("a write of fenced %s", host).isNotEqualTo(GOOD);
      }
      Reply reply = send(host, "5e 00 00 00 00 00 00 10 00 00", new byte[0]);
      if (reply.summary().equals(GOOD)) {
        ByteBuffer fields = reply.fields();
        List<Long> keys =
            IntStream.range(0, fields.getInt(4) / Long.BYTES)
                .mapToObj(i -> fields.getLong(8 + i * Long.BYTES))
                .toList();
        registered.forEach(each -> assertThat(keys).contains(each.key));
        fenced.forEach(each -> assertThat(keys).doesNotContain(each.key));
      }
    }

    @Override
    void checkAtTheEnd() {
      registered.forEach(host -> assertThat(writeAtLast(host)).isEqualTo(GOOD));
      fenced.forEach(host -> assertThat(writeAtLast(host)).isEqualTo(CONFLICT));
    }
  }

  /** VMFS without ATS: hosts take turns with RESERVE, and break a reservation with a reset. */
  private static final class ReservingHosts extends Schedule {
    /** The hosts that believe that they hold the volume. */
    private final List<Host> holders = new ArrayList<>();

    /** Those among them in whose time another host has written. */
    private final List<Host> overtaken = new ArrayList<>();

    ReservingHosts(long seed) {
      super(seed);
    }

    @Override
    void change(Host host) {
      if (holders.contains(host)) {
        if (random.nextInt(4) == 0) {
          release(host);
        }
      } else if (random.nextInt(8) == 0) {
        host.server.disk().reset(host.session.nexus());
      } else {
        begin(
            host,
            "16 00 00 00 00 00",
            new byte[0],
            answer -> {
              if (answer.equals(GOOD)) {
                changes++;
                holders.add(host);
              }
            });
      }
    }

    private void release(Host host) {
      forget(host);
      begin(host, "17 00 00 00 00 00", new byte[0], answer -> {});
    }

    @Override
    void saw(Host host, String answer) {
      if (answer.startsWith("UNIT_ATTENTION")) {
        forget(host);
      }
    }

    private void forget(Host host) {
      holders.remove(host);
      overtaken.removeIf(host::equals);
    }

    @Override
    void check(Host host) {
      String answer = write(host);
      if (holders.contains(host)) {
        assertThat(answer).as("a write of holder %s", host).isNotEqualTo(CONFLICT);
      }
      if (answer.equals(GOOD)) {
        assertThat(overtaken).as("holders that lost the volume unnoticed").doesNotContain(host);
        holders.stream()
            .filter(other -> other != host && !overtaken.contains(other))
            .forEach(overtaken::add);
      }
    }

    @Override
    void checkAtTheEnd() {
      for (Host host : hosts) {
        writeAtLast(host);
        release(host);
        cluster.runUntil(host::isIdle);
      }
      hosts.forEach(host -> assertThat(writeAtLast(host)).isEqualTo(GOOD));
    }
  }
}
