package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.path.Split;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class StarvedServersTest {

  private static final ServerId A = new ServerId("a");

  @Test
  void aStarvedServerReportsFailuresButNoSlowParts() {
    List<Finding> findings =
        Stream.of(
                AlertType.DISK_SLOW,
                AlertType.LINK_FAULTY,
                AlertType.DISK_FAILED,
                AlertType.SERVER_STARVED)
            .map(type -> new Finding(type, "trouble"))
            .toList();

    assertThat(StarvedServers.NONE.withoutSymptoms(A, findings))
        .extracting(Finding::type)
        .containsExactly(AlertType.DISK_FAILED, AlertType.SERVER_STARVED);
  }

  @Test
  void onlyTheStarvedServersOpenAlertsAreWithheld() {
    List<Alert> open =
        List.of(
            alert(AlertType.DISK_SLOW, "a"),
            alert(AlertType.DISK_SLOW, "b"),
            alert(AlertType.SERVER_STARVED, "a"));

    assertThat(StarvedServers.withoutSymptoms(open))
        .extracting(Alert::key)
        .containsExactly("DiskSlow/b", "ServerStarved/a");
  }

  @Test
  void aLinkToAStarvedServerIsNotBlamed() {
    StarvedServers starved = new StarvedServers(Set.of(new ServerId("b")));

    assertThat(starved.explainsLink(A, "the link between servers a and b is down")).isTrue();
    assertThat(starved.explainsLink(A, "the link between servers a and b2 is down")).isFalse();
  }

  @Test
  void aSplitIsBlamedOnALinkOnlyIfNeitherEndIsStarved() {
    Split split =
        new Split(
            "the cluster is split; check the link between them", Set.of(A, new ServerId("b")));

    assertThat(StarvedServers.NONE.asCauseOfSplit(split)).isEqualTo(split.words());
    assertThat(new StarvedServers(Set.of(new ServerId("c"))).asCauseOfSplit(split))
        .isEqualTo(split.words());
    assertThat(new StarvedServers(Set.of(A)).asCauseOfSplit(split))
        .isEqualTo(
            "the cluster has servers that don't answer in time; first give a more processor time or memory");
  }

  @Test
  @Tag("D7")
  void aFaultyLinkBetweenTwoOtherServersIsStillReported() {
    String fault = "the link between servers a and b is down";
    List<Finding> findings = List.of(new Finding(AlertType.LINK_FAULTY, fault));
    List<Alert> open =
        List.of(alert(AlertType.LINK_FAULTY, "a"), alert(AlertType.SERVER_STARVED, "c"));
    StarvedServers starved = StarvedServers.in(open);

    assertThat(starved.explainsLink(A, fault)).isFalse();
    assertThat(starved.withoutSymptoms(A, findings)).isEqualTo(findings);
    assertThat(StarvedServers.withoutSymptoms(open)).isEqualTo(open);
  }

  private static Alert alert(AlertType type, String server) {
    return Alert.since(Instant.EPOCH, type, server, "trouble");
  }
}
