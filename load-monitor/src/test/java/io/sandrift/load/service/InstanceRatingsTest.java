package io.sandrift.load.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Samples;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InstanceRatingsTest {

  private static final Instant NOON = Samples.NOON;

  private final InstanceRatings book = new InstanceRatings("host-1", PressureFormula.DEFAULT);

  @Test
  @Tag("I13")
  void theBestInstanceComesFirst() {
    hear("busy", OperationalStatus.SERVING, 24, 32);
    hear("idle", OperationalStatus.SERVING, 0, 32);
    assertThat(book.report(NOON).instances())
        .extracting(instance -> instance.instance().value())
        .containsExactly("idle", "busy");
    assertThat(book.report(NOON).instances().get(1).rating()).isCloseTo(0.25, within(1e-9));
  }

  @Test
  @Tag("I13")
  void anInstanceThatDoesNotServeIsRatedZero() {
    hear("a", OperationalStatus.DRAINING, 0, 32);
    hear("b", OperationalStatus.STARTING, 0, 32);
    hear("c", OperationalStatus.IMPAIRED, 0, 32);
    assertThat(book.report(NOON).instances())
        .extracting(InstanceRating::rating)
        .containsExactly(0.25, 0.0, 0.0);
  }

  @Test
  @Tag("I13")
  @Tag("I12")
  void nodesWithUnequalInstancesAreComparable() {
    hear("small", OperationalStatus.SERVING, 8, 8);
    hear("large", OperationalStatus.SERVING, 0, 72);
    assertThat(book.report(NOON).load())
        .as("an eighth of what the node can do is used")
        .isCloseTo(0.1, within(1e-9));
  }

  @Test
  @Tag("I13")
  @Tag("I7")
  void anInstanceWhoseMessagesStopIsForgotten() {
    hear("a", OperationalStatus.SERVING, 0, 32);
    assertThat(book.report(NOON.plus(InstanceRatings.SILENCE_TIMEOUT)).instances()).hasSize(1);
    assertThat(book.report(NOON.plus(InstanceRatings.SILENCE_TIMEOUT).plusMillis(1)).instances())
        .isEmpty();
  }

  @Test
  @Tag("I13")
  void moreInstancesThanAMachineCanHaveAreRefused() {
    for (int i = 0; i < InstanceRatings.MAX_INSTANCES; i++) {
      assertThat(hear("s" + i, OperationalStatus.SERVING, 0, 32)).isTrue();
    }
    assertThat(hear("one-more", OperationalStatus.SERVING, 0, 32)).isFalse();
    assertThat(hear("s1", OperationalStatus.DRAINING, 0, 32)).isTrue();
  }

  private void say(String id, OperationalStatus status, NodeIntake intake, IntakeClaim claim) {
    ServiceMessage plain = message(id, status, 8, 32);
    book.heard(
        new ServiceMessage(
            plain.instance(),
            status,
            plain.services(),
            plain.sample(),
            intake == null ? List.of() : List.of(intake),
            claim),
        NOON);
  }

  private static ServerId id(String server) {
    return new ServerId(server);
  }

  private static IntakeClaim claim(long epoch, String previous, String wanted) {
    return new IntakeClaim("gold", epoch, id(previous), wanted == null ? null : id(wanted));
  }

  private ServerId gold(Instant at) {
    return book.report(at).intake("gold").map(NodeIntake::intake).orElse(null);
  }

  @Test
  @Tag("I13")
  @Tag("I9")
  void theListNamesTheAnnouncedIntakeOnAnyNode() {
    say("a", OperationalStatus.SERVING, new NodeIntake("gold", id("elsewhere"), 7), null);
    say("b", OperationalStatus.SERVING, new NodeIntake("gold", id("before"), 6), null);
    assertThat(gold(NOON)).isEqualTo(id("elsewhere"));
  }

  @Test
  @Tag("I13")
  @Tag("I9")
  void theChosenSuccessorIsListedBeforeItIsAnnounced() {
    hear("b", OperationalStatus.SERVING, 0, 32);
    hear("c", OperationalStatus.SERVING, 16, 32);
    say("a", OperationalStatus.DRAINING, new NodeIntake("gold", id("a"), 7), claim(8, "a", "c"));
    assertThat(gold(NOON)).isEqualTo(id("c"));
  }

  @Test
  @Tag("I13")
  @Tag("I9")
  void aNodeThatTakesOverPicksItsBestInstanceAndTheFirstClaimDecides() {
    hear("busy", OperationalStatus.SERVING, 24, 32);
    hear("leaving", OperationalStatus.STOPPING, 0, 32);
    hear("best", OperationalStatus.SERVING, 0, 32);
    say("busy", OperationalStatus.SERVING, null, claim(8, "gone", null));
    assertThat(gold(NOON)).isEqualTo(id("best"));
    say("best", OperationalStatus.SERVING, null, claim(8, "gone", "busy"));
    assertThat(gold(NOON)).isEqualTo(id("best"));
  }

  @Test
  @Tag("I13")
  @Tag("I9")
  void thePreviousIntakeIsNotItsOwnSuccessor() {
    hear("a", OperationalStatus.SERVING, 0, 32);
    say("b", OperationalStatus.SERVING, null, claim(8, "a", null));
    assertThat(gold(NOON)).isEqualTo(id("b"));
  }

  @Test
  @Tag("I13")
  @Tag("I9")
  void anUnannouncedEntryExpiresAndAnotherInstanceIsPicked() {
    hear("b", OperationalStatus.SERVING, 0, 32);
    NodeIntake before = new NodeIntake("gold", id("gone"), 7);
    say("a", OperationalStatus.SERVING, before, claim(8, "gone", null));
    assertThat(gold(NOON)).isEqualTo(id("b"));
    Instant late = NOON.plus(InstanceRatings.ANNOUNCED_WITHIN).plusMillis(1);
    assertThat(gold(late)).isEqualTo(id("gone"));
    book.heard(
        message("a", OperationalStatus.SERVING, 8, 32).withClaim(claim(8, "gone", null)), late);
    assertThat(gold(late)).isEqualTo(id("a"));
  }

  @Test
  @Tag("I13")
  void messagesAndReportsOfAnEarlierVersionAreRead() throws Exception {
    String sample =
        new String(
            ServiceJson.encode(message("a", OperationalStatus.SERVING, 8, 32)),
            StandardCharsets.UTF_8);
    String earlier = sample.replaceFirst(",\"intakes\":\\[]", "");
    assertThat(earlier).doesNotContain("intakes");
    assertThat(ServiceJson.message(earlier.getBytes(StandardCharsets.UTF_8)).intakes()).isEmpty();
    String report =
        "{\"node\":\"host-1\",\"at\":\"2026-11-27T00:00:00Z\",\"load\":0.5,\"instances\":[]}";
    assertThat(ServiceJson.report(report.getBytes(StandardCharsets.UTF_8)).intakes()).isEmpty();
  }

  @Test
  @Tag("I13")
  void aClaimReadsBackAsItWasWritten() throws Exception {
    ServiceMessage asking =
        message("a", OperationalStatus.SERVING, 8, 32).withClaim(claim(8, "a", null));
    assertThat(ServiceJson.message(ServiceJson.encode(asking)).claim()).isEqualTo(asking.claim());
  }

  @Test
  @Tag("I13")
  void aReportReadsBackAsItWasWritten() throws Exception {
    hear("a", OperationalStatus.SERVING, 8, 32);
    hear("b", OperationalStatus.DRAINING, 8, 32);
    say("c", OperationalStatus.SERVING, new NodeIntake("gold", null, 3), null);
    NodeReport report = book.report(NOON);
    assertThat(ServiceJson.report(ServiceJson.encode(report))).isEqualTo(report);
  }

  @Test
  @Tag("I13")
  void aNodesLoadLiesBetweenItsLeastAndMostLoadedInstances() {
    Draws.each(
        1000,
        draw -> {
          double first = draw.aDouble(0, 100);
          double second = draw.aDouble(0, 100);
          double knee = draw.aDouble(1, 1000);
          InstanceRatings two = new InstanceRatings("host-1", PressureFormula.DEFAULT);
          two.heard(message("a", OperationalStatus.SERVING, first, 10), NOON);
          two.heard(message("b", OperationalStatus.SERVING, second, knee), NOON);
          NodeReport report = two.report(NOON);
          double least = Math.min(first / 10, second / knee);
          double most = Math.max(first / 10, second / knee);
          assertThat(report.load()).isBetween(least - 1e-9, most + 1e-9);
          assertThat(report.instances())
              .allSatisfy(instance -> assertThat(instance.rating()).isBetween(0.0, 1.0));
        });
  }

  private boolean hear(String id, OperationalStatus status, double inFlight, double knee) {
    return book.heard(message(id, status, inFlight, knee), NOON);
  }

  private static ServiceMessage message(
      String id, OperationalStatus status, double inFlight, double knee) {
    return new ServiceMessage(
        new ServerId(id),
        status,
        Set.of(),
        Samples.of(id, 1, NOON, inFlight, knee, 0, 0),
        List.of(),
        null);
  }
}
