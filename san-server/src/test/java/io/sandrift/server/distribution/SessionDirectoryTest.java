package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionDirectoryTest {

  @Test
  void aServerThatDoesNotAnswerIsListedAsSilent() {
    ServerId silent = new ServerId("server-b");
    ScriptedPeers peers = new ScriptedPeers();
    peers.answer(
        FakeDistributionEnvironment.SELF,
        DistributionMessages.SESSIONS,
        which -> new DistributionMessages.Sessions(List.of()));
    ClusterSessions survey =
        new SessionDirectory(new FakeDistributionEnvironment(silent), new PeerRpc(peers))
            .find("")
            .join();
    assertThat(survey).isEqualTo(new ClusterSessions(List.of(), List.of(silent)));
  }
}
