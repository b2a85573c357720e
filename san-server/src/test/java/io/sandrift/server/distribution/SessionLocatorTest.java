package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.DistributionMessages.Done;
import io.sandrift.server.distribution.DistributionMessages.SessionRef;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The ids of logins that share an initiator name and a target, at the destination of their moves.
 */
@Tag("M5")
class SessionLocatorTest {

  private static final ServerId SOURCE = new ServerId("a");
  private static final ServerId HERE = new ServerId("b");
  private static final Instant NOW = Instant.parse("2026-11-01T00:00:00Z");

  private final ScriptedPeers peers = new ScriptedPeers();
  private final SessionLocator locator =
      new SessionLocator(
          new PeerRpc(peers, Runnable::run), Runnable::run, Clock.fixed(NOW, ZoneOffset.UTC));
  private final Set<String> left = new HashSet<>();

  SessionLocatorTest() {
    peers.answer(
        SOURCE, DistributionMessages.LEFT, which -> new Done(left.contains(which.session()), ""));

    peers.answer(HERE, DistributionMessages.CLAIM, login -> new Done(locator.claim(login), ""));
  }

  @Test
  void sessionsThatMoveAtOnceComeBackWithAnIdEach() {
    List.of("1", "2", "3", "4").forEach(this::move);
    assertThat(Stream.of("5", "6", "7", "8").map(this::idOf))
        .containsExactlyInAnyOrder("id-1", "id-2", "id-3", "id-4");
  }

  @Test
  void aLoginThatIsRedirectedKeepsTheIdThatItHasClaimed() {
    List.of("1", "2").forEach(this::move);
    String first = idOf("5");
    assertThat(idOf("5")).isEqualTo(first);
    assertThat(idOf("6")).isNotEqualTo(first).isIn("id-1", "id-2");
  }

  @Test
  void aLoginDoesNotTakeThePlaceThatIsKeptForAnother() {
    expect("1", Assignment.Kind.ALLOCATION);
    assertThat(idOf("2")).isEqualTo("id-2");
    assertThat(idOf("1")).isEqualTo("id-1");
  }

  @Test
  void aLoginDoesNotTakeTheIdOfASessionThatIsStillServed() {
    move("1");
    left.clear();
    assertThat(idOf("2")).isEqualTo("id-2");
  }

  @Test
  void aSessionThatIsBackWithItsIsidKeepsItsId() {
    move("1");
    assertThat(idOf("1")).isEqualTo("id-1");
    assertThat(idOf("2")).isEqualTo("id-2");
  }

  @Test
  void aSessionWhoseIdATwinHasTakenGetsAnother() {
    move("1");
    assertThat(idOf("2")).isEqualTo("id-1");
    assertThat(idOf("1")).isNotEqualTo("id-1");

    locator.take("id-1");
    locator.arrived(SessionLocator.renamed(login("2"), "id-1"), HERE);

    assertThat(idOf("1")).isNotEqualTo("id-1");
  }

  @Test
  void aMoveThatThisServerGivesUpStaysAnnouncedUntilTheSessionArrives() {
    move("1");
    locator.abandonMove("id-1");
    assertThat(locator.wasAnnounced("id-1")).isTrue();

    locator.arrived(login("1"), HERE);

    assertThat(locator.wasAnnounced("id-1")).isFalse();
  }

  private void move(String isid) {
    expect(isid, Assignment.Kind.MOVE);
    locator.moving(
        new DistributionMessages.Moving(login(isid), SOURCE.value(), HERE.value(), 10_000));
    left.add("id-" + isid);
  }

  private void expect(String isid, Assignment.Kind kind) {
    Assignment decision = new Assignment(0, kind, "", "", "", "", "", "", "", "", "", Map.of(), "");
    locator.expect(
        new DistributionMessages.Reservation(login(isid), 10_000, 0, 0, decision),
        NOW.plusSeconds(10));
  }

  private String idOf(String isid) {
    return locator.recognise(login(isid)).join().session();
  }

  private static SessionRef login(String isid) {
    return new SessionRef(
        "id-" + isid, "iqn.2026-11.com.example:qemu", isid, "iqn.2026-11.io.sandrift:v", "");
  }
}
