package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.net.peer.PeerTraffic;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D2")
class LinkGaugeTest {
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  private final MemoryPeers peers = new MemoryPeers(server -> !server.equals(C));
  private final Set<ServerId> lagging = ConcurrentHashMap.newKeySet();
  private final LinkGauge gauge =
      new LinkGauge(
          peers.at(new ServerId("a")), PeerTraffic::new, Optional::empty, lagging::contains);

  @AfterEach
  void close() {
    peers.close();
  }

  @Test
  void aPeerThatKeepsAnsweringLateIsNamed() {
    answers(40, 1, 100);

    assertThat(gauge.latePeers()).extracting(LatePeer::server).containsExactly(C);
  }

  @Test
  void nobodyIsNamedIfAllAreLate() {
    answers(40, 100, 120);

    assertThat(gauge.latePeers()).isEmpty();
  }

  @Test
  void theLateFirstAnswerOfAServerThatStartsIsForgottenInFiveSeconds() {
    answers(1, 1, 8000);
    answers(20, 1, 1);

    assertThat(gauge.latePeers()).isEmpty();
  }

  @Test
  void theLinkIsProbedWithThePromptestPeer() {
    new LinkGauge(peers.at(B), PeerTraffic::new, Optional::empty, any -> false).start();
    answers(40, 1, 100);

    gauge.probe(List.of(C, B));

    await().atMost(Duration.ofMinutes(1)).until(() -> gauge.speed() != null);
  }

  @Test
  @Tag("D7")
  void answersAreNotHeldAgainstAPeerThatLagged() {
    answers(4, 1, 1);
    lagging.add(C);
    answers(40, 1, 400);
    lagging.clear();

    assertThat(gauge.latePeers()).isEmpty();
  }

  @Test
  @Tag("D7")
  void aProbeWithALaggingPeerIsDisturbed() {
    new LinkGauge(peers.at(B), PeerTraffic::new, Optional::empty, any -> false).start();
    lagging.add(B);

    gauge.probe(List.of(B));

    assertThat(
            await()
                .atMost(Duration.ofMinutes(1))
                .until(gauge::speed, Objects::nonNull)
                .wasDisturbed())
        .isTrue();
  }

  /** A peer answers four times a second. */
  private void answers(int count, long millisOfB, long millisOfC) {
    for (int i = 0; i < count; i++) {
      gauge.answeredAfter(B, millisOfB * 1_000_000);
      gauge.answeredAfter(C, millisOfC * 1_000_000);
    }
  }
}
