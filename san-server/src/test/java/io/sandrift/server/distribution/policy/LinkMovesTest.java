package io.sandrift.server.distribution.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The moves that the adaptive policy decides in a few windows with the same samples. */
@Tag("S10")
class LinkMovesTest {
  private static final double SPEED = 1200;

  private final BalancingPolicy policy =
      (BalancingPolicy) new PolicySpec("adaptive", Map.of()).create(Loads.inputs(1));
  private final List<LinkForecast.Demand> sessions = new ArrayList<>();
  private double latency = 0.1;
  private boolean isHostLocal;

  @Test
  void crowdedWritersWhoseDataFollowAreSpreadEvenly() {
    add(12, "a", 0, 100, Following.COPIES);

    assertThat(destinations()).containsExactly("b", "b", "b", "b", "c", "c", "c", "c");
  }

  @Test
  void writersWhoseDataWouldStayAreNotMoved() {
    add(12, "a", 0, 100, Following.PRIMARIES);

    assertThat(destinations()).isEmpty();
  }

  @Test
  void readersAreMovedToTheirSecondCopies() {
    add(12, "a", 100, 0, Following.NOTHING);

    assertThat(destinations()).contains("b", "c");
  }

  @Test
  void aSessionThatFillsAnyLinkStays() {
    add(1, "a", SPEED, 0, Following.COPIES);

    assertThat(destinations()).isEmpty();
  }

  @Test
  void hostsOnTheServersMachineStay() {
    isHostLocal = true;
    add(12, "a", 0, 100, Following.COPIES);

    assertThat(destinations()).isEmpty();
  }

  @Test
  void equallyCrowdedLinksKeepTheirSessions() {
    Stream.of("a", "b", "c").forEach(server -> add(4, server, 300, 0, Following.COPIES));

    assertThat(destinations()).isEmpty();
  }

  @Test
  void ofLinksThatAreAllFullTheOneWithTheLongestWaitsGivesSessions() {
    add(2, "b", 600, 0, Following.COPIES);
    add(2, "c", 600, 0, Following.COPIES);
    latency *= 4;
    add(8, "a", 150, 0, Following.COPIES);

    // The others' hosts may need all that they get, so the sessions aren't evened out fully.
    assertThat(destinations()).containsExactly("b", "c");
  }

  @Test
  void aServerGivesNoMoreSessionsWhileTheDataOfOthersAreLeavingIt() {
    add(12, "a", 0, 100, Following.COPIES);
    sessions.replaceAll(each -> sessions.indexOf(each) < 4 ? each.at(Loads.id("b")) : each);

    assertThat(destinations()).isEmpty();
  }

  @Test
  void aMoveSaysWhatHasToBeCopiedForItsGain() {
    add(12, "a", 0, 100, Following.COPIES);

    SessionMove first = moves().get(0);

    assertThat(first.reason()).contains("50 % of its volume");
    assertThat(first.numbers().get("link.after")).isLessThan(first.numbers().get("link.before"));
  }

  /** Adds sessions whose volumes have two copies, and their home at the sessions' server. */
  private void add(int count, String server, double read, double written, Following following) {
    ServerId home = Loads.id(server);
    DataSpread data =
        DataSpread.of(
            servers().filter(each -> !each.equals(home)).map(each -> List.of(home, each)).toList());
    SessionTraffic traffic = new SessionTraffic(read, written, data, following);
    for (int i = 0; i < count; i++) {
      String id = "s" + sessions.size();
      double rate = read + written;
      SessionLoad session =
          new SessionLoad(
              id,
              id,
              Loads.GOLD,
              Instant.EPOCH,
              rate,
              rate,
              rate * latency,
              Map.of(home, 1.0),
              0,
              0,
              home,
              isHostLocal,
              "",
              traffic);
      sessions.add(new LinkForecast.Demand(session, home, traffic));
    }
  }

  private List<String> destinations() {
    return moves().stream().map(move -> move.to().value()).sorted().toList();
  }

  private List<SessionMove> moves() {
    List<SessionMove> moves = new ArrayList<>();
    for (int second = 0; second < 7; second++) {
      Instant now = Loads.NOW.plusSeconds(second);
      SystemLoad load = SystemLoad.of(now, servers().map(server -> load(server, now)).toList());
      moves.addAll(policy.balance(Loads.GOLD, load, now));
    }
    return moves;
  }

  private ServerLoad load(ServerId server, Instant now) {
    Traffic traffic =
        sessions.stream()
            .map(LinkForecast.Demand::costNow)
            .map((LinkCost cost) -> cost.on(server, true))
            .reduce(Traffic.NONE, Traffic::plus);
    Link link = new Link(traffic, SPEED, true, true, traffic.busier() > 0.9 * SPEED);
    List<SessionLoad> own =
        sessions.stream()
            .filter(each -> each.server().equals(server))
            .map(LinkForecast.Demand::session)
            .toList();
    // The pressure of a full link is its wait, in units of 5 ms.
    double wait =
        own.stream().mapToDouble(its -> its.queue() / its.operationsPerSecond()).max().orElse(0);
    double pressure = link.isFull() ? Math.max(1, wait / 0.005) : link.share();
    return new ServerLoad(
        server,
        Liveness.ALIVE,
        false,
        Set.of(),
        Loads.server(server.value()).at(now).sessions(own.size()).load(own).sample().with(link),
        new Pressure(pressure, Map.of(Part.NETWORK, pressure)),
        0,
        now);
  }

  private static Stream<ServerId> servers() {
    return Stream.of("a", "b", "c").map(Loads::id);
  }
}
