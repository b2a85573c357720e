package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a power cut, a block that verifies beats a doubted one, unless it may lack flushed writes.
 */
@Tag("S12")
class RotAfterPowerCutTest {
  private static final int GRAIN = 5;
  private static final int ROT = 99;

  @ParameterizedTest(name = "{0} copies")
  @ValueSource(ints = {2, 3})
  void theCopyThatVerifiesWinsWhoeverLeads(int servers) {
    for (int bad = 0; bad < servers; bad++) {
      ManyGrainsFixture copies = flushed(servers);
      copies.world.servers().forEach(SimulatedServer::cutPower);
      doubt(copies, copies.world.servers().get(bad), ROT);

      copies.world.servers().forEach(SimulatedServer::start);
      copies.pass(10);
      copies.awaitAllInSync();

      assertThat(copies.world.servers()).allMatch(server -> copies.disk(server).value(GRAIN) == 1);
    }
  }

  @Test
  void aStaleCopyDoesNotBeatAWriteThatItHasMissed() {
    ManyGrainsFixture copies = flushed(2);
    copies.killB();
    copies.fill(GRAIN, GRAIN + 1, 2);
    copies.a.cutPower();
    doubt(copies, copies.a, 2);

    copies.world.servers().forEach(SimulatedServer::start);
    copies.pass(10);
    copies.awaitAllInSync();

    assertThat(copies.world.servers()).allMatch(server -> copies.disk(server).value(GRAIN) == 2);
  }

  /** The cut has met a write, so each copy has either version, verified or not. */
  @Test
  void threeCopiesEndEqualWhicheverResyncIsFaster() {
    Seeds.each(
        500,
        seed -> {
          ManyGrainsFixture copies = flushed(new ManyGrainsFixture(3, SafetyRule.Book.ALL, seed));
          List<SimulatedServer> servers = copies.world.servers();
          servers.forEach(SimulatedServer::cutPower);
          for (SimulatedServer server : servers) {
            copies.disk(server).falsify(GRAIN, copies.world.happens(0.5) ? 1 : 2);
            copies.disk(server).doubted.set(GRAIN, copies.world.happens(0.4));
          }
          copies.world.slowness = 0.2;

          servers.forEach(SimulatedServer::start);
          copies.pass(10);
          copies.awaitAllInSync();

          assertThat(servers)
              .map(server -> copies.disk(server).value(GRAIN))
              .containsOnly(copies.disk(copies.a).value(GRAIN));
        });
  }

  /** The repair searches again if the second copy gets in sync meanwhile. */
  @Test
  void aVersionThatVerifiesWinsThoughItsCopyAnswersOnlyOnce() {
    Seeds.each(
        100,
        seed -> {
          ManyGrainsFixture copies = flushed(new ManyGrainsFixture(3, SafetyRule.Book.ALL, seed));
          List<SimulatedServer> servers = copies.world.servers();
          servers.forEach(SimulatedServer::cutPower);
          doubt(copies, copies.a, ROT);
          doubt(copies, copies.b, ROT);
          AtomicInteger requests = new AtomicInteger();
          copies.world.swallows =
              (to, message) ->
                  to == servers.get(2)
                      && message instanceof Message.AskSalvage
                      && requests.incrementAndGet() > 1;
          copies.world.slowness = 0.2;

          servers.forEach(SimulatedServer::start);
          copies.pass(10);
          copies.awaitAllInSync();

          assertThat(servers).map(server -> copies.disk(server).value(GRAIN)).containsOnly(1);
        });
  }

  private static ManyGrainsFixture flushed(int servers) {
    return flushed(new ManyGrainsFixture(servers));
  }

  /** The grain is durable, and still marked. */
  private static ManyGrainsFixture flushed(ManyGrainsFixture copies) {
    copies.fill(GRAIN, GRAIN + 1, 1);
    copies.world.servers().forEach(server -> copies.disk(server).writeBack(GRAIN));
    return copies;
  }

  private static void doubt(ManyGrainsFixture copies, SimulatedServer server, int value) {
    copies.disk(server).falsify(GRAIN, value);
    copies.disk(server).doubted.set(GRAIN);
  }
}
